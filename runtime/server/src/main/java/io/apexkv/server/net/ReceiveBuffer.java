package io.apexkv.server.net;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.protocol.codec.Codec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;

/**
 * Bytes that were received and not yet delivered. It takes buffers only for received bytes: a
 * silent connection needs none, and the header of a large frame alone reserves nothing.
 */
final class ReceiveBuffer implements Codec.Received {

  /** What {@link #read} found out. */
  enum Read {
    /** Some bytes, or none just now. */
    OPEN,
    /** The other side will send nothing more. */
    ENDED,
    /** The buffers' budget is used up. */
    NO_BUFFER
  }

  /** Buffers filled at once while a large frame comes in: a mebibyte. */
  private static final int MOST_READS = 16;

  private final BufferPool.Holder holder;
  private BufferPool pool;

  /** All are full but the last, and none is empty. */
  private final ArrayList<ByteBuffer> buffers = new ArrayList<>(1);

  /** Where in the first buffer the undelivered bytes begin. */
  private int begin;

  /** Where in the last buffer they end. */
  private int end;

  /** See {@link #offset}. */
  private int offset;

  /** So many bytes may wait besides a largest frame. */
  private int aheadBytes;

  /** Set for peers, whose batches exceed one buffer. */
  private boolean drainsSocket;

  ReceiveBuffer(BufferPool.Holder holder, BufferPool pool) {
    this.holder = holder;
    this.pool = pool;
  }

  /**
   * Reads what is there, as far as there is room for it, once. Only in the middle of a frame that
   * is larger than a buffer it reads on.
   */
  Read read(ReadableByteChannel channel) throws IOException {
    int reads = !drainsSocket && size() < BufferPool.BUFFER_BYTES ? 1 : MOST_READS;
    while (reads > 0 && !isFull()) {
      ByteBuffer into = withRoom();
      if (into == null) {
        return Read.NO_BUFFER;
      }
      int count = channel.read(into.position(end));
      into.clear();
      if (count > 0) {
        end += count;
      } else if (end == 0) {
        giveLast();
      }
      if (count < 0) {
        return Read.ENDED;
      }
      reads = end == BufferPool.BUFFER_BYTES ? reads - 1 : 0;
    }
    return Read.OPEN;
  }

  /** Adds the remaining bytes of a buffer. False if the buffers' budget is used up. */
  boolean append(ByteBuffer bytes) {
    while (bytes.hasRemaining()) {
      ByteBuffer into = withRoom();
      if (into == null) {
        return false;
      }
      int count = Math.min(bytes.remaining(), BufferPool.BUFFER_BYTES - end);
      into.put(end, bytes, bytes.position(), count);
      bytes.position(bytes.position() + count);
      end += count;
    }
    return true;
  }

  /** Consumes all bytes, and puts them into a buffer that has room for them. */
  void moveTo(ByteBuffer target) {
    int count = size();
    if (count > 0) {
      ByteBuffer bytes = first(count);
      target.put(target.position(), bytes, offset, count).position(target.position() + count);
      release();
    }
  }

  /** True if nothing more can be read before something is consumed. */
  boolean isFull() {
    return size() - aheadBytes >= BufferPool.LARGEST_FRAME_BYTES;
  }

  /** Lets so many bytes more wait than usual. */
  void readAhead(int bytes) {
    aheadBytes = bytes;
  }

  @Override
  public int size() {
    return buffers.isEmpty() ? 0 : (buffers.size() - 1) * BufferPool.BUFFER_BYTES + end - begin;
  }

  @Override
  public int byteAt(int index) {
    int at = begin + index;
    return buffers.get(at / BufferPool.BUFFER_BYTES).get(at % BufferPool.BUFFER_BYTES) & 0xFF;
  }

  /** They stay there until something is consumed, or another connection's are asked for. */
  @Override
  public ByteBuffer first(int count) {
    ByteBuffer first = buffers.getFirst();
    int wanted = Math.min(count, size());
    int there = Math.min(wanted, BufferPool.BUFFER_BYTES - begin);
    if (there == wanted) {
      offset = begin;
      return first;
    }
    ByteBuffer whole = pool.wholeFrame();
    int from = begin;
    int done = 0;
    for (int i = 0; done < wanted; i++) {
      there = Math.min(wanted - done, BufferPool.BUFFER_BYTES - from);
      whole.put(done, buffers.get(i), from, there);
      done += there;
      from = 0;
    }
    offset = 0;
    return whole;
  }

  @Override
  public int offset() {
    return offset;
  }

  @Override
  public void consume(int count) {
    begin += count;
    while (buffers.size() > 1 && begin >= BufferPool.BUFFER_BYTES) {
      pool.give(holder, buffers.removeFirst());
      begin -= BufferPool.BUFFER_BYTES;
    }
    if (buffers.size() == 1 && begin == end) {
      release();
    }
  }

  /** Moves to buffers of another pool. */
  void useBuffersOf(BufferPool other) {
    drainsSocket = true;
    int left = size();
    if (left == 0) {
      pool = other;
      return;
    }
    // Still there after the release: nobody takes a buffer meanwhile.
    ByteBuffer bytes = first(left).slice(offset, left);
    release();
    pool = other;
    if (!append(bytes)) {
      throw new IllegalStateException("the other pool has a buffer for every connection");
    }
  }

  void release() {
    while (!buffers.isEmpty()) {
      pool.give(holder, buffers.removeLast());
    }
    begin = 0;
    end = 0;
  }

  /** The last buffer, with room after {@link #end}; null if none is free. */
  private @Nullable ByteBuffer withRoom() {
    ByteBuffer last = buffers.isEmpty() ? null : buffers.getLast();
    if (last != null && end < BufferPool.BUFFER_BYTES) {
      return last;
    }
    int left = end - begin;
    if (last != null && buffers.size() == 1 && left <= BufferPool.BUFFER_BYTES / 2) {
      last.put(0, last, begin, left);
      begin = 0;
      end = left;
      return last;
    }
    ByteBuffer added = pool.take(holder);
    if (added != null) {
      pool.gotOn(holder);
      buffers.addLast(added);
      end = 0;
    }
    return added;
  }

  /** The last buffer has stayed empty. */
  private void giveLast() {
    pool.give(holder, buffers.removeLast());
    end = buffers.isEmpty() ? 0 : BufferPool.BUFFER_BYTES;
  }
}
