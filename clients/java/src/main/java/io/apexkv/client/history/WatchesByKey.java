package io.apexkv.client.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** An index from keys to their watches. */
final class WatchesByKey {
  private final IntervalTree<byte[], HubWatch> ranges = new IntervalTree<>(Arrays::compareUnsigned);

  void add(HubWatch watch) {
    KeyInterval keys = watch.query.keys();
    byte[] end = keys.isOneKey() ? Arrays.copyOf(keys.key(), keys.key().length + 1) : keys.end();
    ranges.add(keys.key(), keys.isEndless() ? null : end, watch.serial, watch);
  }

  void remove(HubWatch watch) {
    ranges.remove(watch.query.keys().key(), watch.serial);
  }

  /** Lets each watch collect its changes, and returns those that have any. */
  List<HubWatch> collect(ChangeBatch batch) {
    List<HubWatch> touched = new ArrayList<>();
    for (KeyChange change : batch.changes()) {
      ranges.forEachAt(change.version().key(), watch -> watch.collect(change, touched));
    }
    return touched;
  }
}
