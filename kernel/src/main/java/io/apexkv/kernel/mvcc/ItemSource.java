package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;

/** Non-blocking access to MVCC items, for code that runs both in log entries and in reads. */
interface ItemSource {

  KeyspaceCursor cursor();

  /** Whether the cursor has an item, and the work budget allows another step. */
  boolean hasItem();

  /** Whether the {@link #item} is known. If not, the next call must name the same key. */
  boolean fetch(MvccKey key);

  /** The fetched item, or null if it is absent. Valid until the next call. */
  @Nullable
  ValueRef item();

  /**
   * Reports that the value of a live version is absent. That happens only before a {@link
   * KeyspaceSalvage}. Returns whether the caller fails; a log entry can't.
   */
  boolean failMissing();

  /** Prefetches an item for a later step. */
  void readAhead(MvccKey key);

  /** Charges a step to the work budget, and releases its items. */
  void endStep();
}
