package io.apexkv.kernel.replica;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Keeps heavy readers from delaying other clients. If a leader owes more answers than fit into one
 * flush, it defers the heavy readers' reads and serves them round-robin. Entries and other clients'
 * reads go first.
 *
 * <p>A deferred read sees a later state, which is linearizable because it was still unanswered.
 * Connection order is preserved: later reads queue behind it, and a later write is not applied
 * before it. A read with a receipt has its place in the log, so no entry passes it.
 */
final class FairReadScheduler {

  /** Deferred reads get at least a flush's budget divided by this, even if entries used it up. */
  private static final int MIN_BUDGET_DIVISOR = 4;

  private final Knobs knobs;
  private final Group raft;
  private final Applier applier;
  private final PendingReads reads;
  private final Admission admission;
  private final PendingWrites writes;
  private final ReadExecutor answers;
  private final KeyLocks locks;

  /** By connection: the slots of its deferred reads. An empty queue stays until its next turn. */
  private final LongMap<LongQueue> queues = new LongMap<>();

  /** The connections that have a queue, in round-robin order. */
  private final LongQueue order = new LongQueue();

  private final ArrayDeque<LongQueue> free = new ArrayDeque<>();

  /** Bytes of the answers sent without deferral in this flush. */
  private int directBytes;

  /** The number of deferred reads that have a receipt. */
  private int receipts;

  /** Whether the store cannot start the scan that was just admitted. */
  private boolean isScanBlocked;

  /** By connection: the ticket of a read that the store cannot start yet. It gets no turn. */
  private LongLongMap blocked = new LongLongMap(Engine.READY);

  /** The first of those tickets. When it completes, all blocked connections try again. */
  private long awaitedTicket = Engine.READY;

  FairReadScheduler(
      Applier applier,
      PendingWrites writes,
      PendingReads reads,
      ReadExecutor answers,
      Admission admission,
      KeyLocks locks) {
    this.locks = locks;
    knobs = answers.knobs;
    this.applier = applier;
    this.writes = writes;
    this.reads = reads;
    this.answers = answers;
    this.admission = admission;
    raft = applier.raft();
  }

  boolean isEmpty() {
    return order.isEmpty();
  }

  /**
   * Returns {@link Engine#READY} if a read can be {@linkplain #serve served}, else a ticket for
   * which the log waits. A scan beyond the store's concurrency limit is deferred instead.
   */
  long admit(int slot) {
    long ticket = answers.prefetch(slot, applier.machine().engine());
    isScanBlocked =
        ticket != Engine.READY
            && reads.request(slot).command == ClientCommand.SCAN
            && raft.isLeader();
    return isScanBlocked ? Engine.READY : ticket;
  }

  /** Answers or defers a read that is due; returns the bytes of the answer. */
  int serve(int slot) {
    boolean isCrowded = !knobs.allows(Knob.READ_BURST_BYTES, directBytes) || !isEmpty();
    if (isScanBlocked || (isCrowded && needsTurn(slot))) {
      queue(reads.request(slot).origin).addLast(slot);
      receipts += reads.request(slot).getsReceipt ? 1 : 0;
      return 0;
    }
    int bytes = answers.answer(slot, applier);
    directBytes += bytes;
    return bytes;
  }

  /** A peer forwards for many clients, and its credit bounds what it gets. */
  private boolean needsTurn(int slot) {
    Request request = reads.request(slot);
    if (hasReads(request.origin)) {
      return true;
    }
    if (request.forwarded() || !raft.isLeader()) {
      return false;
    }
    Connection connection = admission.connection(request.origin);
    return connection == null
        || (long) connection.pendingRequests * answers.expectedBytes(slot, applier.machine())
            > knobs.get(Knob.READ_TURN_BYTES);
  }

  private boolean hasReads(long origin) {
    LongQueue queue = queues.get(origin);
    return queue != null && !queue.isEmpty();
  }

  private LongQueue queue(long origin) {
    LongQueue queue = queues.get(origin);
    if (queue == null) {
      queue = free.isEmpty() ? new LongQueue() : free.removeLast();
      queues.put(origin, queue);
      order.addLast(origin);
    }
    return queue;
  }

  /**
   * Whether the next entry must wait for deferred reads: a write for those of its connection, and a
   * PREPARE for GETs of its keys, which would fail on its intent.
   */
  boolean holdsUp(long index) {
    return !isEmpty()
        && (receipts > 0 || followsOwnReads(index) || hasGetOf(locks.keysOfNextEntry()));
  }

  private boolean followsOwnReads(long index) {
    return writes.firstIndex() == index && hasReads(writes.firstOrigin());
  }

