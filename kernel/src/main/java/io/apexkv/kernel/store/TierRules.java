package io.apexkv.kernel.store;

import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;

/** What the tables of a group have to know about its kind of keys. */
public interface TierRules {

  /** Those of a partition, whose tables list the keys that expire. */
  TierRules OF_PARTITION =
      new TierRules() {
        @Override
        public boolean staysInMemory(ByteBuffer key, int keyOffset, int keyLength) {
          return HiddenKeys.isHidden(key, keyOffset, keyLength)
              || RevisionKeys.isResident(key, keyOffset, keyLength);
        }

        @Override
        public boolean isListed(ValueRef item) {
          return item.expiresAtMillis() != Items.NEVER;
        }

        @Override
        public int compareListed(ValueRef one, ValueRef other) {
          return one.compareExpiry(other);
        }
      };

  /** Whether no table ever has a key. */
  boolean staysInMemory(ByteBuffer key, int keyOffset, int keyLength);

  /** Whether an item is in its table's <i>list</i>, which has a second order of the keys. */
  boolean isListed(ValueRef item);

  /** That order. */
  int compareListed(ValueRef one, ValueRef other);

  /**
   * How many rows a snapshot needs for what follows from all keys, because a load reads no table.
   */
  default int ownRows() {
    return 0;
  }

  default int ownRowsBytes() {
    return 0;
  }

  /** Writes them from a buffer's position on, and moves that. They have no keys. */
  default void putOwnRows(ByteBuffer rows) {}

  default void loadOwnRow(ByteBuffer buffer, int row) {}
}
