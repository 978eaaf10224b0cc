package io.apexkv.kernel.txn;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.route.HeldRequests;
import io.apexkv.kernel.txn.KeyQueues.Ticket;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.BitSet;

/** A cross-partition transaction in the memory of its coordinator's leader. */
final class PendingTxn {

  /** The part of the protocol that a transaction is in. */
  interface Phase {
    /** Called periodically, for retries and timeouts. */
    void tick();
  }

  /** How long a transaction continues after its request has timed out. */
  private static final long RETRY_GRACE_NANOS = 1_000_000_000;

  /** Up to this many partitions, preparing one by one costs less than another abort. */
  private static final int NARROW = 4;

  final long group;
  final TxnDecision.Command command;

  /** The client's request and its retries, oldest first. */
  final ArrayDeque<Request> waiters = new ArrayDeque<>();

  private final GroupService service;
  private final Group raft;
  private final long term;

  /** The id of the current attempt. */
  long id;

  Phase phase = () -> {};

  /** Whether DECIDE was sent, or FUSED was sent and may have decided. */
  boolean mayCommit;

  /** Whether the next attempt may use FUSED. Only the first one does. */
  boolean mayFuse = true;

  /** Whether its user reaches a lease only through the lease's name. */
  boolean namesLeases;

  /** Whether the cluster's level has slices, and their longer records. */
  boolean maySlice;

  long reservedBytes;

  /** The participants at which PREPARE queues for locked keys: all or none of a partition. */
  final BitSet contended = new BitSet();

  /**
   * Unanswered PREPAREs and RELEASEs. The next attempt awaits them, or it would meet its own
   * intents.
   */
  int openSteps;

  @Nullable Ticket ticket;
  private long keptUntilNanos = Long.MIN_VALUE;

  PendingTxn(GroupService coordinator, TxnDecision.Command command) {
    this.command = command;
    service = coordinator;
    group = coordinator.number();
    raft = coordinator.raft();
    term = raft.view().term();
  }

  /** Whether this node still leads in the term in which it took the transaction. */
  boolean isLedHere() {
    return raft.isLeader() && raft.view().term() == term;
  }

  /** Whether a backup has paused this node's writes, so that no attempt may start. */
  boolean isPaused() {
    return service.gate().isPaused();
  }

  /** Whether the oldest request must be answered now, before its client drops the connection. */
  boolean hasOverdueWaiter(long nowNanos) {
    Request first = waiters.peekFirst();
    return first != null
        && nowNanos - first.startedNanos >= HeldRequests.timeoutNanos(service, first);
  }

  /** A request has timed out. Returns whether the transaction continues, for a retry to join it. */
  boolean awaitRetry(long nowNanos) {
    boolean continues = command.hasSession() && ticket != null;
    keptUntilNanos = continues ? nowNanos + RETRY_GRACE_NANOS : Long.MIN_VALUE;
    return continues;
  }

  boolean isAbandoned(long nowNanos) {
    return !isLedHere() || (waiters.isEmpty() && nowNanos >= keptUntilNanos);
  }

  /** Without a session, half of the request's time must be left for the protocol. */
  long maxQueueNanos() {
    return command.hasSession()
        ? service.gate().timeoutNanos()
        : HeldRequests.timeoutNanos(service, waiters.getFirst()) / 2;
  }

  /** Queues at all participants from now on, if they are few or over a third are contended. */
  void expectConflicts(TxnPlan plan) {
    if (plan.partitions <= NARROW || 3 * contended.cardinality() > plan.groups.length) {
      contended.set(0, plan.groups.length);
    }
  }

  void leaveQueues() {
    if (ticket != null) {
      ticket.leave();
      ticket = null;
    }
  }

  ByteBuffer frame(int step, long target, ByteBuffer body) {
    return TxnStep.frame(step, target, group, id, body);
  }
}
