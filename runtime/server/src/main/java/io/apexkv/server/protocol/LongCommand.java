package io.apexkv.server.protocol;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A connection's input while its first command is longer than the transport keeps. The command's
 * bytes move to the heap as they come, and count as {@link HeldMemory}. The last one stays in the
 * transport, so that it still sees a command that has begun.
 */
final class LongCommand implements Codec.Received {

  /** A command with more bytes than this is long. */
  static final int LEAST_BYTES = 2 << 20;

  private static final int PIECE_BYTES = 1 << 20;

  private final Codec.Received in;
  private final HeldMemory.Account account;
  private byte[] bytes = new byte[0];

  /** So many were taken from the transport. */
  private int moved;

  LongCommand(Codec.Received in, HeldMemory.Account account) {
    this.in = in;
    this.account = account;
  }

  /**
   * Moves all of the first bytes but the last. They belong to the command.
   *
   * @return whether it moved any
   * @throws RedisError if there is no room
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
