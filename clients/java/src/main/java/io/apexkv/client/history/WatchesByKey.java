package io.apexkv.client.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Finds the watches of a key. Each is filed under its <i>stem</i>, the bytes with which both bounds
 * of its interval begin. So only those are tested whose stem is a prefix of the key.
 */
final class WatchesByKey {

  private final TreeMap<byte[], TreeSet<HubWatch>> byStem = new TreeMap<>(Arrays::compareUnsigned);

  void add(HubWatch watch) {
    byStem.computeIfAbsent(stemOf(watch), stem -> HubWatch.newSet()).add(watch);
  }

  void remove(HubWatch watch) {
    byte[] stem = stemOf(watch);
    TreeSet<HubWatch> watches = byStem.get(stem);
    if (watches != null && watches.remove(watch) && watches.isEmpty()) {
      byStem.remove(stem);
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
    Map.Entry<byte[], TreeSet<HubWatch>> entry = byStem.floorEntry(key);
    while (entry != null) {
      int shared = sharedBytes(entry.getKey(), key);
      if (shared < entry.getKey().length) {
        entry = byStem.floorEntry(Arrays.copyOf(key, shared)); // longer prefixes lie above it
        continue;
      }
      for (HubWatch watch : entry.getValue()) {
        if (watch.query.keys().contains(key)) {
          action.accept(watch);
        }
      }
      entry = byStem.lowerEntry(entry.getKey());
    }
  }

  private static byte[] stemOf(HubWatch watch) {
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
