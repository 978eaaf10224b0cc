package io.apexkv.sim.feature.keyspaces;

import io.apexkv.sim.world.WriteStamp;
import java.util.List;

/**
 * A page of a quorum keyspace scan, as the client received it. Keys have one char per byte.
 *
 * @param from the inclusive lower bound
 * @param to the exclusive upper bound; empty if unbounded
 * @param resumeKey where the scan continues; empty on the last page
 */
record QuorumScanPage(
    String from, String to, boolean isBackwards, int limit, List<Item> items, String resumeKey) {

  /** A key that was found. */
  record Item(String key, WriteStamp stamp, String value) {}

  /** The value of an item in a key-only page. No client writes it, as it is not in ISO 8859-1. */
  static final String UNREAD = "…";

  /** Whether a key is in the requested range, and not left to a later page. */
  boolean covers(String key) {
    return isInRange(key)
        && (resumeKey.isEmpty() || (key.compareTo(resumeKey) >= 0) == isBackwards);
  }

  boolean isInRange(String key) {
    return key.compareTo(from) >= 0 && (to.isEmpty() || key.compareTo(to) < 0);
  }
}
