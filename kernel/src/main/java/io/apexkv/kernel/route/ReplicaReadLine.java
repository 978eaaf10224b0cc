package io.apexkv.kernel.route;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.clients.PendingReads;

/**
 * The reads that wait at one follower, as slots of {@link PendingReads}, in the order in which they
 * came. Each passes three stages:
 *
 * <pre>
 *   new         no READ_INDEX was sent since it came
 *   asked       it waits for the answer to the one READ_INDEX that is under way
 *   confirmed   it waits until the index of that answer is applied
 * </pre>
 */
final class ReplicaReadLine {

  final long group;

  /** The leader that was asked last, and its term. */
  int leader;

  long term;

  /** The forward number of the READ_INDEX that is under way; 0 if none is. */
  long number;

  /** The leader has answered with an error. */
  boolean refused;

  /**
   * The last index that reads have waited for in vain. The replica lags until it has applied it.
   */
  long missedIndex;

  private final LongQueue slots = new LongQueue();

  /** Of the confirmed reads, which are the first ones. */
  private final LongQueue indexes = new LongQueue();

  /** How many reads behind those are asked. */
  private int asked;

  ReplicaReadLine(long group) {
    this.group = group;
  }

  boolean isEmpty() {
    return slots.isEmpty();
  }

  void add(int slot) {
    slots.addLast(slot);
  }

  /** Whether a READ_INDEX has to be sent now. */
  boolean wantsIndex() {
    return number == 0 && slots.size() > indexes.size();
  }

  /** A READ_INDEX was sent. It counts for the reads that are here, and for no later one. */
  void asked(int itsLeader, long itsTerm, long itsNumber) {
    leader = itsLeader;
    term = itsTerm;
    number = itsNumber;
    asked = slots.size() - indexes.size();
  }

  /** The answer to that READ_INDEX. */
  void confirm(long index) {
    for (int i = 0; i < asked; i++) {
      indexes.addLast(index);
    }
    Check.that(indexes.size() <= slots.size(), "an index confirms only reads that still wait");
    number = 0;
  }

  /** The index that the first read waits for; {@link Long#MAX_VALUE} while that is not known. */
  long firstIndex() {
    return indexes.isEmpty() ? Long.MAX_VALUE : indexes.first();
  }

  int firstSlot() {
    return (int) slots.first();
  }

  /** Takes off the first read, which must be confirmed unless all are taken off. */
  int removeFirst() {
    if (!indexes.isEmpty()) {
      indexes.removeFirst();
    }
    return (int) slots.removeFirst();
  }
}
