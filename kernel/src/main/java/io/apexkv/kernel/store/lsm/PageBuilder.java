package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/** Collects the first items of a key range, and narrows the range when the page is full. */
final class PageBuilder {
  /** Selects among the newest items of the keys. */
  interface Filter {
    /** The age is the position of the item's run, or -1 for the memtable. */
    boolean accepts(ValueRef item, int age);
  }

  private final Knobs knobs;
  private final GrowingBuffer items = new GrowingBuffer();
  private final int maxKeys;
  private final int maxBytes;
  private final long dueMillis;
  private final boolean withValues;
  private @Nullable Filter filter;
  private KeySpan span;
  private int keys;
  private int keyBytes;
  private int deadKeys;
  private int deadBytes;
  private int lastAt;

  /**
   * @param dueMillis a key that expires by then counts as deleted, so it hides its older values
   * @param withValues if false, values are truncated, and do not count towards {@code maxBytes}
   */
  PageBuilder(
      KeySpan span, int maxKeys, int maxBytes, long dueMillis, boolean withValues, Knobs knobs) {
    this.knobs = knobs;
    this.withValues = withValues;
    this.dueMillis = dueMillis;
    this.span = span;
    this.maxKeys = maxKeys;
    this.maxBytes = maxBytes;
  }

  /** An empty builder with the same limits, for the narrowed range. */
  PageBuilder newBuilder() {
    return new PageBuilder(span, maxKeys, maxBytes, dueMillis, withValues, knobs).with(filter);
  }

  /** With a filter, the page takes the items that it accepts, even tombstones and due keys. */
  PageBuilder with(@Nullable Filter newFilter) {
    filter = newFilter;
    return this;
  }

  boolean takes(ValueRef item, int age) {
    return filter == null ? isLive(item) : filter.accepts(item, age);
  }

  /** The range for which the builder has all items. */
  KeySpan span() {
    return span;
  }

  private boolean isLive(ValueRef item) {
    return !item.isTombstone() && item.expiresAtMillis() > dueMillis;
  }

  /** Whether the page takes no more live keys. */
  boolean isFull() {
    return keys >= maxKeys || keyBytes >= maxBytes || !knobs.allows(Knob.RANGE_PAGE_KEYS, keys);
  }

  /**
   * Adds the memtable's next item, even a tombstone or a due key; false if the page is complete.
   */
  boolean offer(ValueRef item) {
    if (span.endsBefore(item)) {
      return false;
    }
    if (isLive(item) ? isFull() : !takesDeadKeys()) {
      ValueRef last = new ValueRef();
      last.set(items.buffer(), lastAt);
      endAt(KeySpan.keyOf(span.isBackwards() ? last : item));
      return false;
    }
    lastAt = items.length();
    if (isLive(item)) {
      add(item);
    } else {
      items.addWithoutValue(item);
      deadKeys++;
      deadBytes += items.length() - lastAt;
    }
    return true;
  }

  /** The runs may fill the page before any of these copies is used, so a small page takes fewer. */
  private boolean takesDeadKeys() {
    return knobs.allows(Knob.RANGE_TOMBSTONE_BYTES, deadBytes)
        && knobs.allows(Knob.RANGE_PASS_SKIPS, deadKeys - 4L * maxKeys);
  }

  /** Adds a live item, unless it {@link #lacksValue}. */
  void add(ValueRef item) {
    keys++;
    if (withValues) {
      items.add(item);
      keyBytes += item.itemBytes();
    } else {
      items.addTruncated(item);
      keyBytes += item.itemBytes() - item.length();
    }
  }

  boolean lacksValue(ValueRef item) {
    return withValues && item.isTruncated();
  }

  /** Adds an item whose bytes {@link #fill} supplies later; returns its offset. */
  int reserve(int bytes) {
    keys++;
    keyBytes += bytes;
    return items.extend(bytes);
  }

  void fill(int offset, ByteBuffer source, int item) {
    Bytes.copy(source, item, items.buffer(), offset, Items.bytes(source, item));
  }

  void endAt(ByteBuffer bound) {
    span = span.until(bound);
  }

  CopiedPage page(ByteBuffer rest) {
    return new CopiedPage(items.buffer(), rest);
  }
}
