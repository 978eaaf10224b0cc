package io.apexkv.sim.world;

import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.SectorListener;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.store.lsm.GroupRepair;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.sim.disk.LsmImage;
import java.util.List;
import java.util.function.Consumer;

/** A kernel under test: its inputs, and what may be seen of it. */
public interface Subject {

  /** Where its host delivers. */
  Inputs inputs();

  /** What handshakes announce; 0 while it recovers. */
  long bootId();

  /** The view of a group, from {@link #firstGroup}; valid until the next input. */
  ReplicaView replica(int group);

  /** 0 for a kernel, whose group 0 holds the map; 1 for a subject without a map. */
  default int firstGroup() {
    return 1;
  }

  /**
   * A summary of a replica's keys.
   *
   * @param version that of the last applied entry
   * @param lastWriteVersion that of the last user's value without a TTL, which no tick can write
   */
  record Contents(long version, long itemDigest, long lastWriteVersion) {}

  /** The part of a partition's item digest that comes from the records of two-phase commit. */
  default long txnRecordDigest(int group) {
    return 0;
  }

  /** The contents of a partition; null if they can't be seen. */
  default @Nullable Contents contents(int group) {
    return null;
  }

  /** From now on, tells every change of a key that it applies. */
  default void observeChanges(Consumer<AppliedChange> listener) {}

  /** From now on, tells every write of a quorum keyspace that it stores. */
  default void observeWrites(Consumer<StoredWrite> listener) {}

  /** From now on, reports every copy, tombstone and hint that it removes. */
  default void observeRemovals(Consumer<StoredWrite> listener) {}

  /**
   * The copies and hints that it has of all quorum keyspaces.
   *
   * @param tables has to add those that an image names, from the node's disk
   */
  default List<StoredWrite> writes(Consumer<LsmImage> tables) {
    return List.of();
  }

  /**
   * Flips a bit of a value that never expires, in memory alone; null if the group has none.
   *
   * @param choice which one, counted from the highest key, round and round
   */
  default @Nullable AlteredItem alterItem(int group, int choice) {
    return null;
  }

  /** Whether its replica has that item as it was before. */
  default boolean hasRight(AlteredItem altered) {
    return false;
  }

  /** The items in the memtables of its partitions. */
  default long residentItems() {
    return 0;
  }

  /** How many keys its partitions have looked up, written, or passed in scans of SSTables. */
  default long visitedKeys() {
    return 0;
  }

  /** How many items of keyspaces with history it has in memory. */
  default long historyItems() {
    return 0;
  }

  /** How many intents, receipts and decisions of two-phase commit a partition's engine has. */
  default int txnRecords(int group) {
    return 0;
  }

  /** Whether a partition's engine has a proxy lease. */
  default boolean hasProxy(int group) {
    return false;
  }

  /** The damage that it has found and not repaired. */
  default List<RepairTracker.Open> openDamage() {
    return List.of();
  }

  /** The ranges of its quorum copies that have lost writes in corrupt table blocks. */
  default List<CorruptRange> damagedCopies() {
    return List.of();
  }

  /** Whether a loss of quorum copies in an earlier boot may still be unreported. */
  default boolean isReplayingCopies() {
    return false;
  }

  /** The groups in which it has found corrupt tables. */
  default List<GroupRepair> tableRepairs() {
    return List.of();
  }

  /** What its gossip says of the servers. */
  default List<Opinion> opinions() {
    return List.of();
  }

  /** The newest map that the node has. */
  default ClusterMap map() {
    return ClusterMap.UNKNOWN;
  }

  /** The index of the entry that wrote that map; 0 if none did. */
  default long mapVersion() {
    return 0;
  }

  /** The tables that its state or its newest snapshots name. */
  default List<FileId> neededTables() {
    return List.of();
  }

  /** The disk space that it reports as left for writes; negative if unknown. */
  default long writableBytes() {
    return -1;
  }

  /** Whether it reports a full disk, because a snapshot that it needs does not fit. */
  default boolean lacksFetchSpace() {
    return false;
  }

  /** Bytes of the log that count against its budget. */
  default long logBytes() {
    return 0;
  }

  /** Sets the observer of the disk sectors that it uses. */
  default void onSectorsAccepted(SectorListener listener) {}
}
