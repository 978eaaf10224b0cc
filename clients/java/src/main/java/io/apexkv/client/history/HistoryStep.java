package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import java.util.List;

/**
 * A transaction, or a part of one. All its changes have one revision. Each step sees the earlier
 * ones, but all comparisons see the state before the transaction, as in etcd.
 */
public sealed interface HistoryStep {

  /**
   * Sets a key.
   *
   * @param value null if the key must exist, and keeps its value
   * @param lease 0 for none; null if the key must exist, and keeps its lease
   */
  record Put(byte[] key, byte @Nullable [] value, @Nullable Long lease) implements HistoryStep {

    /** Without a lease. */
    public Put(byte[] key, byte[] value) {
      this(key, value, 0L);
    }
  }

  /** Removes any number of keys. */
  record Delete(KeyInterval keys) implements HistoryStep {}

  /** Reads keys. Before a {@link Put} or a {@link Delete}, it returns the previous values. */
  record Read(RangeQuery query) implements HistoryStep {}

  /** Runs {@code then} if all comparisons hold or there are none, else {@code otherwise}. */
  record If(List<KeyComparison> comparisons, List<HistoryStep> then, List<HistoryStep> otherwise)
      implements HistoryStep {}
}
