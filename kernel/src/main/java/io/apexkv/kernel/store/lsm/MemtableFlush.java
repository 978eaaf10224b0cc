package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/**
 * Flushes a memtable into a new sorted run, and frees its memory table by table.
 *
 * <p>There is no immutable memtable. The flush marks each item that it copies, and a write clears
 * the mark. Once a table is durable, the items that are still marked are evicted. An item that
 * changed meanwhile stays in memory, and shadows its copy.
 */
final class MemtableFlush implements TableSource {
  /** How a flush treats leased keys and locks. They change often, so they are evicted last. */
  enum Renewables {
    SKIPPED,
    /** Writes tombstones, so that a compaction can drop their shadowed values. */
    TOMBSTONES,
    COPIED
  }

  /** Evicting a key takes about as long as flushing this many bytes. */
  private static final int EVICTION_WORK_BYTES = 256;

  private final Knobs knobs;
  private final LsmEngine engine;
  private final MemoryEngine memtable;
  private final VersionSet versions;
  private final long generation;
  private final long run;
  private final long startIndex;
  private final Renewables renewables;

  /** If not null, only the tombstones of this range are flushed. */
  private final @Nullable KeySpan range;

  private final ValueRef next = new ValueRef();
  private final TombstoneEncoder tombstone = new TombstoneEncoder();

  /** The last key that was copied or skipped. */
  private final GrowingBuffer copied = new GrowingBuffer();

  private final GrowingBuffer evicted = new GrowingBuffer();

  /** Whether the memtable's cursor is still at {@link #next}, and whether there is such an item. */
  private boolean isPositioned;

  private boolean hasNext;

  /**
   * The highest key when the flush began. Without this bound, ascending inserts would never let it
   * end.
   */
  private final ByteBuffer lastKey;

  private boolean isInstalled;
  private boolean leavesItems;
  private long remainingBytes;
  private long copiedBytes;

  // The sizes of the items that are never flushed.
  private long residentPlainBytes;
  private long residentRenewableBytes;

  MemtableFlush(LsmEngine engine, Renewables renewables, @Nullable KeySpan range, Knobs knobs) {
    this.range = range;
    this.knobs = knobs;
    this.engine = engine;
    this.renewables = renewables;
    memtable = engine.memtable();
    versions = engine.versions();
    generation = versions.generation();
    run = versions.newRun();
    startIndex = engine.position().index();
    remainingBytes =
        renewables == Renewables.SKIPPED ? memtable.plainBytes() : engine.memtableBytes();
    ByteBuffer upper = range == null ? KeySpan.OPEN : range.upper();
    lastKey =
        memtable.lastBefore(upper, 0, upper.capacity(), next) ? KeySpan.keyOf(next) : KeySpan.OPEN;
    engine.beginFlush();
    if (range == null) {
      memtable.forgetSlack();
    }
  }

  boolean isOfRange() {
    return range != null;
  }

  @Override
  public LsmEngine engine() {
    return engine;
  }

  long residentPlainBytes() {
    return residentPlainBytes;
  }

  long residentRenewableBytes() {
    return residentRenewableBytes;
  }

  long run() {
    return run;
  }

  @Override
  public boolean isInvalid() {
    return generation != versions.generation();
  }

  /** Overwrites and deletions do not count, because a compaction reclaims their space. */
  @Override
  public boolean addsData() {
    return range == null
        && engine.itemBytes() - engine.memtableBytes() + takenBytes()
            > versions.current().itemBytes();
  }

  /** Keys arrive during the flush. If its last tables were small, it might never catch up. */
  @Override
  public long remainingBytes() {
    if (range != null) {
      return Math.min(remainingBytes, knobs.get(Knob.RANGE_TOMBSTONE_BYTES)) + 4 * copiedBytes;
    }
    return remainingBytes > takenBytes() / 4 ? remainingBytes : takenBytes();
  }

  private long takenBytes() {
    return renewables == Renewables.COPIED ? engine.memtableBytes() : memtable.plainBytes();
  }

  @Override
  public void resume() {
    isPositioned = false;
  }

  @Override
  public Next peek(ValueRef item) {
    if (!isPositioned) {
      hasNext = seekAfter(copied);
      isPositioned = true;
    }
    if (!hasNext || next.compareKey(lastKey, 0, lastKey.capacity()) > 0) {
      return Next.END;
    }
    boolean stays =
        engine.schema().staysInMemory(next.buffer(), next.keyOffset(), next.keyLength());
    if (stays) {
      residentPlainBytes += next.isRenewable() ? 0 : next.itemBytes();
      residentRenewableBytes += next.isRenewable() ? next.itemBytes() : 0;
    }
    leavesItems |= !stays && staysRenewable();
    if (stays || isLeftOut() || (staysRenewable() && renewables == Renewables.SKIPPED)) {
      advance();
      return Next.SKIPPED;
    }
    item.set(staysRenewable() ? tombstone.of(next) : next);
    return Next.ITEM;
  }

  @Override
  public void take(ValueRef item) {
    remainingBytes -= item.itemBytes();
    copiedBytes += item.itemBytes();
    if (!staysRenewable()) {
      memtable.mark(next);
    }
    advance();
  }

  private boolean staysRenewable() {
    return renewables != Renewables.COPIED && next.isRenewable();
  }

  private boolean isLeftOut() {
    return range != null && !next.isTombstone();
  }

  private void advance() {
    saveKey(copied);
    hasNext = memtable.step(false, next);
  }

  private void saveKey(GrowingBuffer key) {
    key.set(next.buffer(), next.keyOffset(), next.keyLength());
  }

  private boolean seekAfter(GrowingBuffer key) {
    if (range != null && key.length() == 0) {
      return memtable.firstFrom(range.lower(), 0, range.lower().capacity(), next);
    }
    return memtable.firstFrom(key.buffer(), 0, key.length(), next)
        && (next.compareKey(key.buffer(), 0, key.length()) > 0 || memtable.step(false, next));
  }

  @Override
  public boolean install(@Nullable SsTable table, BooleanSupplier mayChange, int budgetBytes) {
    if (table != null && !isInstalled) {
      versions.install(versions.current().plus(run, 0, table));
      engine.history().flushed(run, engine.position());
    }
    isInstalled = true;
    // An earlier flush that failed may have marked any item.
    BooleanSupplier mayEvict =
        () -> isCopied() && !staysRenewable() && !isLeftOut() && mayChange.getAsBoolean();
    boolean hasItem = seekAfter(evicted);
    for (int left =
            Math.min(knobs.get(Knob.MEMTABLE_EVICTIONS), 1 + budgetBytes / EVICTION_WORK_BYTES);
        knobs.hasLeft(Knob.MEMTABLE_EVICTIONS, left) && mayChange.getAsBoolean(); ) {
      if (!hasItem || !isCopied()) {
        isInstalled = false;
        return true;
      }
      saveKey(evicted);
      int removed = memtable.removeMarked(next, mayEvict);
      hasItem = removed == 0 ? memtable.step(false, next) : seekAfter(evicted);
      left -= Math.max(1, removed);
    }
    return false;
  }

  /** Called when a flush of the whole memtable has installed its last table. */
  void completed() {
    if (!leavesItems) {
      engine.history().drained(startIndex);
    }
  }

  private boolean isCopied() {
    return next.compareKey(copied.buffer(), 0, copied.length()) <= 0;
  }
}
