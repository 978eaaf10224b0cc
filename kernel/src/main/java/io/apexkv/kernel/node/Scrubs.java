package io.apexkv.kernel.node;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.store.scrub.Scrubber;

/** The search for damage in a running node: in its files, and by comparing replicas. */
record Scrubs(
    KernelClock clock, Scrubber files, LogMending log, CheckPasses passes, Digests digests) {

  void recovered(int node) {
    files.recovered(clock.nowNanos(), node);
    passes.recovered(node);
  }

  /**
   * Begins anew, and makes no pauses. The next scrub that ends has read all files since this call,
   * and has compared the groups that this node leads.
   */
  void demand() {
    files.demand();
    passes.demand();
  }

  /** Entries were applied, and the log is neither staged yet nor ending. */
  void flush(long nowNanos) {
    digests.flush();
    passes.flush(nowNanos);
    files.flush(nowNanos, !passes.isDemanded());
    log.flush(nowNanos);
  }

  long nextDeadlineNanos() {
    long deadline = Math.min(log.nextDeadlineNanos(), passes.nextDeadlineNanos());
    return Math.min(deadline, files.nextDeadlineNanos(clock.nowNanos()));
  }
}
