package io.apexkv.kernel.store;

/**
 * A snapshot that is under way must save an item before an entry changes it. And a spill may have
 * to free memory first.
 */
public interface SnapshotRoom {

  /** Whether one more item may change now. If not, the disk has to write first. */
  boolean mayChange();
}
