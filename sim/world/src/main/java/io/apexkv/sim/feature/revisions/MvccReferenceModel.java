package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.KeyInterval;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The reference model of an MVCC keyspace: the keys and changes of every revision. It lacks only
 * the last revisions before a drop or a revision jump, if no client observed them.
 */
final class MvccReferenceModel {
  private final TreeMap<Long, List<ModelVersion>> states = new TreeMap<>();
  private final TreeMap<Long, List<ModelChange>> changes = new TreeMap<>();

  /** Adds a revision. The keys must be sorted. */
  void add(long revision, Collection<ModelVersion> keys, List<ModelChange> itsChanges) {
    states.put(revision, List.copyOf(keys));
    changes.put(revision, itsChanges);
  }

  boolean has(long revision) {
    return states.containsKey(revision);
  }

  /** The sorted keys at a revision, which must be in the model. */
  List<ModelVersion> keysAt(long revision) {
    return Objects.requireNonNull(states.get(revision));
  }

  List<ModelVersion> keysOfLease(long lease, long revision) {
    return keysAt(revision).stream().filter(each -> each.lease() == lease).toList();
  }

  /** Whether a revision from this one on has exactly these keys. */
  boolean hasStateFrom(long revision, List<ModelVersion> keys) {
    return states.tailMap(revision).containsValue(keys);
  }

  /** The last of the consecutive revisions that the model has after the given one. */
  long endAfter(long revision) {
    long end = revision;
    while (has(end + 1)) {
      end++;
    }
    return end;
  }

  /** The changes to a key range in the revisions {@code (after, upTo]}. */
  List<ModelChange> changes(KeyInterval keys, long after, long upTo) {
    return changes.subMap(after, false, Math.max(after, upTo), true).values().stream()
        .flatMap(List::stream)
        .filter(change -> change.version().isIn(keys))
        .toList();
  }
}
