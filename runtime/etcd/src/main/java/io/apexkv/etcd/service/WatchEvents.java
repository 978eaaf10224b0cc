package io.apexkv.etcd.service;

import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyVersion;
import io.etcd.jetcd.api.Event;
import java.util.IdentityHashMap;

/** Builds and measures the event of a change once, however many watches get it. */
final class WatchEvents {

  private IdentityHashMap<KeyChange, Event> plain = new IdentityHashMap<>();
  private IdentityHashMap<KeyChange, Event> withPrevious = new IdentityHashMap<>();

  /** The events are kept until the hub has served its present batch. */
  Event of(KeyChange change, boolean wantsPrevious, EtcdCall<?> call) {
    if (plain.isEmpty()) {
      call.later(this::forget);
    }
    Event event = plain.computeIfAbsent(change, WatchEvents::build);
    KeyVersion previous = change.previous();
    if (!wantsPrevious || previous == null) {
      return event;
    }
    return withPrevious.computeIfAbsent(
        change, _ -> event.toBuilder().setPrevKv(EtcdKeys.message(previous)).build());
  }

  private static Event build(KeyChange change) {
    return Event.newBuilder()
        .setType(change.version().isDeletion() ? Event.EventType.DELETE : Event.EventType.PUT)
        .setKv(EtcdKeys.message(change.version()))
        .build();
  }

  /** To clear a map takes as long as its largest batch needed, each time. */
  private void forget() {
    plain = new IdentityHashMap<>();
    withPrevious = new IdentityHashMap<>();
  }
}
