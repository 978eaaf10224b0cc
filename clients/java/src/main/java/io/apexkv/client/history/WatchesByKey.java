package io.apexkv.client.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * An index from keys to their watches. Each watch is indexed by the common prefix of its range
 * bounds, so a lookup tests only the watches indexed under a prefix of the key.
 */
final class WatchesByKey {

  private final TreeMap<byte[], TreeSet<HubWatch>> byPrefix =
      new TreeMap<>(Arrays::compareUnsigned);

  void add(HubWatch watch) {
    byPrefix.computeIfAbsent(prefixOf(watch), prefix -> HubWatch.newSet()).add(watch);
  }

  void remove(HubWatch watch) {
    byte[] prefix = prefixOf(watch);
    TreeSet<HubWatch> watches = byPrefix.get(prefix);
    if (watches != null && watches.remove(watch) && watches.isEmpty()) {
      byPrefix.remove(prefix);
    }
  }

  /** Lets each watch collect its changes, and returns those that have any. */
  List<HubWatch> collect(ChangeBatch batch) {
    List<HubWatch> touched = new ArrayList<>();
    for (KeyChange change : batch.changes()) {
      forEachOf(change.version().key(), watch -> watch.collect(change, touched));
    }
    return touched;
  }

  private void forEachOf(byte[] key, Consumer<HubWatch> action) {
    Map.Entry<byte[], TreeSet<HubWatch>> entry = byPrefix.floorEntry(key);
    while (entry != null) {
      int shared = sharedBytes(entry.getKey(), key);
      if (shared < entry.getKey().length) {
        entry = byPrefix.floorEntry(Arrays.copyOf(key, shared)); // longer prefixes lie above it
        continue;
      }
      for (HubWatch watch : entry.getValue()) {
        if (watch.query.keys().contains(key)) {
          action.accept(watch);
        }
      }
      entry = byPrefix.lowerEntry(entry.getKey());
    }
  }

  private static byte[] prefixOf(HubWatch watch) {
    KeyInterval keys = watch.query.keys();
    return keys.isOneKey()
        ? keys.key()
        : Arrays.copyOf(keys.key(), keys.isEndless() ? 0 : sharedBytes(keys.key(), keys.end()));
  }

  private static int sharedBytes(byte[] one, byte[] other) {
    int at = Arrays.mismatch(one, other);
    return at < 0 ? one.length : at;
  }
}
