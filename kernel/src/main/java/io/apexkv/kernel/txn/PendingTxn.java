package io.apexkv.kernel.txn;

import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.route.HeldRequests;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** A cross-partition transaction in the memory of its coordinator's leader. */
final class PendingTxn {

  /** The part of the protocol that a transaction is in. */
  interface Phase {
    /** Called periodically, for retries and timeouts. */
    void tick();
  }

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

  /** Whether DECIDE was sent. */
  boolean mayCommit;

  long reservedBytes;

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

  ByteBuffer frame(int step, long target, ByteBuffer body) {
    return TxnStep.frame(step, target, group, id, body);
  }
}
