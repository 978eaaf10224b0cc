package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LazyTicket;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * Copies of the cold items that a group's next entry needs. So the entry can be applied in one
 * step, whatever the cache has lost while it waited for its other keys.
 */
final class Pins implements Engine.ReadCallback {

  private static final int ABSENT = -1;

  private final GroupTables tables;
  private final Readers readers;
  private final Tickets tickets;
  private final Runnable blocked;

  /** For each key: its length u32, the key, and where its item is u32. */
  private final GrowingBuffer keys = new GrowingBuffer();

  private final GrowingBuffer items = new GrowingBuffer();

  /** The key that is being looked for. */
  private final GrowingBuffer wanted = new GrowingBuffer();

  /** Counts the lookups, so that the answer to a forgotten one is known as such. */
  private int asked;

  private boolean isLooking;
  private final LazyTicket ticket;

  /** What it has copied, and what its lookup may add. */
  private long bytes;

  /**
   * @param blocked hears that an entry can't have its key, because a table is damaged
   */
  Pins(GroupTables tables, Readers readers, Tickets tickets, Runnable blocked) {
    this.tables = tables;
    this.readers = readers;
    this.tickets = tickets;
    ticket = tickets.lazy();
    this.blocked = blocked;
  }

  /** As {@link DiskTier#pin}, for a key that the memtable lacks. */
  long pin(ByteBuffer key, int keyOffset, int keyLength) {
    if (placeOf(key, keyOffset, keyLength) >= 0) {
      return Engine.READY;
    }
    long mostBytes = (long) items.length() + Items.longestBytes(tables.runs().mostValueBytes());
    if (!isLooking && !readers.mayPin(this, mostBytes - bytes)) {
      return tickets.after(readers::await);
    }
    if (!isLooking) {
      isLooking = true;
      hold(mostBytes);
      wanted.set(key, keyOffset, keyLength);
      readers
          .lookup(key, keyOffset, keyLength)
          .begin(tables.runs(), Lookup.Effort.DISK, this, ++asked);
    }
    return isLooking ? ticket.take() : Engine.READY;
  }

  @Override
  public void found(int cookie, @Nullable ValueRef item) {
    if (cookie != asked) {
      return;
    }
    pinAs(wanted.buffer(), 0, wanted.length(), item);
    endLookup();
  }

  /** See {@link DiskTier#pinAs}. */
  void pinAs(ByteBuffer key, int keyOffset, int keyLength, @Nullable ValueRef item) {
    if (placeOf(key, keyOffset, keyLength) < 0) {
      keys.addInt(keyLength);
      keys.add(key, keyOffset, keyLength);
      keys.addInt(item == null ? ABSENT : items.length());
      if (item != null) {
        items.add(item);
      }
    }
  }

  /** The entry waits until the state is replaced. */
  @Override
  public void failed(int cookie) {
    if (cookie == asked) {
      blocked.run();
    }
  }

  private void hold(long newBytes) {
    readers.pinned(newBytes - bytes);
    bytes = newBytes;
  }

  private void endLookup() {
    isLooking = false;
    hold(items.length());
    ticket.complete();
  }

  /** As {@link Engine#get}, for a key that is pinned. */
  boolean get(ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    int place = placeOf(key, keyOffset, keyLength);
    Check.that(place >= 0, "a cold key is pinned before it is used");
    int item = keys.buffer().getInt(place);
    if (item != ABSENT) {
      value.set(items.buffer(), item);
    }
    return item != ABSENT;
  }

  private int placeOf(ByteBuffer key, int keyOffset, int keyLength) {
    ByteBuffer known = keys.buffer();
    for (int at = 0; at < keys.length(); at += 2 * Integer.BYTES + known.getInt(at)) {
      if (known.getInt(at) == keyLength
          && Bytes.equal(known, at + Integer.BYTES, key, keyOffset, keyLength)) {
        return at + Integer.BYTES + keyLength;
      }
    }
    return -1;
  }

  void clear() {
    asked++;
    keys.clear();
    items.clear();
    endLookup();
    readers.endHeavy(this);
  }
}
