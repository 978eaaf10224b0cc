package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/**
 * A page of items that were copied from the memtable and the tables.
 *
 * @param items from 0 to the position
 */
public record CopiedPage(ByteBuffer items, ByteBuffer rest) implements ItemPage {

  @Override
  public boolean first(ValueRef item) {
    item.set(items, 0);
    return items.position() > 0;
  }

  @Override
  public boolean step(ValueRef item) {
    item.set(items, item.item() + item.itemBytes());
    return item.item() < items.position();
  }
}