  /** Whether a deferred linearizable GET has the hash of one of these keys. */
  private boolean hasGetOf(List<ByteBuffer> keys) {
    if (keys.isEmpty()) {
      return false;
    }
    Engine engine = applier.machine().engine();
    long[] hashes = new long[keys.size()];
    for (int i = 0; i < hashes.length; i++) {
      hashes[i] = engine.hash(keys.get(i), 0, keys.get(i).capacity());
    }
    Arrays.sort(hashes);
    for (int i = queues.first(); i >= 0; i = queues.next(i)) {
      if (hasGet(queues.valueAt(i), hashes)) {
        return true;
      }
    }
    return false;
  }

  private boolean hasGet(LongQueue queue, long[] sortedHashes) {
    for (int i = 0; i < queue.size(); i++) {
      int slot = (int) queue.get(i);
      if (Arrays.binarySearch(sortedHashes, reads.hash(slot)) >= 0
          && reads.request(slot).isGet()
          && !reads.request(slot).allowsStale) {
        return true;
      }
    }
    return false;
  }

  /**
   * Serves deferred reads at the end of a group's flush, first those whose write blocks the log.
   *
   * @param usedBytes the part of the budget that the flush has used so far
   * @return the total bytes used; at least the budget if it should run again at once
   */
  int flush(int budgetBytes, int usedBytes) {
    directBytes = 0;
    if (isEmpty()) {
      return usedBytes;
    }
    int leftBytes = Math.max(budgetBytes - usedBytes, budgetBytes / MIN_BUDGET_DIVISOR);
    long nextIndex = applier.applied() + 1;
    boolean heldUp = holdsUp(nextIndex);
    if (followsOwnReads(nextIndex)) {
      long origin = writes.firstOrigin();
      usedBytes += answer(origin, leftBytes);
      if (!isBlocked(origin)) {
        return Math.max(budgetBytes, usedBytes);
      }
    }
    while (leftBytes > 0 && hasWork()) {
      long origin = order.removeFirst();
      LongQueue queue = Objects.requireNonNull(queues.get(origin));
      int bytes = answer(origin, knobs.get(Knob.READ_TURN_BYTES));
      leftBytes -= bytes;
      usedBytes += bytes;
      if (queue.isEmpty()) {
        queues.remove(origin);
        free.addLast(queue);
      } else {

        order.addLast(origin);
      }
    }
    return hasWork() || (heldUp && !holdsUp(nextIndex))
        ? Math.max(budgetBytes, usedBytes)
        : usedBytes;
  }

  /** Whether any connection can take a turn now. */
  boolean hasWork() {
    return order.size() > blocked.size();
  }

  /** The store has completed a ticket. */
  void ready(long ticket) {
    if (ticket == awaitedTicket) {
      unblockAll();
    }
  }

  private void unblockAll() {
    awaitedTicket = Engine.READY;
    blocked = new LongLongMap(Engine.READY);
  }

  private boolean isBlocked(long origin) {
    return blocked.get(origin) != Engine.READY;
  }

  /** Returns the bytes used. */
  private int answer(long origin, int maxBytes) {
    if (isBlocked(origin)) {
      return 0;
    }
    LongQueue queue = queue(origin);
    int bytes = 0;
    while (!queue.isEmpty() && knobs.hasLeft(Knob.READ_TURN_BYTES, maxBytes - bytes)) {
      long ticket = answers.prefetch((int) queue.first(), applier.machine().engine());
      if (ticket != Engine.READY) {
        blocked.put(origin, ticket);
        awaitedTicket = awaitedTicket == Engine.READY ? ticket : awaitedTicket;
        break;
      }
      receipts -= reads.request((int) queue.first()).getsReceipt ? 1 : 0;
      bytes += answers.answer((int) queue.removeFirst(), applier);
    }
    return bytes;
  }

  /** Returns all deferred reads to {@code waiting}, after leadership is lost. */
  void giveBack(WaitingReads waiting) {
    unblockAll();
    receipts = 0;
    while (!isEmpty()) {
      LongQueue queue = Objects.requireNonNull(queues.remove(order.removeFirst()));
      while (!queue.isEmpty()) {
        waiting.add(0, (int) queue.removeFirst());
      }
    }
  }

  void audit() {
    Check.that(
        receipts >= 0 && (receipts == 0 || !isEmpty()), "only deferred reads hold up the log");
    Check.that(
        order.size() == queues.size(), "each queue of deferred reads has one turn", order.size());
    for (int i = blocked.first(); i >= 0; i = blocked.next(i)) {
      Check.that(hasReads(blocked.keyAt(i)), "only a connection with deferred reads is blocked");
    }
    Check.that(
        blocked.isEmpty() == (awaitedTicket == Engine.READY), "blocked connections await a ticket");
  }
}
