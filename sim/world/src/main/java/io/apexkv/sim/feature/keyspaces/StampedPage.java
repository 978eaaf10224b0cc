package io.apexkv.sim.feature.keyspaces;

import io.apexkv.sim.world.WriteStamp;
import java.util.List;

/**
 * A page of a scan in a quorum keyspace, as its client got it. Keys have a byte for each character.
 *
 * @param from the lowest key that was asked for
 * @param to the key above these; empty if there is none
 * @param rest where the scan goes on; empty if nowhere
 */
record StampedPage(
    String from, String to, boolean isBackwards, int limit, List<Item> items, String rest) {

  /** A key that was found. */
  record Item(String key, WriteStamp stamp, String value) {}

  /** Whether the page answers for a key: it was asked for, and does not come after the page. */
  boolean covers(String key) {
    return isAskedFor(key) && (rest.isEmpty() || (key.compareTo(rest) >= 0) == isBackwards);
  }

  boolean isAskedFor(String key) {
    return key.compareTo(from) >= 0 && (to.isEmpty() || key.compareTo(to) < 0);
  }
}
