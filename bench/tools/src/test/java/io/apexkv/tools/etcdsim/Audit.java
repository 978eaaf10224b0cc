package io.apexkv.tools.etcdsim;

import io.apexkv.client.history.ChangeFeed;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads every change directly from the nodes. The checks compare the endpoints' replies with it.
 */
final class Audit {

  final List<KeyVersion> changes = new ArrayList<>();

  /** It has all changes up to this revision. */
  long revision;

  /** The history may have been compacted up to this time. */
  long compactedUntil = -1;

  private final Simulation sim;
  private final HistoryCalls keyspace;
  private final ChangeFeed feed;
  private final Map<String, KeyVersion> newest = new TreeMap<>();
  private final Map<String, Long> deletionTimes = new TreeMap<>();

  Audit(Simulation sim, HistoryCalls keyspace) {
    this.sim = sim;
    this.keyspace = keyspace;
    feed = keyspace.changes(KeyInterval.all(), 2, false);
    read();
  }

  private void read() {
    feed.next(
        500,
        HistoryCallback.of(
            batch -> {
              batch.changes().forEach(change -> take(change.version()));
              revision = batch.complete();
              read();
            },
            _ -> sim.after(20, this::read)));
  }

  private void take(KeyVersion change) {
    changes.add(change);
    if (change.isDeletion()) {
      newest.remove(change.keyText());
      deletionTimes.putIfAbsent(change.keyText(), sim.now());
    } else {
      newest.put(change.keyText(), change);
    }
  }

  /** Compacts what it has read so far, a little later. */
  void compact() {
    long target = revision;
    long time = sim.now();
    sim.within(
        5_000,
        () -> {
          compactedUntil = Math.max(compactedUntil, time);
          keyspace.compact(target, HistoryCallback.of(_ -> {}, _ -> {}));
        });
  }

  @Nullable
  KeyVersion get(String key) {
    return newest.get(key);
  }

  /** When it first saw the key deleted, which is after the deletion. */
  @Nullable
  Long deletionTime(String key) {
    return deletionTimes.get(key);
  }

  /** The key with a prefix that had the lowest create revision at a revision; empty for none. */
  String oldestAt(String prefix, long at) {
    Map<String, Long> created = new TreeMap<>();
    for (KeyVersion change : changes) {
      if (change.revision() <= at && change.keyText().startsWith(prefix)) {
        created.compute(change.keyText(), (_, _) -> change.isDeletion() ? null : change.created());
      }
    }
    return created.entrySet().stream()
        .min(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .orElse("");
  }
}
