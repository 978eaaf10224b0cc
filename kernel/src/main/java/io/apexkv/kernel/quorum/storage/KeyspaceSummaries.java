package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * The summary ({@link Shelf}) of each quorum keyspace, and the SSTable rules of the local group.
 * Only copies are flushed. Each SSTable lists them in user key order, for {@code SortedKeyCache}.
 */
final class KeyspaceSummaries implements KeySchema {

  /** By keyspace. */
  private final LongMap<Shelf> shelves = new LongMap<>();

  @Nullable
  Shelf find(int keyspace) {
    return shelves.get(keyspace);
  }

  /** Returns a keyspace's summary, creating it if needed. */
  Shelf of(int keyspace) {
    Shelf shelf = shelves.get(keyspace);
    if (shelf == null) {
      shelf = new Shelf();
      shelves.put(keyspace, shelf);
    }
    return shelf;
  }

  void removeIfEmpty(int keyspace) {
    if (of(keyspace).isEmpty()) {
      shelves.remove(keyspace);
    }
  }

  void clear() {
    shelves.clear();
  }

  long[] keyspaces() {
    return shelves.keysAscending();
  }

  @Override
  public boolean staysInMemory(ByteBuffer key, int keyOffset, int keyLength) {
    return StoredKey.area(key, keyOffset) != StoredKey.COPY;
  }

  @Override
  public boolean isIndexed(ValueRef item) {
    return !item.isTombstone();
  }

  @Override
  public int compareIndexed(ValueRef one, ValueRef other) {
    int order =
        StoredKey.keyspace(one.buffer(), one.keyOffset())
            - StoredKey.keyspace(other.buffer(), other.keyOffset());
    return order != 0
        ? order
        : Bytes.compare(
            one.buffer(),
            one.keyOffset() + StoredKey.PREFIX_BYTES,
            one.keyLength() - StoredKey.PREFIX_BYTES,
            other.buffer(),
            other.keyOffset() + StoredKey.PREFIX_BYTES,
            other.keyLength() - StoredKey.PREFIX_BYTES);
  }

  @Override
  public boolean hasLosses() {
    for (int i = shelves.first(); i >= 0; i = shelves.next(i)) {
      if (shelves.valueAt(i).hasLosses()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public int ownRows() {
    int rows = 0;
    for (int i = shelves.first(); i >= 0; i = shelves.next(i)) {
      rows += shelves.valueAt(i).rows();
    }
    return rows;
  }

  @Override
  public int ownRowsBytes() {
    int bytes = 0;
    for (int i = shelves.first(); i >= 0; i = shelves.next(i)) {
      bytes += shelves.valueAt(i).rowsBytes();
    }
    return bytes;
  }

  @Override
  public void putOwnRows(ByteBuffer rows) {
    for (long keyspace : keyspaces()) {
      of((int) keyspace).putRows(rows, (int) keyspace);
    }
  }

  @Override
  public void loadOwnRow(ByteBuffer buffer, int row) {
    of((int) Items.created(buffer, row)).loadRow(buffer, row);
  }
}
