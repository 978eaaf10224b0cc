package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;

/** Where the copies are: the map that this server goes by, with its {@link PreferenceLists}. */
final class CopyMap {

  /** Hears that a keyspace has other lists; null if it is gone. */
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

  /** Goes by another map. Lists that it does not change stay the same objects. */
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
      if (keyspace.isPlaced() && (known == null || !known.areOf(keyspace, map.servers()))) {
        PreferenceLists lists = new PreferenceLists(keyspace, map.servers(), self);
        lists.reachableSinceNanos = nowNanos;
        placed.put(keyspace.id(), lists);
        listener.replace(keyspace.id(), lists);
      }
    }
  }
}
