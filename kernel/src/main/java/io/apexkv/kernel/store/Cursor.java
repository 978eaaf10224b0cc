package io.apexkv.kernel.store;

/**
 * A non-blocking iterator over the items of an {@link Engine}, in memory and on disk together.
 * {@link RangeCursor} returns them in key order, and {@link ExpiryCursor} in expiry order.
 */
public interface Cursor {

  /** What a cursor has at its position. */
  enum State {
    ITEM,
    /** Try again later. Never returned while all keys are in memory. */
    WAIT,
    END,
    /** A table is corrupt. */
    FAILED
  }

  /** Finds the item at the position, and starts the disk reads that it needs. */
  State peek();

  /** The item that {@link #peek} has just found. */
  ValueRef item();

  /** Moves past that item. */
  void advance();

  /**
   * Suspends the log entry that has just got WAIT or FAILED. After a failure, the entry stays
   * blocked until the table is repaired.
   *
   * @return the ticket to wait for, or {@link Engine#READY} to retry in the next flush
   */
  long suspend();

  /** An upper bound on the remaining items, which needs no disk read. */
  default int maxRemaining() {
    return Integer.MAX_VALUE;
  }

  /** The stale index entries that the cursor has skipped so far. Replicas differ in this. */
  default int staleEntries() {
    return 0;
  }
}
