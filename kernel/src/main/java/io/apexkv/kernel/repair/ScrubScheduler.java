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
   * Requests an unthrottled scrub, which reads all files after this call, and compares the groups
   * that this node leads.
   *
   * @return whether it is the next scrub to finish; otherwise it follows the running one
   */
  public boolean demand() {
    boolean starts = files.demand();
    if (starts) {
      passes.demand();
    }
    return starts;
  }

  /** Runs after entries are applied and before the log is staged, except during shutdown. */
  public void flush(long nowNanos) {
    digests.flush();
    passes.flush(nowNanos);
    files.flush(nowNanos, !passes.isDemanded());
    if (files.isQueued()) {
      demand();
    }
    log.flush(nowNanos);
  }

  public long nextDeadlineNanos() {
    long deadline = Math.min(log.nextDeadlineNanos(), passes.nextDeadlineNanos());
    return Math.min(deadline, files.nextDeadlineNanos(clock.nowNanos()));
  }
}
