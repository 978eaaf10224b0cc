package io.apexkv.kernel.store;

import java.util.function.Predicate;

/** Decides which possibly outdated items survive the salvage of a corrupt snapshot. */
public interface SalvagePolicy {

  /**
   * What the load could not read.
   *
   * @param mayBeShadowed matches each SSTable item that a lost item may have replaced or deleted
   * @param losesLaterWrites whether the replay may miss writes, because entries or sessions are
   *     lost, or tables are newer than the snapshot
   * @param replayVersion the log replays the writes after this version
   */
  record Loss(
      long unreadItems,
      Predicate<ValueRef> mayBeShadowed,
      boolean losesLaterWrites,
      long replayVersion) {}

  /** Whether a key whose newest write is lost may fall back to an older value. */
  boolean keepsOlderValues();

  /** Whether an item must be deleted if a newer write of its key may be lost. */
  boolean hides(ValueRef item);

  /** The version of the entry that wrote an item; 0 if it is unknown. */
  long versionOf(ValueRef item);

  /** Reports the deletion of a readable item. */
  void removed(ValueRef item);

  /** Reports the deletion of a corrupt or unfinished SSTable that the manifest does not list. */
  void droppedTable();

  /** Called when the readable items are loaded, before the log is replayed. */
  void loaded(Loss loss);
}
