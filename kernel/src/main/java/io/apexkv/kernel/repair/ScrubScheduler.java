package io.apexkv.kernel.repair;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.store.scrub.Scrubber;

/** Searches a running node for corruption, by verifying its files and comparing replicas. */
public record ScrubScheduler(
    KernelClock clock,
    Scrubber files,
    LogRepair log,
    ConsistencyCheckScheduler passes,
    ConsistencyChecker digests) {

  public void recovered(int node) {
    files.recovered(clock.nowNanos(), node);
    passes.recovered(node);
  }

  /**
   * Restarts the scrub, unthrottled. The next scrub to finish has read all files since this call,
   * and has compared the groups that this node leads.
   */
  public void demand() {
    files.demand();
    passes.demand();
  }

  /** Runs after entries are applied and before the log is staged, except during shutdown. */
  public void flush(long nowNanos) {
    digests.flush();
    passes.flush(nowNanos);
    files.flush(nowNanos, !passes.isDemanded());
    log.flush(nowNanos);
  }

  public long nextDeadlineNanos() {
    long deadline = Math.min(log.nextDeadlineNanos(), passes.nextDeadlineNanos());
    return Math.min(deadline, files.nextDeadlineNanos(clock.nowNanos()));
  }
}
