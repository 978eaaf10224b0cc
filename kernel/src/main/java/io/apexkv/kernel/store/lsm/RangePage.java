package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * All flushable items of a key range on one replica, including those that are due to expire.
 *
 * @param items in key order, from 0 to the capacity
 */
public record RangePage(ApplyPosition position, KeySpan span, ByteBuffer items) {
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
            position, span.until(KeySpan.keyOf(item)), items.slice(0, item.item()));
      }
    }
    return this;
  }
}
