package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/**
 * The first items of a {@link KeySpan}, one behind the other in the order of its walk.
 *
 * @param items from 0 to the position
 * @param rest the bound from which the span goes on; empty if it has no more keys
 */
public record ColdPage(ByteBuffer items, ByteBuffer rest) {
  /** Points at the first item; false if there is none. */
  public boolean first(ValueRef item) {
    item.set(items, 0);
    return items.position() > 0;
  }

  /** Moves on to the next one; false if there is none. */
  public boolean step(ValueRef item) {
    item.set(items, item.item() + item.itemBytes());
    return item.item() < items.position();
  }
}
