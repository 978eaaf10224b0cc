package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.Slabs;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/** Receives the life cycle of snapshots, so that the LSM tree knows which manifest is durable. */
public interface SnapshotListener {
  /** For a node without tables. */
  SnapshotListener NONE = new SnapshotListener() {};

  /** The snapshot whose sweep began last is the group's newest now. */
  default void saved(long group) {}

  /** The group has its state: that of its newest snapshot, or an empty one. */
  default void loaded(long group) {}

  /** The newest snapshot has failed to load, and the older snapshot or the log is tried next. */
  default void fallsBack(long group) {}

  /**
   * The group's next load accepts missing or corrupt tables, which are then repaired by key range.
   */
  default void tolerateMissingTables(long group) {}

  /**
   * How a salvage recovers the tables that its manifest does not list.
   *
   * @param snapshotVersion the version of the snapshot's last entry
   * @param lacksRows whether a part of the manifest is unreadable
   * @param isOutdated whether entries are lost between the snapshot and the log
   * @param newerKeys is filled by the recovery
   */
  record UnlistedTables(
      long snapshotVersion,
      boolean lacksRows,
      boolean isOutdated,
      SalvagePolicy policy,
      NewerKeys newerKeys,
      ByteBuffer readBuffer) {}

  /**
   * Encodes a complete manifest from the readable rows of a corrupt snapshot.
   *
   * @param unlisted null to keep only the tables that the rows list
   */
  default void rebuildManifest(
      SnapshotHeader header,
      List<ByteBuffer> rows,
      @Nullable UnlistedTables unlisted,
      Consumer<ByteBuffer> then) {
    then.accept(ByteBuffer.allocate(0));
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
