package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Cursor;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LazyTicket;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SecondaryIndex;
import java.util.Iterator;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A cursor over leased keys and locks, in expiry order. All keys of a lease expire together, so
 * they are adjacent in the tables' expiry indexes.
 *
 * <p>It collects index entries in batches, each from the memtable and the runs of one moment. So it
 * misses no key that is flushed meanwhile.
 */
final class LeaseCursor implements Cursor, Engine.IndexVisitor {

  /** See {@link DiskTier#renewables}. */
  record Filter(long lease, long fromMillis, long toMillis, BooleanSupplier needsValues) {}

  private final Knobs knobs;
  private final LsmEngine engine;
  private final LsmDiskTier diskTier;
  private final ReadScheduler scheduler;
  private final LazyTicket ticket;
  private final Filter filter;
  private final ValueRef item = new ValueRef();
  private final TreeSet<ValueRef> entries = new TreeSet<>(ValueRef::compareExpiry);

  /** The last index entry that was taken. */
  private @Nullable ValueRef last;

  /** Whether more index entries may follow these. */
  private boolean hasMoreBatches = true;

  private boolean isReading;

  private int keysAhead;
  private long awaited;

  LeaseCursor(
      LsmEngine engine,
      LsmDiskTier diskTier,
      ReadScheduler scheduler,
      Tickets tickets,
      Filter filter) {
    knobs = scheduler.reads().knobs();
    this.engine = engine;
    this.diskTier = diskTier;
    this.scheduler = scheduler;
    ticket = tickets.lazy();
    this.filter = filter;
  }

  @Override
  public State peek() {
    awaited = pinNext();
    return awaited != Engine.READY ? State.WAIT : entries.isEmpty() ? State.END : State.ITEM;
  }

  private long pinNext() {
    while (!isReading && (hasMoreBatches || !entries.isEmpty())) {
      if (entries.isEmpty()) {
        collect();
        continue;
      }
      long pinned = diskTier.pin(entries.first(), filter.needsValues().getAsBoolean());
      if (pinned != Engine.READY) {
        readAhead();
        return pinned;
      }
      if (diskTier.get(entries.first(), item) && isPresent(entries.first())) {
        break;
      }
      advance();
    }
    return isReading ? ticket.take() : Engine.READY;
  }

  private boolean isPresent(ValueRef entry) {
    return item.compareExpiry(entry) == 0 && isOfLease(item) && item.isRenewable();
  }

  private boolean isOfLease(ValueRef of) {
    return filter.lease() == Items.NO_LEASE || of.lease() == filter.lease();
  }

  private void readAhead() {
    if (keysAhead < knobs.get(Knob.LEASE_AHEAD_KEYS) / 2) {
      keysAhead = 0;
      for (Iterator<ValueRef> next = entries.iterator();
          next.hasNext() && knobs.allows(Knob.LEASE_AHEAD_KEYS, keysAhead); ) {
        diskTier.readAhead(next.next(), filter.needsValues().getAsBoolean());
        keysAhead++;
      }
    }
  }

  @Override
  public ValueRef item() {
    return item;
  }

  @Override
  public long suspend() {
    return awaited;
  }

  @Override
  public void advance() {
    last = entries.removeFirst();
    keysAhead--;
    diskTier.unpin();
  }

  @Override
  public int maxRemaining() {
    return isReading || hasMoreBatches ? Integer.MAX_VALUE : entries.size();
  }

  private void collect() {
    hasMoreBatches = false;
    MemoryEngine memtable = engine.memtable();
    boolean isLease = filter.lease() != Items.NO_LEASE;
    boolean hasItem;
    if (isLease || last == null) {
      hasItem =
          isLease
              ? memtable.firstOfLease(filter.lease(), item)
              : memtable.firstRenewable(filter.fromMillis(), item);
    } else {
      item.set(last);
      hasItem = memtable.nextRenewable(item);
    }
    while (hasItem && (isLease || position(item) <= 0)) {
      if (position(item) == 0) {
        add(item);
      }
      hasItem = isLease ? memtable.nextOfLease(item) : memtable.nextRenewable(item);
    }
    isReading = true;
    Predicate<SecondaryIndex> mayHave =
        index -> index.mayHaveRenewables(filter.fromMillis(), filter.toMillis());
    new SecondaryIndexScan(scheduler, engine.versions().current(), mayHave, false, this).resume();
  }

  @Override
  public int position(ValueRef entry) {
    if (entry.expiresAtMillis() < filter.fromMillis()
        || (last != null && entry.compareExpiry(last) <= 0)) {
      return -1;
    }
    boolean isBehind = hasMoreBatches && entry.compareExpiry(entries.last()) > 0;
    return isBehind || entry.expiresAtMillis() > filter.toMillis() ? 1 : 0;
  }

  @Override
  public void take(ValueRef entry) {
    if (SecondaryIndex.isRenewable(entry) && isOfLease(entry)) {
      add(entry);
    }
  }

  private void add(ValueRef of) {
    GrowingBuffer bytes = new GrowingBuffer();
    bytes.addWithoutValue(of);
    ValueRef entry = new ValueRef();
    entry.set(bytes.buffer(), 0);
    entries.add(entry);
    if (!knobs.allows(Knob.LEASE_BATCH_KEYS, entries.size() - 1L)) {
      entries.removeLast();
      hasMoreBatches = true;
    }
  }

  /** If a table is corrupt, the batch is collected again after its repair. */
  @Override
  public void end(boolean isComplete) {
    isReading = !isComplete;
    if (!isComplete) {
      diskTier.awaitRepair(
          () -> {
            entries.clear();
            hasMoreBatches = true;
            end(true);
          });
    } else {
      ticket.complete();
    }
  }
}
