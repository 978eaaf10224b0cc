package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ItemPage;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Counts the stored items of a key range while writes continue. A page shows the state at the time
 * of its request, and later changes to its keys are added to it.
 */
public final class CopyCount {

  private static final int PAGE_BYTES = 256 << 10;

  /** The copies of one keyspace. */
  static final class Counts {
    /** Keys and tombstones. */
    final long[] byPartition = new long[Keyspace.PARTITIONS];

    long tombstones;
  }

  /** An item that is added, with a sign of 1, or removed, with a sign of -1. */
  record Change(int sign, ByteBuffer key, int valueLength, long time, int origin) {
    static Change of(int sign, ValueRef item) {
      return new Change(
          sign, KeySpan.keyOf(item), item.fullLength(), item.changed(), RegisterOp.origin(item));
    }
  }

  private final Engine engine;
  private final KeySpan span;
  private final long listedTime;

  /** The keys that have, or had during the count, a value up to {@link #listedTime}. */
  public final List<ByteBuffer> listedKeys = new ArrayList<>();

  private final TreeMap<Integer, Counts> byKeyspace = new TreeMap<>();

  /** The changes to unscanned keys since the page in flight was requested. */
  private final List<Change> concurrent = new ArrayList<>();

  /** The unscanned keys; null if there are none. */
  private @Nullable KeySpan rest;

  private boolean isReading;
  private long items;
  private long itemBytes;
  private long digest;

  CopyCount(Engine engine, KeySpan span, long listedTime) {
    this.listedTime = listedTime;
    this.engine = engine;
    this.span = span;
    rest = span;
  }

  boolean isOf(KeySpan otherSpan, long otherListedTime) {
    return span.equals(otherSpan) && listedTime == otherListedTime;
  }

  /** Scans the next page, unless one is in flight. Returns whether the count is complete. */
  public boolean step(int pageKeys) {
    if (rest != null && !isReading) {
      isReading = true;
      engine.scan(rest, pageKeys, PAGE_BYTES, Long.MIN_VALUE, false, this::scanned);
    }
    return rest == null;
  }

  private void scanned(@Nullable ItemPage page) {
    isReading = false;
    if (page != null) {
      ValueRef item = new ValueRef();
      for (boolean hasItem = page.first(item); hasItem; hasItem = page.step(item)) {
        add(Change.of(1, item));
      }
      rest = page.rest().capacity() == 0 ? null : span.from(page.rest());
      concurrent.forEach(this::changed);
    }
    concurrent.clear();
  }

  /** Must be called for every change to the engine. */
  void changed(Change change) {
    if (!span.contains(change.key, 0, change.key.capacity())) {
      return;
    }
    if (rest == null || KeySpan.compare(change.key, rest.lower()) < 0) {
      add(change);
    } else if (isReading) {
      concurrent.add(change);
    }
  }

  private void add(Change change) {
    ByteBuffer key = change.key;
    long sign = change.sign;
    items += sign;
    itemBytes += sign * Items.bytes(key.capacity(), change.valueLength);
    if (StoredKey.area(key, 0) == StoredKey.COPY) {
      if (change.time <= listedTime && !Stamp.isTombstone(change.origin)) {
        listedKeys.add(key);
      }
      Counts counts = of(StoredKey.keyspace(key, 0));
      counts.byPartition[StoredKey.partition(key, 0)] += sign;
      counts.tombstones += Stamp.isTombstone(change.origin) ? sign : 0;
      digest += sign * Shelf.digestOf(key, 0, key.capacity(), change.time, change.origin);
    }
  }

  Counts of(int keyspace) {
    return byKeyspace.computeIfAbsent(keyspace, _ -> new Counts());
  }

  long items() {
    return items;
  }

  long itemBytes() {
    return itemBytes;
  }

  /** The sum of the digests of all copies. */
  public long digest() {
    return digest;
  }
}
