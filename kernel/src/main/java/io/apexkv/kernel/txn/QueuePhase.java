package io.apexkv.kernel.txn;

/**
 * Waits until an attempt may start: all participants have a leader, and {@link KeyQueues} admit it.
 */
final class QueuePhase implements PendingTxn.Phase {

  private static final String SHED =
      "BUSY: the transaction did not run, because too many others wait for its keys; try again"
          + " later";

  private final TxnCoordinator coordinator;
  private final PendingTxn txn;
  private final TxnPlan plan;
  private long queuedNanos;

  QueuePhase(TxnCoordinator coordinator, PendingTxn txn, TxnPlan plan) {
    this.coordinator = coordinator;
    this.txn = txn;
    this.plan = plan;
    coordinator.beginAttempt(txn);
  }

  @Override
  public void tick() {
    long nowNanos = coordinator.nowNanos();
    if (txn.isAbandoned(nowNanos)) {
      coordinator.end(txn, TxnCoordinator.NOT_RUN);
      return;
    }
    if (!reachesAll()) {
      txn.leaveQueues(); // others may need only the partitions that work
      return;
    }
    KeyQueues.Ticket ticket = txn.ticket == null ? enter() : txn.ticket;
    if (txn.isPaused()) {
      queuedNanos = nowNanos;
    } else if (!ticket.hasTurn()) {
      if (nowNanos - queuedNanos >= txn.maxQueueNanos()) {
        coordinator.end(txn, SHED);
      }
    } else if (txn.openSteps == 0) {
      TxnPlan refined = plan.refined();
      if (refined != null) {
        coordinator.replan(txn, plan, refined);
        return;
      }
      PreparePhase attempt = new PreparePhase(coordinator, txn, plan);
      txn.phase = attempt;
      attempt.prepareNextBatch();
    }
  }

  private KeyQueues.Ticket enter() {
    KeyQueues.Ticket ticket =
        coordinator.queues.enter(plan, () -> coordinator.calls.defer(() -> txn.phase.tick()));
    txn.ticket = ticket;
    queuedNanos = coordinator.nowNanos();
    if (!ticket.hasTurn()) {
      coordinator.conflicts++;
      txn.expectConflicts(plan);
    }
    return ticket;
  }

  private boolean reachesAll() {
    for (long group : plan.groups) {
      if (!coordinator.calls.reaches(group)) {
        return false;
      }
    }
    return true;
  }
}
