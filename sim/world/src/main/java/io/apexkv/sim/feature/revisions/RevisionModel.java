package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.KeyInterval;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The keys and changes of every revision of one keyspace. It lacks only the last revisions before a
 * drop or a jump, if no client has heard of them.
 */
final class RevisionModel {
  private final TreeMap<Long, List<ModelVersion>> states = new TreeMap<>();
  private final TreeMap<Long, List<ModelChange>> changes = new TreeMap<>();

  /** The keys must be in their order. */
  void add(long revision, Collection<ModelVersion> keys, List<ModelChange> itsChanges) {
    states.put(revision, List.copyOf(keys));
    changes.put(revision, itsChanges);
  }

  boolean has(long revision) {
    return states.containsKey(revision);
  }

  /** Of a revision that it has, in their order. */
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

  /** It has all revisions after the given one, up to the result. */
  long endAfter(long revision) {
    long end = revision;
    while (has(end + 1)) {
      end++;
    }
    return end;
  }

  /** Those after a revision, and up to another one. */
  List<ModelChange> changes(KeyInterval keys, long after, long upTo) {
    return changes.subMap(after, false, Math.max(after, upTo), true).values().stream()
        .flatMap(List::stream)
        .filter(change -> change.version().isIn(keys))
        .toList();
  }
}
