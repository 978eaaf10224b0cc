package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import java.util.function.BooleanSupplier;

/** The items of a run that a {@link TableJob} writes, in the order of their keys. */
interface TableSource {
  /** What comes next. */
  enum Next {
    ITEM,
    /** An item was left out. That is work too. */
    PASSED,
    /** The disk has to answer first. */
    WAIT,
    END
  }

  TieredEngine engine();

  default GroupTables tables() {
    return engine().tables();
  }

  /** Whether its group's state was given up, or a table that it reads is damaged. */
  boolean isVoid();

  /** About the bytes of the items that are still to come. */
  long leftBytes();

  /** Whether its tables add to the data on the disk for good. */
  default boolean addsData() {
    return false;
  }

  /** Other work may have been done since the last call. */
  default void resume() {}

  /** Points at the next item. It stays the next one until {@link #take}. */
  Next peek(ValueRef item);

  void take(ValueRef item);

  /**
   * The items that were taken are durable: lets the group use them.
   *
   * @param table null if none was taken
   * @return false if it has to be called again in the next flush
   */
  boolean install(@Nullable SortedTable table, BooleanSupplier mayChange);
}
