package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.version.ApplyPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * All flushable items of a key range on one replica, including those that are due to expire.
 *
 * <p>If the replica has a gap there, the page is <em>partial</em>: it has the items and tombstones
 * that are known to be current.
 *
 * @param items in key order, from 0 to the capacity
 * @param completeAfter a partial page has every key that changed after this log index
 * @param gapEnd the key at which the gap of a partial page ends; empty if there is no such bound
 */
public record RangePage(
    ApplyPosition position, KeySpan span, ByteBuffer items, long completeAfter, ByteBuffer gapEnd) {
  private static final long COMPLETE = -1;

  public RangePage(ApplyPosition position, KeySpan span, ByteBuffer items) {
    this(position, span, items, COMPLETE, KeySpan.OPEN);
  }

  /** The page of a server that can supply no key of a range. */
  public static RangePage unavailable(long appliedIndex, KeySpan span) {
    return new RangePage(
        new ApplyPosition(appliedIndex, 0), span, KeySpan.OPEN, Long.MAX_VALUE, KeySpan.OPEN);
  }

  public boolean isPartial() {
    return completeAfter != COMPLETE;
  }

  /** Equal on all servers for equal items. */
  public long digest() {
    long digest = 0;
    for (ValueRef item : list()) {
      digest += Items.digest(items, item.item());
    }
    return digest;
  }

  public List<ValueRef> list() {
    List<ValueRef> list = new ArrayList<>();
    for (int at = 0; at < items.capacity(); at += Items.bytes(items, at)) {
      list.add(new ValueRef());
      list.getLast().set(items, at);
    }
    return list;
  }

  /** The start of this page, with at least one item if it has any. */
  public RangePage prefix(int maxBytes) {
    for (ValueRef item : list()) {
      if (item.item() > 0 && item.item() + item.itemBytes() > maxBytes) {
        return new RangePage(
            position,
            span.until(KeySpan.keyOf(item)),
            items.slice(0, item.item()),
            completeAfter,
            gapEnd);
      }
    }
    return this;
  }
}
