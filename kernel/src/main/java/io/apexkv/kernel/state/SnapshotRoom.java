package io.apexkv.kernel.state;

/** A snapshot that is under way must save an item before an entry changes it. */
public interface SnapshotRoom {

  /** Whether one more item may change now. If not, the snapshot has to write first. */
  boolean mayChange();
}
