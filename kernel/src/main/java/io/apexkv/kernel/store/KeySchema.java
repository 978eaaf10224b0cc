package io.apexkv.kernel.store;

import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;

/**
 * Describes a group's keys to the LSM tree: which keys are never flushed, what the secondary index
 * holds, and which statistics the manifest keeps.
 */
public interface KeySchema {

  /** The schema of a partition, whose secondary index is ordered by expiry time. */
  KeySchema OF_PARTITION =
      new KeySchema() {
        @Override
        public boolean staysInMemory(ByteBuffer key, int keyOffset, int keyLength) {
          return HiddenKeys.isHidden(key, keyOffset, keyLength)
              || RevisionKeys.isResident(key, keyOffset, keyLength);
        }

        @Override
        public boolean isIndexed(ValueRef item) {
          return item.expiresAtMillis() != Items.NEVER;
        }

        @Override
        public int compareIndexed(ValueRef one, ValueRef other) {
          return one.compareExpiry(other);
        }
      };

  /** Whether a key is never flushed. */
  boolean staysInMemory(ByteBuffer key, int keyOffset, int keyLength);

  /** Whether an item has an entry in its table's secondary index. */
  boolean isIndexed(ValueRef item);

  /** The order of the secondary index. */
  int compareIndexed(ValueRef one, ValueRef other);

  /** Whether keys are lost, so that the totals and the extra rows do not follow from the items. */
  default boolean hasLosses() {
    return false;
  }

  /** The number of extra manifest rows. They hold statistics, because a restart reads no table. */
  default int ownRows() {
    return 0;
  }

  default int ownRowsBytes() {
    return 0;
  }

  /** Writes these rows, which have no keys, at the buffer's position. */
  default void putOwnRows(ByteBuffer rows) {}

  default void loadOwnRow(ByteBuffer buffer, int row) {}
}
