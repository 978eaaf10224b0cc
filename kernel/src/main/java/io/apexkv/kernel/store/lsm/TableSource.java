package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import java.util.function.BooleanSupplier;

/** The input of a {@link TableWriteJob}, in key order: a memtable flush or a compaction. */
interface TableSource {
  /** What comes next. */
  enum Next {
    ITEM,
    /** An item was dropped, which counts as work. */
    SKIPPED,
    /** The disk has to answer first. */
    WAIT,
    END
  }

  LsmEngine engine();

  default VersionSet versions() {
    return engine().versions();
  }

  /** Whether the group's state was discarded, or an input table is corrupt. */
  boolean isInvalid();

  /** Estimates the size of the remaining items. */
  long remainingBytes();

  /** Whether its tables add to the data on the disk permanently. */
  default boolean addsData() {
    return false;
  }

  /** Called at the start of each step, because the memtable may have changed. */
  default void resume() {}

  /** Points at the next item. It stays the next one until {@link #take}. */
  Next peek(ValueRef item);

  void take(ValueRef item);

  /**
   * Installs a durable table in a new version.
   *
   * @param table null if no item was written
   * @return false if it must be called again in the next step
   */
  boolean install(@Nullable SsTable table, BooleanSupplier mayChange, int budgetBytes);
}
