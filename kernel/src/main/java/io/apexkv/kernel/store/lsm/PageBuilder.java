package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.ItemPage;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/** Collects the first items of a key range, and narrows the range when the page is full. */
final class PageBuilder {

  private final Knobs knobs;
  private final GrowingBuffer items = new GrowingBuffer();
  private final int maxKeys;
  private final int maxBytes;
  private final long dueMillis;
  private final boolean withValues;
  private final TombstoneEncoder tombstone = new TombstoneEncoder();
  private KeySpan span;
  private int keys;
  private int keyBytes;
  private int tombstoneBytes;
  private int lastAt;

  /**
   * @param dueMillis a key that expires by then counts as deleted, so it hides its older values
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

  /** An empty builder with the same expiry time. */
  PageBuilder newBuilder(KeySpan newSpan, int newMostKeys, int newMostBytes) {
    return new PageBuilder(newSpan, newMostKeys, newMostBytes, dueMillis, withValues, knobs);
  }

  /** The range for which the builder has all items. */
  KeySpan span() {
    return span;
  }

  boolean isEmpty() {
    return items.length() == 0;
  }

  /** Adds the next item, which may be a tombstone; false if the page is complete. */
  boolean offer(ValueRef next) {
    ValueRef item = next.expiresAtMillis() > dueMillis ? next : tombstone.of(next);
    if (span.beginsAfter(item)) {
      return true;
    }
    if (span.endsBefore(item)) {
      return false;
    }
    if (item.isTombstone()
        ? !knobs.allows(Knob.RANGE_TOMBSTONE_BYTES, tombstoneBytes)
        : keys >= maxKeys || keyBytes >= maxBytes || !knobs.allows(Knob.RANGE_PAGE_KEYS, keys)) {
      ValueRef last = new ValueRef();
      last.set(items.buffer(), lastAt);
      span = span.until(KeySpan.keyOf(span.isBackwards() ? last : item));
      return false;
    }
    lastAt = items.length();
    if (withValues || item.isTombstone()) {
      items.add(item);
    } else {
      items.addWithoutValue(item);
    }
    if (item.isTombstone()) {
      tombstoneBytes += item.itemBytes();
    } else {
      keys++;
      keyBytes += items.length() - lastAt;
    }
    return true;
  }

  /**
   * Adds the newest item of each key from two pages, and drops tombstones. The older page has none.
   */
  PageBuilder merge(PageBuilder older, PageBuilder newer) {
    ItemPage olds = older.page(KeySpan.OPEN);
    ItemPage news = newer.page(KeySpan.OPEN);
    ValueRef old = new ValueRef();
    ValueRef next = new ValueRef();
    boolean hasOld = olds.first(old);
    boolean hasNext = news.first(next);
    for (boolean wantsMore = true; wantsMore && (hasOld || hasNext); ) {
      int order = !hasOld ? 1 : !hasNext ? -1 : compareInScanOrder(old, next);
      if (order < 0) {
        wantsMore = offer(old);
      } else {
        wantsMore = next.isTombstone() || offer(next);
        hasNext = news.step(next);
      }
      hasOld = order > 0 ? hasOld : olds.step(old);
    }
    return this;
  }

  /** Appends a later part of the range; false if not all items fit. */
  boolean takeAll(PageBuilder later) {
    ItemPage page = later.page(KeySpan.OPEN);
    ValueRef item = new ValueRef();
    boolean hasItem = page.first(item);
    while (hasItem && offer(item)) {
      hasItem = page.step(item);
    }
    return !hasItem;
  }

  private int compareInScanOrder(ValueRef one, ValueRef other) {
    int order = one.compareKey(other.buffer(), other.keyOffset(), other.keyLength());
    return span.isBackwards() ? -order : order;
  }

  CopiedPage page(ByteBuffer rest) {
    return new CopiedPage(items.buffer(), rest);
  }
}
