package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SecondaryIndex;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.nio.ByteBuffer;

/** A position in one table's expiry index: the first entry that is not known to be stale. */
final class ExpiryIndexIterator {

  private final SsTable table;
  private final GrowingBuffer copy = new GrowingBuffer();
  private final ValueRef entry = new ValueRef();
  private int at;
  private long millis;

  /** The keys of the entries before this offset were prefetched. */
  int aheadAt;

  /** Whether the current block is being read, or its read has failed. */
  boolean isReading;

  boolean hasFailed;

  ExpiryIndexIterator(SsTable table, SecondaryIndex start) {
    this.table = table;
    at = start.liveOffset();
    millis = start.liveMillis();
  }

  SsTable table() {
    return table;
  }

  /** The index with this position, for the manifest. */
  SecondaryIndex secondaryIndex() {
    return table.secondaryIndex().from(at, millis);
  }

  int at() {
    return at;
  }

  int block() {
    return table.secondaryIndex().blockOf(at);
  }

  /** A lower bound for the entry's expiry time; {@link Items#NEVER} at the end. */
  long millis() {
    return millis;
  }

  boolean hasEntry() {
    return copy.length() > 0;
  }

  ValueRef entry() {
    return entry;
  }

  /** Decodes the entry from its block. At the end of the block, moves to the next block. */
  void read(ByteBuffer buffer, int block) {
    SecondaryIndex secondaryIndex = table.secondaryIndex();
    int begin = secondaryIndex.blockOffset(block());
    int bytes = secondaryIndex.blockBytes(block());
    at = Math.max(at, begin + Items.HEADER_BYTES);
    if (SecondaryIndex.hasEntry(buffer, block + at - begin, block + bytes)) {
      copy.add(buffer, block + at - begin, Items.bytes(buffer, block + at - begin));
      entry.set(copy.buffer(), 0);
      millis = entry.expiresAtMillis();
    } else {
      moveTo(begin + bytes);
    }
  }

  /** Skips a stale entry. */
  void skip() {
    moveTo(at + copy.length());
    copy.clear();
  }

  private void moveTo(int next) {
    at = next;
    millis = at == table.secondaryIndex().end() ? Items.NEVER : millis;
  }

  /** Whether the entry describes the current item of its key. */
  boolean matches(@Nullable ValueRef present) {
    return present != null
        && present.expiresAtMillis() == millis
        && present.changed() == entry.changed();
  }

  /** An entry that is not read yet sorts first among those with its time. */
  static int compare(ExpiryIndexIterator one, ExpiryIndexIterator other) {
    int order = Long.compare(one.millis, other.millis);
    order = order != 0 ? order : Boolean.compare(one.hasEntry(), other.hasEntry());
    order = order != 0 || !one.hasEntry() ? order : one.entry.compareExpiry(other.entry);
    return order != 0 ? order : Long.compare(one.table.sequence(), other.table.sequence());
  }
}
