package io.apexkv.kernel.quorum;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Stamp;

/**
 * Whom a call asks, as time passes:
 *
 * <pre>
 *   at first       a write: all reachable copies. A read: R of them, this server first
 *   a heartbeat    a read: all reachable copies
 *   after refusals those again that have refused, after pauses that grow
 *   overdue        those again that have not answered
 * </pre>
 *
 * In a sloppy keyspace, stand-ins make up for the copies that are not reachable or overdue. They
 * are asked only if the call would fail without them.
 */
final class CallPlan {
  private final Timing timing;
  private final KernelClock clock;
  private final StampClock stamps;
  private final Neighbours neighbours;
  private final RowWriter out;

  CallPlan(
      Timing timing, KernelClock clock, StampClock stamps, Neighbours neighbours, RowWriter out) {
    this.out = out;
    this.neighbours = neighbours;
    this.timing = timing;
    this.clock = clock;
    this.stamps = stamps;
  }

  /**
   * Adds to those that a call asks; false, and nobody is added, if too few servers are reachable.
   */
  boolean ask(QuorumCall call, PreferenceLists lists) {
    if (isStampInDoubt(call, lists)) {
      return false;
    }
    long ageNanos = clock.nowNanos() - call.runsSinceNanos;
    askAgain(call, lists, ageNanos);
    int partition = call.partition;
    int needed = call.needed(lists.keyspace.settings());
    long copies = lists.copies(partition) & lists.reachable;
    long standIns = call.standIns.answered;
    if (mayStandIn(call, lists)) {
      boolean isOverdue = isOverdue(call, lists, call.runsSinceNanos);
      long trusted = call.copies.answered | call.rejecting | (isOverdue ? 0 : copies);
      // A stand-in can be overdue too.
      int spare = isOverdue && ageNanos >= 2 * timing.overdueNanos() ? 1 : 0;
      standIns |= lists.standIns(partition, trusted, needed + spare);
    }
    if (!lists.isMet(partition, copies | call.copies.answered, standIns, needed)) {
      return false;
    }
    boolean isYoung = ageNanos < timing.heartbeatNanos();
    boolean needsFew = call.kind == RegisterOp.Kind.READ && isYoung && call.refuser == 0;
    call.copies.ask(needsFew ? lists.nearest(partition, needed) : copies);
    call.standIns.ask(standIns);
    Check.that(
        lists.isMet(partition, call.copies.asked, call.standIns.asked, needed),
        "a call asks enough servers for its quorum");
    Check.that(
        needsFew || (lists.old(partition) & lists.reachable & ~call.copies.asked) == 0,
        "a write goes to each reachable copy, also during a move");
    return true;
  }

  /**
   * Whether fewer than W clocks confirm the stamp of a write that is not sent yet. This server's
   * own copy would take it anyway, and pass it on. A stamp from the future would then freeze the
   * key.
   */
  boolean isStampInDoubt(QuorumCall call, PreferenceLists lists) {
    return call.kind == RegisterOp.Kind.WRITE
        && !call.isSent
        && (1 + neighbours.nearClocks() < lists.keyspace.settings().write()
            || Stamp.isAhead(call.time, stamps.millis()));
  }

  /** A call is not overdue while a missing answer may be waiting on a slow link. */
  boolean isOverdue(QuorumCall call, PreferenceLists lists, long sinceNanos) {
    boolean isOverdue = clock.nowNanos() - sinceNanos >= timing.overdueNanos();
    long missing =
        (call.copies.asked & ~call.copies.answered)
            | (call.standIns.asked & ~call.standIns.answered);
    for (; isOverdue && missing != 0; missing &= missing - 1) {
      int server = lists.servers().get(Long.numberOfTrailingZeros(missing)).id();
      isOverdue = out.isOverdue(clock.nowNanos(), server, sinceNanos, timing.overdueNanos());
    }
    return isOverdue;
  }

  private static boolean mayStandIn(QuorumCall call, PreferenceLists lists) {
    return lists.keyspace.settings().isSloppy()
        && (call.kind == RegisterOp.Kind.WRITE || call.kind == RegisterOp.Kind.READ);
  }

  private void askAgain(QuorumCall call, PreferenceLists lists, long ageNanos) {
    long again = ~lists.reachable; // what was sent to them may be lost
    if (clock.nowNanos() >= call.retryAtNanos) {
      call.retryAtNanos = clock.nowNanos() + Math.min(ageNanos, timing.overdueNanos()) + 1;
      again |= call.copies.refused | call.standIns.refused;
    }
    if (isOverdue(call, lists, call.askedNanos)) {
      call.askedNanos = clock.nowNanos();
      again |= ~lists.self; // its own log loses nothing
    }
    call.copies.forget(again);
    call.standIns.forget(again);
  }
}
