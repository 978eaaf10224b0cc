package io.apexkv.kernel.replica;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.store.Engine;
import java.util.ArrayDeque;
import java.util.Objects;

/**
 * Keeps clients that ask for much from holding up the others. If a leader owes more answers than
 * fit into one flush, it puts the reads of those clients off, and answers them in turns. Entries
 * and the reads of other clients go first.
 *
 * <p>A read that was put off sees a later state. That is linearizable, because it had no answer
 * yet. The order of its own connection is kept: later reads wait behind it, and a later write is
 * not applied before it.
 */
final class ReadTurns {

  /** Entries that use up the budget of a flush leave the turns at least this part besides. */
  private static final int LEAST_PART = 4;

  private final Knobs knobs;
  private final Group raft;
  private final Applier applier;
  private final PendingReads reads;
  private final Admission admission;
  private final PendingWrites writes;
  private final ReadAnswers answers;

  /** By connection: the slots of its reads. A line stays until its next turn, even if empty. */
  private final LongMap<LongQueue> lines = new LongMap<>();

  /** The connections that have a line, in the order of their turns. */
  private final LongQueue order = new LongQueue();

  private final ArrayDeque<LongQueue> free = new ArrayDeque<>();

  /** Of the answers that were given at once in this flush. */
  private int directBytes;

  /** By connection: the ticket of a read that the store cannot start yet. It gets no turn. */
  private LongLongMap blocked = new LongLongMap(Engine.READY);

  /** The first of those tickets. When it completes, all blocked connections try again. */
  private long awaitedTicket = Engine.READY;

  ReadTurns(
      Applier applier,
      PendingWrites writes,
      PendingReads reads,
      ReadAnswers answers,
      Admission admission) {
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

  /** Answers a read that is due, or puts it off; returns the bytes of the answer. */
  int serve(int slot) {
    boolean isCrowded = !knobs.allows(Knob.READ_BURST_BYTES, directBytes) || !isEmpty();
    if (isCrowded && needsTurn(slot)) {
      line(reads.request(slot).origin).addLast(slot);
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
    LongQueue line = lines.get(origin);
    return line != null && !line.isEmpty();
  }

  private LongQueue line(long origin) {
    LongQueue line = lines.get(origin);
    if (line == null) {
      line = free.isEmpty() ? new LongQueue() : free.removeLast();
      lines.put(origin, line);
      order.addLast(origin);
    }
    return line;
  }

  /** Whether an entry is the write of a connection whose earlier reads were put off. */
  boolean holdsUp(long index) {
    return !isEmpty() && writes.firstIndex() == index && hasReads(writes.firstOrigin());
  }

  /**
   * Gives turns, at the end of a group's flush. A connection whose write holds up the log is first.
   *
   * @param usedBytes the part of the budget that the flush has used so far
   * @return the bytes used in all; at least the budget if it wants to run again at once
   */
  int flush(int budgetBytes, int usedBytes) {
    directBytes = 0;
    if (isEmpty()) {
      return usedBytes;
    }
    int leftBytes = Math.max(budgetBytes - usedBytes, budgetBytes / LEAST_PART);
    if (holdsUp(raft.view().appliedIndex() + 1)) {
      long origin = writes.firstOrigin();
      usedBytes += answer(origin, leftBytes);
      if (!isBlocked(origin)) {
        return Math.max(budgetBytes, usedBytes);
      }
    }
    while (leftBytes > 0 && hasWork()) {
      long origin = order.removeFirst();
      LongQueue line = Objects.requireNonNull(lines.get(origin));
      int bytes = answer(origin, knobs.get(Knob.READ_TURN_BYTES));
      leftBytes -= bytes;
      usedBytes += bytes;
      if (line.isEmpty()) {
        lines.remove(origin);
        free.addLast(line);
      } else {

        order.addLast(origin);
      }
    }
    return hasWork() ? Math.max(budgetBytes, usedBytes) : usedBytes;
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
    LongQueue line = line(origin);
    int bytes = 0;
    while (!line.isEmpty() && knobs.hasLeft(Knob.READ_TURN_BYTES, maxBytes - bytes)) {
      long ticket = answers.prefetch((int) line.first(), applier.machine().engine());
      if (ticket != Engine.READY) {
        blocked.put(origin, ticket);
        awaitedTicket = awaitedTicket == Engine.READY ? ticket : awaitedTicket;
        break;
      }
      bytes += answers.answer((int) line.removeFirst(), applier);
    }
    return bytes;
  }

  /** This node leads no more: all reads wait as if they had not been due. */
  void giveBack(WaitingReads waiting) {
    unblockAll();
    while (!isEmpty()) {
      LongQueue line = Objects.requireNonNull(lines.remove(order.removeFirst()));
      while (!line.isEmpty()) {
        waiting.add(0, (int) line.removeFirst());
      }
    }
  }
}
