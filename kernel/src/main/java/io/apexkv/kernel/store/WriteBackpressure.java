package io.apexkv.kernel.store;

/**
 * Pauses an entry that changes many items. A snapshot in progress must copy each item before it
 * changes, and a memtable flush may have to free memory first.
 */
public interface WriteBackpressure {

  /** Whether one more item may change now. If not, the disk has to write first. */
  boolean mayChange();
}
