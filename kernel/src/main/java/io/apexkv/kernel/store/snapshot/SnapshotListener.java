package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.store.Slabs;
import java.nio.ByteBuffer;
import java.util.List;

/** Receives the life cycle of snapshots, so that the LSM tree knows which manifest is durable. */
public interface SnapshotListener {
  /** For a node without tables. */
  SnapshotListener NONE = new SnapshotListener() {};

  /** The snapshot whose sweep began last is the group's newest now. */
  default void saved(long group) {}

  /** The group has its state: that of its newest snapshot, or an empty one. */
  default void loaded(long group) {}

  /**
   * The group's next load accepts missing or corrupt tables, which are then repaired by key range.
   */
  default void tolerateMissingTables(long group) {}

  /** Encodes a complete manifest from the readable rows of a corrupt snapshot. */
  default ByteBuffer rebuildManifest(SnapshotHeader header, List<ByteBuffer> rows) {
    return ByteBuffer.allocate(0);
  }

  /** Whether the disk has tables that the last manifest that failed to load does not name. */
  default boolean hasUnnamedTables(long group) {
    return false;
  }

  /** The state in memory is void, and only a peer's snapshot can replace it. */
  default void lost(long group) {}

  /** The group has no replica here, and no snapshot is left of it. */
  default void discarded(long group) {}

  /** See {@link Slabs#awaitsRelief}. */
  default boolean awaitsMemory() {
    return false;
  }
}
