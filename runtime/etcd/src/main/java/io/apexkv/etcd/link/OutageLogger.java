package io.apexkv.etcd.link;

import io.apexkv.kernel.base.Nullable;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each distinct error once while the cluster stays unavailable. */
public final class OutageLogger {

  private static final Logger LOG = LoggerFactory.getLogger("io.apexkv.etcd.link.TroubleLog");
  private static final int MAX_REASONS = 64;

  /** A start or an ordinary election is over by then. */
  private static final long GRACE_NANOS = 2_000_000_000L;

  private final Set<String> logged = new HashSet<>();
  private @Nullable Long beganNanos;

  public void note(String error) {
    if (isNews(System.nanoTime(), error)) {
      LOG.warn("waits for the cluster: {}", error);
    }
  }

  boolean isNews(long nowNanos, String error) {
    if (beganNanos == null) {
      beganNanos = nowNanos;
    }
    return nowNanos - beganNanos >= GRACE_NANOS && logged.size() < MAX_REASONS && logged.add(error);
  }

  void clear() {
    beganNanos = null;
    if (!logged.isEmpty()) {
      logged.clear();
      LOG.info("the cluster answers again");
    }
  }
}
