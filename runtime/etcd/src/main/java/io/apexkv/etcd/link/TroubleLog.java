package io.apexkv.etcd.link;

import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each reason for which the cluster can't be used once, until it can be used again. */
public final class TroubleLog {

  private static final Logger LOG = LoggerFactory.getLogger(TroubleLog.class);
  private static final int MOST_REASONS = 64;

  private final Set<String> told = new HashSet<>();

  public void note(String trouble) {
    if (told.size() < MOST_REASONS && told.add(trouble)) {
      LOG.warn("waits for the cluster: {}", trouble);
    }
  }

  void clear() {
    if (!told.isEmpty()) {
      told.clear();
      LOG.info("the cluster answers again");
    }
  }
}
