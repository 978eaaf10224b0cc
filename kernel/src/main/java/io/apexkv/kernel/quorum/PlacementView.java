package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.Zones;

/**
 * This server's view of quorum keyspace placement: the cluster map and its {@link PreferenceLists}.
 */
final class PlacementView {

  /** Notified when a keyspace's preference lists change; null lists mean that it was dropped. */
  interface Listener {
    void replace(int keyspace, @Nullable PreferenceLists lists);
  }

  private final LongMap<PreferenceLists> placed = new LongMap<>();
  private ClusterMap map = ClusterMap.UNKNOWN;

  ClusterMap map() {
    return map;
  }

  /** By id: the keyspaces that have copies. Only {@link #follow} changes it. */
  LongMap<PreferenceLists> placed() {
    return placed;
  }

  /** Switches to a new map. Unchanged lists keep their object identity. */
  void follow(ClusterMap next, int self, long nowNanos, Listener listener) {
    map = next;
    for (long id : placed.keysAscending()) {
      if (map.keyspaces().find((int) id) == null) {
        placed.remove(id);
        listener.replace((int) id, null);
      }
    }
    for (Keyspace keyspace : map.keyspaces().rows()) {
      PreferenceLists known = placed.get(keyspace.id());
      if (keyspace.isPlaced() && (known == null || !known.areOf(keyspace, Zones.servers(map)))) {
        PreferenceLists lists = new PreferenceLists(keyspace, Zones.servers(map), self);
        lists.reachableSinceNanos = nowNanos;
        placed.put(keyspace.id(), lists);
        listener.replace(keyspace.id(), lists);
      }
    }
  }
}
