package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.store.BucketDigests;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Presents the Merkle leaves to the store as buckets, and adds the leaves that differ to their
 * {@link DamagedLeaves}. A bucket is the prefix of a {@link StoredKey}, as a number.
 */
public final class LeafDigests implements BucketDigests {

  private final Registers registers;

  public LeafDigests(Registers registers) {
    this.registers = registers;
  }

  @Override
  public long bucketOf(ByteBuffer key) {
    int length = Math.min(key.capacity(), StoredKey.PREFIX_BYTES);
    return ByteBuffer.allocate(Long.BYTES)
        .put(Long.BYTES - StoredKey.PREFIX_BYTES, key, 0, length)
        .getLong(0);
  }

  @Override
  public long digestOf(ValueRef item) {
    return Shelf.digestOf(
        item.buffer(), item.keyOffset(), item.keyLength(), item.changed(), RegisterOp.origin(item));
  }

  @Override
  public boolean verify(long bucket, long digest) {
    Shelf shelf = registers.shelf((int) (bucket >>> Integer.SIZE));
    int leaf = (int) bucket;
    if (shelf == null || Integer.compareUnsigned(leaf, StoredKey.LEAVES) >= 0) {
      return digest == 0;
    }
    if (shelf.leafDigest(leaf) == digest) {
      return true;
    }
    shelf.damaged.add(leaf, shelf.newestTime());
    registers.endCount();
    return false;
  }

  @Override
  public void verifyEmpty(long from, long to) {
    for (long keyspace : registers.keyspaces()) {
      long first = keyspace << Integer.SIZE;
      long end = Math.min(to, first + StoredKey.LEAVES);
      for (long bucket = Math.max(from, first); bucket < end; bucket++) {
        verify(bucket, 0);
      }
    }
  }

  @Override
  public void losing(ByteBuffer key, long version) {
    Shelf shelf = registers.shelf(StoredKey.keyspace(key, 0));
    if (shelf != null && shelf.damaged.contains(StoredKey.leaf(key, 0))) {
      shelf.recordLostWrite(key, version);
    }
  }

  @Override
  public void losingUnknown(long from, long to) {
    for (long keyspace : registers.keyspaces()) {
      DamagedLeaves damaged = Objects.requireNonNull(registers.shelf((int) keyspace)).damaged;
      for (int leaf : damaged.leaves()) {
        long bucket = (keyspace << Integer.SIZE) + leaf;
        if (from <= bucket && bucket < to) {
          damaged.losesUnknownKeys(leaf);
        }
      }
    }
  }
}
