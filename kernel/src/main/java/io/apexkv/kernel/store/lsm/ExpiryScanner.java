package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Cursor;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LazyTicket;
import io.apexkv.kernel.store.ValueRef;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Finds the next key to expire, in the memtable and the tables' expiry indexes. It also skips stale
 * index entries in the background, so that no log entry has to wait for many of them.
 */
final class ExpiryScanner implements Engine.ReadCallback {

  /** It polls, because writes do not report that they make an index entry stale. */
  private static final long RECHECK_NANOS = 1_000_000_000;

  private static final long ANY_TIME = Items.NEVER - 1;

  private final Knobs knobs;
  private final LsmEngine engine;
  private final LsmDiskTier diskTier;

  private final MergedExpiryIndex index;
  private final ValueRef item = new ValueRef();
  private final Consumer<ValueRef> prefetch;

  /** Completes when an index block has been read. */
  private final LazyTicket ticket;

  /** The iterator whose entry is being validated in the background. */
  private @Nullable ExpiryIndexIterator checked;

  // The state of the current cursor.
  private boolean pinsValues;
  private int staleEntries;
  private boolean hasYielded;

  private int checkedAt;
  private boolean wasLastStale;
  private boolean hasWork;
  private long recheckAtNanos = Long.MIN_VALUE;

  ExpiryScanner(LsmEngine engine, LsmDiskTier diskTier, BlockReader reads, Tickets tickets) {
    knobs = reads.knobs();
    this.engine = engine;
    this.diskTier = diskTier;
    prefetch = entry -> diskTier.readAhead(entry, pinsValues);

    ticket = tickets.lazy();
    index = new MergedExpiryIndex(engine.versions(), reads, this::hasRead);
  }

  MergedExpiryIndex index() {
    return index;
  }

  /** As {@link DiskTier#dueKeys}. */
  Cursor cursor(long dueMillis, BooleanSupplier needsValues) {
    staleEntries = 0;
    return new Cursor() {
      private final ValueRef first = new ValueRef();
      private long awaited;

      @Override
      public State peek() {
        pinsValues = needsValues.getAsBoolean();
        awaited = pinFirstDue(dueMillis);
        return awaited != Engine.READY || hasYielded
            ? State.WAIT
            : firstDue(dueMillis, first) ? State.ITEM : State.END;
      }

      @Override
      public ValueRef item() {
        return first;
      }

      @Override
      public void advance() {
        diskTier.unpin();
      }

      @Override
      public int staleEntries() {
        return staleEntries;
      }

      @Override
      public long suspend() {
        return awaited;
      }
    };
  }

  private long pinFirstDue(long dueMillis) {
    int staleBefore = staleEntries;
    hasYielded = false;
    for (ExpiryIndexIterator iterator = index.first(dueMillis);
        iterator != null;
        iterator = index.first(dueMillis)) {
      if (!iterator.hasEntry()) {
        return awaitBlock(iterator, dueMillis);
      }
      ValueRef entry = iterator.entry();
      if (isMemoryFirst(entry)) {
        break;
      }
      long pinned = diskTier.pin(entry, pinsValues);
      if (pinned != Engine.READY) {
        index.readAhead(dueMillis, prefetch);
        return pinned;
      }
      if (iterator.matches(diskTier.get(entry, item) ? item : null)) {
        break;
      }
      index.skip(iterator);
      diskTier.unpin();
      hasYielded = !knobs.allows(Knob.EXPIRY_CHECK_KEYS, staleEntries++ - (long) staleBefore);
      if (hasYielded) {
        break;
      }
    }
    return Engine.READY;
  }

  private long awaitBlock(ExpiryIndexIterator iterator, long dueMillis) {
    if (iterator.hasFailed) {
      iterator.hasFailed = false;
      diskTier.awaitRepair(
          () -> {
            iterator.isReading = false;
            hasRead();
          });
    }
    index.readAhead(dueMillis, prefetch);
    return ticket.take();
  }

  private void hasRead() {
    hasWork = true;
    ticket.complete();
  }

  private boolean firstDue(long dueMillis, ValueRef first) {
    ExpiryIndexIterator iterator = index.first(dueMillis);
    boolean isFound =
        (iterator != null && !isMemoryFirst(iterator.entry()))
            ? diskTier.get(iterator.entry(), item)
            : engine.memtable().firstToExpire(item);
    first.set(item);
    return isFound && first.expiresAtMillis() <= dueMillis;
  }

  private boolean isMemoryFirst(ValueRef entry) {
    return engine.memtable().firstToExpire(item) && item.compareExpiry(entry) <= 0;
  }

  // Background work.

  /** Skips stale index entries; returns whether more work is ready. */
  boolean poll(long nowNanos) {
    if (checked != null
        || (!hasWork && nowNanos < recheckAtNanos)
        || engine.versions().isInvalid()) {
      return false;
    }
    recheckAtNanos = nowNanos + RECHECK_NANOS;
    hasWork = true;
    for (int i = 0; hasWork && knobs.allows(Knob.EXPIRY_CHECK_KEYS, i); i++) {
      hasWork = false;
      ExpiryIndexIterator iterator = index.first(ANY_TIME);
      if (iterator != null && iterator.hasEntry()) {
        check(iterator);
      }
    }
    return hasWork;
  }

  private void check(ExpiryIndexIterator iterator) {
    checked = iterator;
    checkedAt = iterator.at();
    ValueRef entry = iterator.entry();
    if (!diskTier.isCold(
        engine.hash(entry), entry.buffer(), entry.keyOffset(), entry.keyLength())) {
      found(0, diskTier.get(entry, item) ? item : null);
      return;
    }
    diskTier.read(
        entry.buffer(), entry.keyOffset(), entry.keyLength(), Long.MIN_VALUE, false, this, 0);
    if (checked != null && wasLastStale) {
      index.readAhead(ANY_TIME, prefetch);
    }
  }

  @Override
  public void found(int cookie, @Nullable ValueRef present) {
    ExpiryIndexIterator iterator = Objects.requireNonNull(checked);
    checked = null;
    wasLastStale = iterator.at() == checkedAt && !iterator.matches(present);
    if (wasLastStale) {
      index.skip(iterator);
      hasWork = true;
    }
  }

  @Override
  public void failed(int cookie) {
    checked = null;
  }
}
