package io.apexkv.server.protocol.redis;

import io.apexkv.server.protocol.codec.Codec;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Buffers a Redis command that exceeds the transport's receive buffer. Its bytes move to the heap
 * as they arrive, and count as {@link HeldMemory}. The last byte stays in the transport, which
 * therefore still sees a partial command.
 */
final class LargeCommandBuffer implements Codec.Received {

  /** The command size above which this buffer is used. */
  static final int MIN_BYTES = 2 << 20;

  private static final int PIECE_BYTES = 1 << 20;

  private final Codec.Received in;
  private final HeldMemory.Account account;
  private byte[] bytes = new byte[0];

  /** The number of bytes moved from the transport. */
  private int moved;

  LargeCommandBuffer(Codec.Received in, HeldMemory.Account account) {
    this.in = in;
    this.account = account;
  }

  /**
   * Moves the command's first {@code count} bytes to the heap, except the last byte.
   *
   * @return whether any bytes were moved
   * @throws RedisError if the memory limit is reached
   */
  boolean move(int count) {
    int before = moved;
    if (count > bytes.length) {
      int capacity = Math.max(count, Math.min(count + count / 2, CommandFramer.MOST_BYTES));
      account.take(capacity - bytes.length);
      bytes = Arrays.copyOf(bytes, capacity);
    }
    while (moved < count - 1) {
      int piece = Math.min(PIECE_BYTES, count - 1 - moved);
      in.first(piece).get(in.offset(), bytes, moved, piece);
      in.consume(piece);
      moved += piece;
    }
    return moved > before;
  }

  @Override
  public int size() {
    return moved + in.size();
  }

  @Override
  public int byteAt(int index) {
    return index < moved ? bytes[index] & 0xFF : in.byteAt(index - moved);
  }

  /** The whole command. */
  @Override
  public ByteBuffer first(int count) {
    move(count);
    return ByteBuffer.wrap(bytes).put(moved, (byte) in.byteAt(0));
  }

  @Override
  public int offset() {
    return 0;
  }

  /** Takes the whole command away. This is the last call. */
  @Override
  public void consume(int count) {
    in.consume(count - moved);
    account.give(bytes.length);
  }
}
