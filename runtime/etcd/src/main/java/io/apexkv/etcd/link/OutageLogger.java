package io.apexkv.etcd.link;

import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each distinct error once while the cluster stays unavailable. */
public final class OutageLogger {

  private static final Logger LOG = LoggerFactory.getLogger("io.apexkv.etcd.link.TroubleLog");
  private static final int MAX_REASONS = 64;

  /** Longer than a normal start or election. */
  private static final long GRACE_NANOS = 2_000_000_000L;

  private final Set<String> logged = new HashSet<>();
  private final LongSupplier nanoClock;

  /** The time of the last success, or of the start. */
  private long beganNanos;

  public OutageLogger() {
    this(System::nanoTime);
  }

  OutageLogger(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    beganNanos = nanoClock.getAsLong();
  }

  public void note(String error) {
    if (shouldLog(error)) {
      LOG.warn("waits for the cluster: {}", error);
    }
  }

  boolean shouldLog(String error) {
    return nanoClock.getAsLong() - beganNanos >= GRACE_NANOS
        && logged.size() < MAX_REASONS
        && logged.add(error);
  }

  void clear() {
    beganNanos = nanoClock.getAsLong();
    if (!logged.isEmpty()) {
      logged.clear();
      LOG.info("the cluster answers again");
    }
  }
}
