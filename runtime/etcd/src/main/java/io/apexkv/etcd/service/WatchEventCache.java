package io.apexkv.etcd.service;

import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.Event;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;

/** Caches protobuf watch events, so that each is built and sized once for all watches. */
final class WatchEventCache {

  private IdentityHashMap<KeyChange, Event> plain = new IdentityHashMap<>();
  private IdentityHashMap<KeyChange, Event> withPrevious = new IdentityHashMap<>();

  /** The events are kept until the hub has served its present batch. */
  Event of(KeyChange change, List<KeyChange> batch, boolean wantsPrevious, EtcdCall<?> call) {
    if (plain.isEmpty()) {
      call.later(this::forget);
    }
    Event event = plain.computeIfAbsent(change, WatchEventCache::build);
    KeyVersion previous = wantsPrevious ? beforeRevision(change, batch) : null;
    if (previous == null) {
      return event;
    }
    return withPrevious.computeIfAbsent(
        change, _ -> event.toBuilder().setPrevKv(EtcdKeys.message(previous)).build());
  }

  /** If a revision changes a key twice, etcd gives what the first change has replaced. */
  private static @Nullable KeyVersion beforeRevision(KeyChange change, List<KeyChange> batch) {
    KeyVersion previous = change.previous();
    if (previous == null || previous.revision() < change.version().revision()) {
      return previous;
    }
    return batch.stream()
        .filter(each -> each.version().revision() == previous.revision())
        .filter(each -> Arrays.equals(each.version().key(), previous.key()))
        .findFirst()
        .map(KeyChange::previous)
        .orElse(null);
  }

  private static Event build(KeyChange change) {
    return Event.newBuilder()
        .setType(change.version().isDeletion() ? Event.EventType.DELETE : Event.EventType.PUT)
        .setKv(EtcdKeys.message(change.version()))
        .build();
  }

  /** Replaces the maps, because clear() takes time proportional to their peak size. */
  private void forget() {
    plain = new IdentityHashMap<>();
    withPrevious = new IdentityHashMap<>();
  }
}
