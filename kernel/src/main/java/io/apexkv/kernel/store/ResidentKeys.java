package io.apexkv.kernel.store;

import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Iterates over the visible keys that need no disk read. That is a complete iteration only for keys
 * that the {@link KeySchema} never flushes. All others may appear as tombstones, so use a {@link
 * Cursor} for them.
 *
 * <p>Each method points {@code item} at its result, and returns false if there is none.
 */
public final class ResidentKeys {

  private ResidentKeys() {}

  /** Finds the lowest key that is at least this one. */
  public static boolean seek(Engine engine, ByteBuffer key, int length, ValueRef item) {
    MemoryEngine memtable = engine.memtable();
    return memtable.firstFrom(key, 0, length, item) && skipInvisible(memtable, false, item);
  }

  /** Finds the highest key below this one. An empty key is no bound. */
  static boolean seekBefore(Engine engine, ByteBuffer key, int length, ValueRef item) {
    MemoryEngine memtable = engine.memtable();
    return memtable.lastBefore(key, 0, length, item) && skipInvisible(memtable, true, item);
  }

  /** Finds the neighbour of the last result. The engine must not have changed since. */
  public static boolean step(Engine engine, boolean backwards, ValueRef item) {
    MemoryEngine memtable = engine.memtable();
    return memtable.step(backwards, item) && skipInvisible(memtable, backwards, item);
  }

  /** Visits all items in memory, also hidden ones. The visitor must not change the engine. */
  public static void forEachItem(Engine engine, Consumer<ValueRef> visitor) {
    MemoryEngine memtable = engine.memtable();
    ValueRef item = new ValueRef();
    boolean hasItem = memtable.firstFrom(KeySpan.OPEN, 0, 0, item);
    for (; hasItem; hasItem = memtable.step(false, item)) {
      visitor.accept(item);
    }
  }

  /** Visits the hidden records of two-phase commit. The visitor must not change the engine. */
  public static void forEachTxnRecord(Engine engine, Consumer<ValueRef> visitor) {
    MemoryEngine memtable = engine.memtable();
    ValueRef item = new ValueRef();
    boolean hasItem = memtable.firstFrom(HiddenKeys.txnRecord(0, 0), 0, HiddenKeys.BYTES, item);
    ByteBuffer last = HiddenKeys.txnRecord(0xFF, -1);
    for (;
        hasItem && item.compareKey(last, 0, HiddenKeys.BYTES) <= 0;
        hasItem = memtable.step(false, item)) {
      if (HiddenKeys.isTxnRecord(item.buffer(), item.keyOffset(), item.keyLength())) {
        visitor.accept(item);
      }
    }
  }

  /** Finds the first key of a lease. */
  public static boolean firstOfLease(Engine engine, long lease, ValueRef item) {
    return engine.memtable().firstOfLease(lease, item);
  }

  /** Finds the next key of the item's lease. */
  public static boolean nextOfLease(Engine engine, ValueRef item) {
    return engine.memtable().nextOfLease(item);
  }

  /** Counts the keys of a lease, in linear time. */
  public static int countOfLease(Engine engine, long lease) {
    return engine.memtable().keysOfLease(lease);
  }

  private static boolean skipInvisible(MemoryEngine memtable, boolean backwards, ValueRef item) {
    if (!item.isHidden()) {
      return true;
    }
    return backwards
        ? memtable.lastBefore(HiddenKeys.prefix(), 0, HiddenKeys.PREFIX_BYTES, item)
        : memtable.firstFrom(HiddenKeys.prefixEnd(), 0, HiddenKeys.PREFIX_BYTES, item);
  }
}
