package io.apexkv.server.net;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Direct buffers for sockets, within a budget. All have the same size; larger data takes several.
 * So every returned buffer can be used again for anything. Used by the event loop's thread.
 */
final class BufferPool {

  /** Most frames are smaller, and it is a good read or write. */
  static final int BUFFER_BYTES = 64 << 10;

  /** The largest frame of a peer, and more than the largest of a client. */
  static final int LARGEST_FRAME_BYTES = 4 << 20;

  /** A connection, as far as it holds buffers. */
  static final class Holder {

    private final Runnable giveWay;
    private final LongestFirst.Member<Holder> place = new LongestFirst.Member<>(this);
    private int buffers;

    /**
     * @param giveWay gives all its buffers back at once, because another holder needs them
     */
    Holder(Runnable giveWay) {
      this.giveWay = giveWay;
    }
  }

  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();

  /** Ordered by when they last filled a buffer with what came in, or emptied one. */
  private final LongestFirst<Holder> holders = new LongestFirst<>();

  private long unallocated;
  private @Nullable ByteBuffer wholeFrame;

  BufferPool(long budgetBytes) {
    this.unallocated = budgetBytes / BUFFER_BYTES;
  }

  /**
   * Takes an empty buffer. If all are in use, the holder that has made no progress for longest
   * gives way.
   *
   * @return null if that would be the taker itself
   */
  @Nullable
  ByteBuffer take(Holder taker) {
    if (free.isEmpty() && unallocated > 0) {
      unallocated--;
      free.addLast(ByteBuffer.allocateDirect(BUFFER_BYTES));
    }
    if (free.isEmpty()) {
      Holder longest = holders.first();
      if (longest == null || longest == taker) {
        return null;
      }
      longest.giveWay.run();
    }
    ByteBuffer buffer = free.removeLast().clear();
    if (taker.buffers++ == 0) {
      holders.toEnd(taker.place);
    }
    return buffer;
  }

  /** Bytes that can be taken before a holder has to give way. */
  long availableBytes() {
    return (unallocated + free.size()) * BUFFER_BYTES;
  }

  /** The holder has filled a buffer with what came in. */
  void gotOn(Holder holder) {
    holders.toEnd(holder.place);
  }

  /** Gives back a buffer of {@link #take}. */
  void give(Holder holder, ByteBuffer buffer) {
    free.addLast(buffer);
    if (--holder.buffers == 0) {
      holder.place.leave();
    } else {
      holders.toEnd(holder.place);
    }
  }

  /** Where a frame that lies in several buffers is put together, until the next one is. */
  ByteBuffer wholeFrame() {
    if (wholeFrame == null) {
      wholeFrame = ByteBuffer.allocateDirect(LARGEST_FRAME_BYTES);
    }
    return wholeFrame;
  }
}
