package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LazyTicket;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import io.apexkv.kernel.wire.LockQueue;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Copies of the on-disk items that a group's next log entry needs. So the entry is applied in one
 * step, whatever the block cache evicts while it waits for its other keys.
 */
final class PinnedItems implements Engine.ReadCallback {

  private static final int ABSENT = -1;

  private final VersionSet versions;
  private final ReadScheduler scheduler;
  private final Tickets tickets;
  private final Consumer<Runnable> awaitRepair;

  /** For each key: its length u32, the key, and where its item is u32. */
  private final GrowingBuffer keys = new GrowingBuffer();

  private final GrowingBuffer items = new GrowingBuffer();
  private final ValueRef pinned = new ValueRef();

  /** The key of the lookup in flight. */
  private final GrowingBuffer wanted = new GrowingBuffer();

  /** Identifies that lookup, so that the result of a cancelled lookup is ignored. */
  private int lookupId;

  private boolean isLookupInFlight;
  private boolean lookupNeedsValue;
  private final LazyTicket ticket;

  /** The size of the copies, plus a reservation for the lookup in flight. */
  private long bytes;

  /**
   * @param awaitRepair see {@link LsmDiskTier#awaitRepair}
   */
  PinnedItems(
      VersionSet versions,
      ReadScheduler scheduler,
      Tickets tickets,
      Consumer<Runnable> awaitRepair) {
    this.versions = versions;
    this.scheduler = scheduler;
    this.tickets = tickets;
    ticket = tickets.lazy();
    this.awaitRepair = awaitRepair;
  }

  /** As {@link Engine#pin}, for a key that the memtable lacks. */
  long pin(ByteBuffer key, int keyOffset, int keyLength, boolean needsValue) {
    int known = offsetOf(key, keyOffset, keyLength);
    if (known >= 0 && !(needsValue && isTruncated(known))) {
      return Engine.READY;
    }
    long maxBytes = (long) items.length() + Items.longestBytes(versions.current().maxValueBytes());
    if (!isLookupInFlight && !scheduler.mayPin(this, maxBytes - bytes)) {
      return tickets.after(scheduler::await);
    }
    if (!isLookupInFlight) {
      isLookupInFlight = true;
      lookupNeedsValue = needsValue;
      hold(maxBytes);
      wanted.set(key, keyOffset, keyLength);
      scheduler
          .lookup(key, keyOffset, keyLength)
          .withValue(needsValue)
          .begin(versions.current(), PointLookup.Mode.REQUIRED, this, ++lookupId);
    }
    return isLookupInFlight ? ticket.take() : Engine.READY;
  }

  @Override
  public void found(int cookie, @Nullable ValueRef item) {
    if (cookie != lookupId) {
      return;
    }
    boolean omitsValue = !lookupNeedsValue && item != null && isLong(item);
    pinAs(wanted.buffer(), 0, wanted.length(), item, omitsValue);
    endLookup();
  }

  /** A lock is always whole. */
  private boolean isLong(ValueRef item) {
    return !LockQueue.hasForm(item.buffer(), item.offset(), item.length())
        && !scheduler.reads().knobs().allows(Knob.PINNED_VALUE_BYTES, item.length());
  }

  /** See {@link Engine#pinAs}. */
  void pinAs(ByteBuffer key, int keyOffset, int keyLength, @Nullable ValueRef item) {
    pinAs(key, keyOffset, keyLength, item, false);
  }

  private void pinAs(
      ByteBuffer key, int keyOffset, int keyLength, @Nullable ValueRef item, boolean omitsValue) {
    int known = offsetOf(key, keyOffset, keyLength);
    if (known < 0) {
      keys.addInt(keyLength);
      keys.add(key, keyOffset, keyLength);
      known = keys.extend(Integer.BYTES);
    } else if (!isTruncated(known)) {
      return;
    }
    keys.buffer().putInt(known, item == null ? ABSENT : items.length());
    if (item != null && omitsValue) {
      items.addTruncated(item);
    } else if (item != null) {
      items.add(item);
    }
  }

  private boolean isTruncated(int position) {
    int item = keys.buffer().getInt(position);
    pinned.set(items.buffer(), item);
    return item != ABSENT && pinned.isTruncated();
  }

  /** The entry pins the key again after the repair. Other groups must not wait for that. */
  @Override
  public void failed(int cookie) {
    if (cookie == lookupId) {
      hold(0);
      scheduler.releaseUnlimited(this);
      awaitRepair.accept(
          () -> {
            if (cookie == lookupId) {
              endLookup();
            }
          });
    }
  }

  private void hold(long newBytes) {
    scheduler.pinned(newBytes - bytes);
    bytes = newBytes;
  }

  private void endLookup() {
    isLookupInFlight = false;
    hold(items.length());
    ticket.complete();
  }

  /** As {@link Engine#get}, for a key that is pinned. */
  boolean get(ByteBuffer key, int keyOffset, int keyLength, ValueRef value) {
    int position = offsetOf(key, keyOffset, keyLength);
    Check.that(position >= 0, "a cold key is pinned before it is used");
    int item = keys.buffer().getInt(position);
    if (item != ABSENT) {
      value.set(items.buffer(), item);
    }
    return item != ABSENT;
  }

  private int offsetOf(ByteBuffer key, int keyOffset, int keyLength) {
    ByteBuffer known = keys.buffer();
    for (int at = 0; at < keys.length(); at += 2 * Integer.BYTES + known.getInt(at)) {
      if (known.getInt(at) == keyLength
          && Bytes.equal(known, at + Integer.BYTES, key, keyOffset, keyLength)) {
        return at + Integer.BYTES + keyLength;
      }
    }
    return -1;
  }

  long bytes() {
    return bytes;
  }

  void clear() {
    lookupId++;
    keys.clear();
    items.clear();
    endLookup();
    scheduler.releaseUnlimited(this);
  }
}
