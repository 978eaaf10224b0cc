package io.apexkv.client.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** A FIFO semaphore that limits how many watch streams of a client hold a large change at once. */
final class LargeChangePermits {
  private static final int MAX_HOLDERS = 8;

  private final List<WatchStream> holders = new ArrayList<>();
  private final ArrayDeque<WatchStream> waiters = new ArrayDeque<>();

  /** Whether the stream holds a permit. If not, the stream is queued. */
  boolean tryAcquire(WatchStream stream) {
    if (!isHeldBy(stream) && !waiters.contains(stream)) {
      (holders.size() < MAX_HOLDERS ? holders : waiters).add(stream);
    }
    return isHeldBy(stream);
  }

  boolean isHeldBy(WatchStream stream) {
    return holders.contains(stream);
  }

  /** Releases the stream's permit, or removes the stream from the queue. */
  void release(WatchStream stream) {
    if (!holders.remove(stream)) {
      waiters.remove(stream);
    } else if (!waiters.isEmpty()) {
      WatchStream next = waiters.removeFirst();
      holders.add(next);
      next.getsSharedTurn();
    }
  }
}
