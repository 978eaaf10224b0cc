package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/**
 * Copies the keys of a memtable into a new run, and frees their memory table by table.
 *
 * <p>It freezes nothing. It marks each item that it copies, and a change clears that mark. When a
 * table is durable, the items that still have their marks leave the memtable. So any older value in
 * the table stays hidden behind a newer one in memory.
 */
final class Spill implements TableSource {
  /** What the run gets of renewable keys. They change often, so they leave memory last. */
  enum Renewables {
    LEFT_OUT,
    /** Tombstones. Their older values in tables are hidden anyway, but so a merge can drop them. */
    BURIED,
    COPIED
  }

  private final Knobs knobs;
  private final TieredEngine engine;
  private final MemoryEngine memtable;
  private final GroupTables tables;
  private final long generation;
  private final long run;
  private final Renewables renewables;
  private final ValueRef next = new ValueRef();
  private final Tombstone tombstone = new Tombstone();

  /** The last key that was passed or copied, and the last one that was looked at to free it. */
  private final GrowingBuffer copied = new GrowingBuffer();

  private final GrowingBuffer freed = new GrowingBuffer();

  /** Whether the memtable's cursor is still at {@link #next}, and whether there is such an item. */
  private boolean isPlaced;

  private boolean hasNext;

  /** The highest key at its beginning. New keys in ascending order would keep it going for ever. */
  private final ByteBuffer lastKey;

  private boolean isInstalled;
  private long leftBytes;

  // Of the keys that never leave memory.
  private long passedPlainBytes;
  private long passedRenewableBytes;

  Spill(TieredEngine engine, Renewables renewables, Knobs knobs) {
    this.knobs = knobs;
    this.engine = engine;
    this.renewables = renewables;
    memtable = engine.memtable();
    tables = engine.tables();
    generation = tables.generation();
    run = tables.newRun();
    leftBytes = renewables == Renewables.LEFT_OUT ? memtable.plainBytes() : engine.memtableBytes();
    lastKey = memtable.lastBefore(KeySpan.OPEN, 0, 0, next) ? KeySpan.keyOf(next) : KeySpan.OPEN;
    engine.beginSpill();
  }

  @Override
  public TieredEngine engine() {
    return engine;
  }

  long passedPlainBytes() {
    return passedPlainBytes;
  }

  long passedRenewableBytes() {
    return passedRenewableBytes;
  }

  long run() {
    return run;
  }

  @Override
  public boolean isVoid() {
    return generation != tables.generation();
  }

  /** A merge gains back what replaces or deletes other items. */
  @Override
  public boolean addsData() {
    return engine.itemBytes() - engine.memtableBytes() + takenBytes() > tables.runs().itemBytes();
  }

  /** Keys come while it runs. If its last tables were small, it might never overtake those. */
  @Override
  public long leftBytes() {
    return leftBytes > takenBytes() / 4 ? leftBytes : takenBytes();
  }

  private long takenBytes() {
    return renewables == Renewables.COPIED ? engine.memtableBytes() : memtable.plainBytes();
  }

  @Override
  public void resume() {
    isPlaced = false;
  }

  @Override
  public Next peek(ValueRef item) {
    if (!isPlaced) {
      hasNext = firstBehind(copied);
      isPlaced = true;
    }
    if (!hasNext || next.compareKey(lastKey, 0, lastKey.capacity()) > 0) {
      return Next.END;
    }
    boolean stays = engine.rules().staysInMemory(next.buffer(), next.keyOffset(), next.keyLength());
    if (stays) {
      passedPlainBytes += next.isRenewable() ? 0 : next.itemBytes();
      passedRenewableBytes += next.isRenewable() ? next.itemBytes() : 0;
    }
    if (stays || (staysRenewable() && renewables == Renewables.LEFT_OUT)) {
      advance();
      return Next.PASSED;
    }
    item.set(staysRenewable() ? tombstone.of(next) : next);
    return Next.ITEM;
  }

  @Override
  public void take(ValueRef item) {
    leftBytes -= item.itemBytes();
    if (!staysRenewable()) {
      memtable.mark(next);
    }
    advance();
  }

  private boolean staysRenewable() {
    return renewables != Renewables.COPIED && next.isRenewable();
  }

  private void advance() {
    note(copied);
    hasNext = memtable.step(false, next);
  }

  private void note(GrowingBuffer key) {
    key.set(next.buffer(), next.keyOffset(), next.keyLength());
  }

  private boolean firstBehind(GrowingBuffer key) {
    return memtable.firstFrom(key.buffer(), 0, key.length(), next)
        && (next.compareKey(key.buffer(), 0, key.length()) > 0 || memtable.step(false, next));
  }

  @Override
  public boolean install(@Nullable SortedTable table, BooleanSupplier mayChange) {
    if (table != null && !isInstalled) {
      tables.change(tables.runs().plus(run, 0, table));
    }
    isInstalled = true;
    // An earlier spill that failed may have marked any item.
    BooleanSupplier mayLeave = () -> isCopied() && !staysRenewable() && mayChange.getAsBoolean();
    boolean hasItem = firstBehind(freed);
    for (int left = knobs.get(Knob.MEMTABLE_EVICTIONS);
        knobs.hasLeft(Knob.MEMTABLE_EVICTIONS, left) && mayChange.getAsBoolean(); ) {
      if (!hasItem || !isCopied()) {
        isInstalled = false;
        return true;
      }
      note(freed);
      int removed = memtable.removeMarked(next, mayLeave);
      hasItem = removed == 0 ? memtable.step(false, next) : firstBehind(freed);
      left -= Math.max(1, removed);
    }
    return false;
  }

  private boolean isCopied() {
    return next.compareKey(copied.buffer(), 0, copied.length()) <= 0;
  }
}
