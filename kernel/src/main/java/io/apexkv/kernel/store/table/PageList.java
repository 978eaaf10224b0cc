package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.ItemPage;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/** Collects the first items of a span, and shortens the span when it has enough. */
final class PageList {

  private final Knobs knobs;
  private final GrowingBuffer items = new GrowingBuffer();
  private final int mostKeys;
  private final int mostBytes;
  private final long dueMillis;
  private final boolean withValues;
  private final Tombstone tombstone = new Tombstone();
  private KeySpan span;
  private int keys;
  private int keyBytes;
  private int tombstoneBytes;
  private int lastAt;

  /**
   * @param dueMillis a key that expires by then counts as deleted, so it hides its older values
   */
  PageList(
      KeySpan span, int mostKeys, int mostBytes, long dueMillis, boolean withValues, Knobs knobs) {
    this.knobs = knobs;
    this.withValues = withValues;
    this.dueMillis = dueMillis;
    this.span = span;
    this.mostKeys = mostKeys;
    this.mostBytes = mostBytes;
  }

  /** An empty one as of the same time. */
  PageList another(KeySpan newSpan, int newMostKeys, int newMostBytes) {
    return new PageList(newSpan, newMostKeys, newMostBytes, dueMillis, withValues, knobs);
  }

  /** The part of the span of which it has all items. */
  KeySpan span() {
    return span;
  }

  boolean isEmpty() {
    return items.length() == 0;
  }

  /** Takes the next item of a walk, which may be a tombstone; false if it wants no more. */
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
        : keys >= mostKeys || keyBytes >= mostBytes || !knobs.allows(Knob.RANGE_PAGE_KEYS, keys)) {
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

  /** Takes what two lists leave of each key. The older one has no tombstones, nor has this one. */
  PageList merge(PageList older, PageList newer) {
    ItemPage olds = older.page(KeySpan.OPEN);
    ItemPage news = newer.page(KeySpan.OPEN);
    ValueRef old = new ValueRef();
    ValueRef next = new ValueRef();
    boolean hasOld = olds.first(old);
    boolean hasNext = news.first(next);
    for (boolean wantsMore = true; wantsMore && (hasOld || hasNext); ) {
      int order = !hasOld ? 1 : !hasNext ? -1 : inWalk(old, next);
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

  /** Takes the items of a later part of the span; false if it has no room for all. */
  boolean takeAll(PageList later) {
    ItemPage page = later.page(KeySpan.OPEN);
    ValueRef item = new ValueRef();
    boolean hasItem = page.first(item);
    while (hasItem && offer(item)) {
      hasItem = page.step(item);
    }
    return !hasItem;
  }

  private int inWalk(ValueRef one, ValueRef other) {
    int order = one.compareKey(other.buffer(), other.keyOffset(), other.keyLength());
    return span.isBackwards() ? -order : order;
  }

  CopiedPage page(ByteBuffer rest) {
    return new CopiedPage(items.buffer(), rest);
  }
}
