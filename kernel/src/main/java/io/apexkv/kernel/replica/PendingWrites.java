package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.store.MemoryDemand;

/**
 * The entries that this leader appended for somebody who waits, in log order, until they are
 * applied or leadership is lost.
 */
final class PendingWrites {

  private static final int INDEX = 0;
  private static final int ORIGIN = 1;
  private static final int ANSWER_NUMBER = 2;
  private static final int SEQUENCE_AND_BYTES = 3;
  private static final int STARTED = 4;
  private static final int GROWTH = 5;
  private static final int ARRIVAL = 6;
  private static final int KEY_HASH = 7;
  private static final int FIELDS = 8;

  private final LongQueue queue = new LongQueue();

  /** By {@link Request#origin}: the index of the last one, as long as it waits. */
  private final LongLongMap lastOfOrigin = new LongLongMap(0);

  /** At most the index of the last one, and 0 if none waits. */
  private long promisedIndex;

  /**
   * Fixes the place of all writes so far, before a receipt is sent. Each later read waits for them,
   * and each later write follows them in the log. So they take effect now, or never.
   */
  void promise() {
    promisedIndex = isEmpty() ? 0 : lastIndex();
  }

  /** The index that every read must wait for. */
  long promisedIndex() {
    return promisedIndex;
  }

  private int largestBytes;
  private long largestIndex;

  /** About the largest growth of a write that waits. */
  int largestBytes() {
    return isEmpty() ? 0 : largestBytes;
  }

  int size() {
    return queue.size() / FIELDS;
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /**
   * @param growthBytes of its {@link MemoryDemand}
   */
  void add(long index, Request request, int growthBytes) {
    Check.that(isEmpty() || index > lastIndex(), "writes wait in log order", index);
    if (growthBytes >= largestBytes || largestIndex < firstIndex()) {
      largestBytes = growthBytes;
      largestIndex = index;
    }
    queue.addLast(index);
    queue.addLast(request.origin);
    queue.addLast(request.answerNumber);
    queue.addLast(((long) request.sequence << 32) | request.bytes);
    queue.addLast(request.startedNanos);
    queue.addLast(growthBytes);
    queue.addLast(request.arrival);
    queue.addLast(request.keyHash);
    lastOfOrigin.put(request.origin, index);
  }

  /** Index of the last entry that a request of this origin waits for; 0 if there is none. */
  long lastIndexOf(long origin) {
    return lastOfOrigin.get(origin);
  }

  /** Index of the first entry waited for; {@link Long#MAX_VALUE} if there is none. */
  long firstIndex() {
    return isEmpty() ? Long.MAX_VALUE : queue.get(INDEX);
  }

  /** The first one's {@link Request#origin}; there is one. */
  long firstOrigin() {
    return queue.get(ORIGIN);
  }

  /** The first one's bytes of growth; there is one. */
  int firstGrowthBytes() {
    return (int) queue.get(GROWTH);
  }

  /** The first one's {@link Request#arrival}; {@link Long#MAX_VALUE} if there is none. */
  long firstArrival() {
    return isEmpty() ? Long.MAX_VALUE : queue.get(ARRIVAL);
  }

  /** Takes the first one off into {@code out}. */
  void removeFirst(Request out) {
    out.origin = queue.get(ORIGIN);
    out.answerNumber = queue.get(ANSWER_NUMBER);
    if (lastOfOrigin.get(out.origin) == queue.get(INDEX)) {
      lastOfOrigin.remove(out.origin);
    }
    out.sequence = (int) (queue.get(SEQUENCE_AND_BYTES) >>> 32);
    out.bytes = (int) queue.get(SEQUENCE_AND_BYTES);
    out.startedNanos = queue.get(STARTED);
    out.arrival = queue.get(ARRIVAL);
    out.keyHash = queue.get(KEY_HASH);
    for (int i = 0; i < FIELDS; i++) {
      queue.removeFirst();
    }
    if (isEmpty()) {
      promisedIndex = 0; // after a lost leadership, the log may become shorter
    }
  }

  private long lastIndex() {
    return queue.get(queue.size() - FIELDS + INDEX);
  }

  /** Checks the index of origins; returns the bytes of growth of all writes. */
  long audit(GroupView log) {
    LongLongMap recounted = new LongLongMap(0);
    long growthBytes = 0;
    for (int at = 0; at < queue.size(); at += FIELDS) {
      recounted.put(queue.get(at + ORIGIN), queue.get(at + INDEX));
      growthBytes += queue.get(at + GROWTH);
    }
    Check.that(recounted.hasSameEntries(lastOfOrigin), "each origin's last write is known");
    Check.that(
        isEmpty() || (firstIndex() > log.appliedIndex() && lastIndex() <= log.lastIndex()),
        "a pending write has an unapplied entry",
        firstIndex());
    Check.that(promisedIndex <= (isEmpty() ? 0 : lastIndex()), "only pending writes are promised");
    return growthBytes;
  }
}
