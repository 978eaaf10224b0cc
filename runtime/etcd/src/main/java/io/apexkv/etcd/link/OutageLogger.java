package io.apexkv.etcd.link;

import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each distinct error once while the cluster is unavailable. */
public final class OutageLogger {

  private static final Logger LOG = LoggerFactory.getLogger("io.apexkv.etcd.link.TroubleLog");
  private static final int MAX_REASONS = 64;

  private final Set<String> logged = new HashSet<>();

  public void note(String error) {
    if (logged.size() < MAX_REASONS && logged.add(error)) {
      LOG.warn("waits for the cluster: {}", error);
    }
  }

  void clear() {
    if (!logged.isEmpty()) {
      logged.clear();
      LOG.info("the cluster answers again");
    }
  }
}
