package io.apexkv.etcd.service;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The memory budget for responses that a transport has taken but not written yet. An idle stream
 * uses none of it, and {@link SharedBytes} count once.
 *
 * <p>Once half is used, only streams that keep up get more. So stalled streams stop growing, and
 * the others continue. Once all is used, every stream waits until the streams that have stalled
 * longest are aborted, which takes a few ticks. Their clients resume from the history.
 */
final class SendBufferBudget {

  /** A stream is stalled if the transport has written nothing of its responses for this long. */
  private static final int STALL_TICKS = 3;

  private static final int SMALL_BUFFER_BYTES = 16 << 10;
  private static final int MAX_BUFFER_BYTES = 512 << 10;

  private final long maxBytes;

  /** The buffers that hold bytes. */
  private final Set<Buffer> filled = new LinkedHashSet<>();

  /** The buffers whose calls wait for this budget, in order of arrival. */
  private final Set<Buffer> waiting = new LinkedHashSet<>();

  private long usedBytes;
  private long ticks;

  SendBufferBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  long usedBytes() {
    return usedBytes;
  }

  void tick() {
    ticks++;
    if (usedBytes >= maxBytes) {
      long longest = filled.stream().mapToLong(Buffer::idleTicks).max().orElse(0);
      for (Buffer buffer : List.copyOf(filled)) {
        if (buffer.idleTicks() >= Math.max(STALL_TICKS, longest / 2)) {
          buffer.abort.run();
        }
      }
    }
    List.copyOf(waiting).forEach(Buffer::resumeIfFree);
  }

  /** The unwritten responses of one call. */
  final class Buffer {

    private final Runnable resume;
    private final Runnable abort;
    private long bytes;
    private long progressTick;

    Buffer(Runnable resume, Runnable abort) {
      this.resume = resume;
      this.abort = abort;
    }

    /**
     * Whether the call may send more. After false, it is resumed when it may.
     *
     * @param isSmall whether it only acknowledges a request, which a drained stream always may
     */
    boolean accepts(boolean isSmall) {
      boolean keepsUp = bytes < SMALL_BUFFER_BYTES && idleTicks() < STALL_TICKS;
      boolean accepts =
          (bytes < MAX_BUFFER_BYTES && usedBytes < (keepsUp ? maxBytes : maxBytes / 2))
              || (isSmall && bytes == 0);
      if (!accepts) {
        waiting.add(this);
      }
      return accepts;
    }

    /**
     * Counts bytes that the transport has taken; if negative, written or dropped. 0 is a partial
     * write.
     */
    void add(long change) {
      usedBytes += change;
      resize(change);
    }

    /** Counts shared bytes that the transport has taken. */
    void hold(SharedBytes shared) {
      usedBytes += shared.holders++ == 0 ? shared.size : 0;
      resize(shared.size);
    }

    /** Counts shared bytes that the transport has written or dropped. */
    void release(SharedBytes shared) {
      usedBytes -= --shared.holders == 0 ? shared.size : 0;
      resize(-shared.size);
    }

    private long idleTicks() {
      return bytes == 0 ? 0 : ticks - progressTick;
    }

    private void resize(long change) {
      if (change <= 0 || bytes == 0) {
        progressTick = ticks;
      }
      bytes += change;
      if (bytes > 0) {
        filled.add(this);
      } else {
        filled.remove(this);
        if (waiting.remove(this)) {
          resume.run();
        }
      }
    }

    private void resumeIfFree() {
      if (accepts(false)) {
        waiting.remove(this);
        resume.run();
      }
    }

    void close() {
      waiting.remove(this);
    }
  }
}
