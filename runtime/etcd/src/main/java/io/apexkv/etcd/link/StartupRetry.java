package io.apexkv.etcd.link;

import io.apexkv.server.node.Signal;
import java.time.Duration;

/** Paces the attempts of an endpoint that waits for its cluster, and logs why they fail. */
public final class StartupRetry {

  private static final long MIN_PAUSE_NANOS = 5_000_000;

  private final OutageLogger errors = new OutageLogger();
  private final long beganNanos = System.nanoTime();
  private final Signal changes;
  private long seen;

  /**
   * @param changes ends a pause early
   */
  public StartupRetry(Signal changes) {
    this.changes = changes;
    seen = changes.count();
  }

  /** Pauses for a tenth of the time so far, so that polling prolongs no wait by more than that. */
  public void pauseAfter(String error) throws InterruptedException {
    errors.note(error);
    long tenthNanos = (System.nanoTime() - beganNanos) / 10;
    changes.await(
        seen,
        Duration.ofNanos(
            Math.clamp(tenthNanos, MIN_PAUSE_NANOS, ClusterLink.POLL_INTERVAL.toNanos())));
    seen = changes.count();
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }
}
