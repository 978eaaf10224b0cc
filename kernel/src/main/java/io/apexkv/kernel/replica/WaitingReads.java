package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;
import java.util.Arrays;

/**
 * Confirmed reads of one group that wait until the log is applied up to their index: in the order
 * of (index, arrival).
 *
 * <p>Mostly they come in that order, and stand in a queue. One that comes out of order, because its
 * connection does not wait for a write as the read before it does, goes into a binary heap.
 */
final class WaitingReads {

  private static final int FIELDS = 3;

  /** Index, arrival and slot of each read that came in order. */
  private final LongQueue queue = new LongQueue();

  private long lastIndex;

  private long[] indexes = new long[16];
  private long[] arrivals = new long[16];
  private int[] slots = new int[16];
  private int size;
  private long arrived;

  boolean isEmpty() {
    return size == 0 && queue.isEmpty();
  }

  /** The least index that a read waits for; {@link Long#MAX_VALUE} if none waits. */
  long firstIndex() {
    return isEmpty() ? Long.MAX_VALUE : isQueueFirst() ? queue.first() : indexes[0];
  }

  /** The slot of the read that waits for {@link #firstIndex} the longest. */
  int firstSlot() {
    return isQueueFirst() ? (int) queue.get(2) : slots[0];
  }

  void add(long index, int slot) {
    long arrival = arrived++;
    if (queue.isEmpty() || index >= lastIndex) {
      queue.addLast(index);
      queue.addLast(arrival);
      queue.addLast(slot);
      lastIndex = index;
    } else {
      addOutOfOrder(index, arrival, slot);
    }
  }

  void removeFirst() {
    if (isQueueFirst()) {
      for (int i = 0; i < FIELDS; i++) {
        queue.removeFirst();
      }
      return;
    }
    size--;
    if (size > 0) {
      settle(0, indexes[size], arrivals[size], slots[size]);
    }
  }

  private boolean isQueueFirst() {
    return size == 0 || (!queue.isEmpty() && before(queue.first(), queue.get(1), 0));
  }

  private void addOutOfOrder(long index, long arrival, int slot) {
    if (size == indexes.length) {
      indexes = Arrays.copyOf(indexes, 2 * size);
      arrivals = Arrays.copyOf(arrivals, 2 * size);
      slots = Arrays.copyOf(slots, 2 * size);
    }
    int hole = size++;
    while (hole > 0 && before(index, arrival, (hole - 1) / 2)) {
      move((hole - 1) / 2, hole);
      hole = (hole - 1) / 2;
    }
    put(hole, index, arrival, slot);
  }

  /** Sinks an element from a hole to where no child comes before it. */
  private void settle(int from, long index, long arrival, int slot) {
    int hole = from;
    while (true) {
      int child = 2 * hole + 1;
      if (child >= size) {
        break;
      }
      if (child + 1 < size && before(indexes[child + 1], arrivals[child + 1], child)) {
        child++;
      }
      if (before(index, arrival, child)) {
        break;
      }
      move(child, hole);
      hole = child;
    }
    put(hole, index, arrival, slot);
  }

  private boolean before(long index, long arrival, int other) {
    return index < indexes[other] || (index == indexes[other] && arrival < arrivals[other]);
  }

  private void move(int source, int target) {
    put(target, indexes[source], arrivals[source], slots[source]);
  }

  private void put(int place, long index, long arrival, int slot) {
    indexes[place] = index;
    arrivals[place] = arrival;
    slots[place] = slot;
  }

  void audit() {
    for (int child = 1; child < size; child++) {
      Check.that(
          !before(indexes[child], arrivals[child], (child - 1) / 2),
          "the heap of reads is in order",
          child);
    }
    for (int i = FIELDS; i < queue.size(); i += FIELDS) {
      Check.that(queue.get(i - FIELDS) <= queue.get(i), "the queue of reads is in order", i);
    }
  }
}
