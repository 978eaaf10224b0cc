package io.apexkv.kernel.repair;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.store.scrub.Scrubber;

/** The search for damage in a running node: in its files, and by comparing replicas. */
public record Scrubs(
    KernelClock clock, Scrubber files, LogMending log, CheckPasses passes, Digests digests) {

  public void recovered(int node) {
    files.recovered(clock.nowNanos(), node);
    passes.recovered(node);
  }

  /**
   * Begins anew, and makes no pauses. The next scrub that ends has read all files since this call,
   * and has compared the groups that this node leads.
   */
  public void demand() {
    files.demand();
    passes.demand();
  }

  /** Entries were applied, and the log is neither staged yet nor ending. */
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
