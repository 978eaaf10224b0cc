package io.apexkv.kernel.store;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The operations that a log entry does on single keys of an {@link Engine}: pin, get, put and
 * delete.
 *
 * <p><b>Two phases.</b> An engine may keep data on disk, but applying an entry and answering a read
 * are synchronous steps. So its owner first asks {@link #prefetch} for the key, waits for the
 * ticket if there is one, and then calls {@link #get}, {@link #put} or {@link #delete}, which never
 * wait. Tickets may complete in any order; results depend on the order of the calls alone.
 *
 * <p>No change fails for want of memory: see {@link Slabs}.
 *
 * <p>Keys and values are ranges of buffers, at most as long as the engine was made for; longer ones
 * break an invariant, since requests are validated before.
 */
public interface Keys {

  /** What {@link #prefetch} answers if there is nothing to wait for. */
  long READY = 0;

  /** A lookup that {@link #mayWait} costs about as much CPU time as an entry of this size. */
  int LOOKUP_WORK_BYTES = 2048;

  /** Hears of prefetches that were not ready at once. */
  interface ReadyListener {

    /** The key that {@code ticket} was given for can be used now. */
    void ready(long ticket);
  }

  /** Sets who hears of completed tickets; called once, before the first {@link #prefetch}. */
  void onReady(ReadyListener listener);

  /**
   * Brings what is stored under a key within reach.
   *
   * @return {@link #READY}, or a positive ticket that the listener will hear of, never during the
   *     call itself
   */
  long prefetch(ByteBuffer key, int keyOffset, int keyLength);

  /**
   * Unless the value is needed, a large item may be {@linkplain ValueRef#isTruncated truncated}.
   */
  default long prefetch(ByteBuffer key, int keyOffset, int keyLength, boolean needsValue) {
    return mayWait()
        ? pin(key, keyOffset, keyLength, needsValue)
        : prefetch(key, keyOffset, keyLength);
  }

  /** Whether a key must be pinned with its value to be replaced or deleted, as for a watch. */
  default boolean needsOldValues() {
    return false;
  }

  /** Whether any read may have to wait for the disk. */
  default boolean mayWait() {
    return diskTier() != null;
  }

  /** Whether a read of this key may have to wait. If not, {@link #get} needs no pin. */
  default boolean mayWait(long hash, ByteBuffer key, int keyOffset, int keyLength) {
    DiskTier tables = diskTier();
    return tables != null && tables.isCold(hash, key, keyOffset, keyLength);
  }

  /**
   * Like {@link #prefetch}, but may be repeated. A flush can evict a key that was ready at once, so
   * pin all keys again after a wait.
   */
  default long pin(ByteBuffer key, int keyOffset, int keyLength) {
    return pin(key, keyOffset, keyLength, true);
  }

  /**
   * Unless the value is needed, a large item may be {@linkplain ValueRef#isTruncated truncated}.
   */
  default long pin(ByteBuffer key, int keyOffset, int keyLength, boolean needsValue) {
    DiskTier tables = diskTier();
    return tables == null ? READY : tables.pin(key, keyOffset, keyLength, needsValue);
  }

  /** Pins a key without a lookup, because the caller knows its item; null if it is absent. */
  default void pinAs(ByteBuffer key, int keyOffset, int keyLength, @Nullable ValueRef item) {
    DiskTier tables = diskTier();
    if (tables != null) {
      tables.pinAs(key, keyOffset, keyLength, item);
    }
  }

  /** Releases all prefetched and pinned keys. */
  default void unpin() {
    DiskTier tables = diskTier();
    if (tables != null) {
      tables.unpin();
    }
  }

  /** The hash of a key, which the operations on it want. */
  long hash(ByteBuffer key, int keyOffset, int keyLength);

  /** The hash of an item's key. */
  default long hash(ValueRef item) {
    return hash(item.buffer(), item.keyOffset(), item.keyLength());
  }

  /**
   * Reads the memory that operations on some keys will need soon. It changes nothing but the time
   * that they take: side by side the reads wait for memory once, and the operations themselves
   * would wait one after the other.
   *
   * @param hashes of the keys, from 0 to {@code count}. They are overwritten
   */
  void touch(long[] hashes, int count);

  /**
   * Points {@code value} at the value of a key, and gives it the key's history.
   *
   * @return whether the key is present; if not, {@code value} is left as it was
   */
  boolean get(long hash, ByteBuffer key, int keyOffset, int keyLength, ValueRef value);

  /**
   * Sets the value of a key, and removes its expiry time.
   *
   * @param index of the log entry that does it: the key's new version
   */
  void put(
      long hash,
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      ByteBuffer value,
      int valueOffset,
      int valueLength,
      long index);

  /** Removes a key; returns whether it was present. */
  boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength);

  /** Adds an item, or replaces the one with its key. */
  void store(long hash, ByteBuffer buffer, int item);

  /**
   * The earliest expiry time of any key, or {@link Items#NEVER}. An engine knows no clock: it keeps
   * and gives a key until its owner deletes it. With tables, the time may be too early for a while.
   */
  long firstExpiryMillis();

  /** Replaces a key's item by one of the same length and flags. It moves no item. */
  void overwrite(long hash, ByteBuffer buffer, int item);

  /** Gives a key that has an expiry time another one. It moves no item. */
  void replaceExpiry(long hash, ByteBuffer key, int keyOffset, int keyLength, long expiresAtMillis);

  /** How many keys are present. */
  long size();

  /** The {@link #size} without the keys that a decorator hides from clients. */
  default long visibleSize() {
    return size();
  }

  /** The counter of visible keys without MVCC items; null unless a decorator reports the writes. */
  default @Nullable KeyCounter keyCounter(Knobs knobs) {
    return null;
  }

  /** The length of all keys, values and expiry times together, in bytes. */
  long bytes();

  /** Internal to the store: the result of a {@link Recount}. A memtable counts for itself. */
  default void setTotals(long keys, long itemBytes, long digest) {}

  /** Internal to the store: the keys in memory, with their tombstones. */
  MemoryEngine memtable();

  /** Internal to the store: the tables under the memtable; null while all keys are in memory. */
  default @Nullable DiskTier diskTier() {
    return null;
  }
}
