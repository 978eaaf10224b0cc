package io.apexkv.kernel.store;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.wire.HiddenKeys;
import java.util.function.Predicate;

/** Recomputes an engine's totals with a full scan, after it has lost an unknown set of keys. */
public final class Recount {
  private final Engine engine;
  private final RangeCursor cursor;
  private final Predicate<ValueRef> isClientKey;
  private long clientKeys;
  private long keys;
  private long itemBytes;
  private long digest;

  /** The engine must not change until {@link #resume} has returned true. */
  public Recount(Engine engine, Knobs knobs, Predicate<ValueRef> isClientKey) {
    this.isClientKey = isClientKey;
    this.engine = engine;
    cursor = new RangeCursor(engine, knobs);
    cursor.open();
    // Cursors skip the hidden keys, which never leave the memtable.
    ValueRef item = new ValueRef();
    MemoryEngine memtable = engine.memtable();
    boolean hasItem = memtable.firstFrom(HiddenKeys.prefix(), 0, HiddenKeys.PREFIX_BYTES, item);
    for (; hasItem && item.isHidden(); hasItem = memtable.step(false, item)) {
      add(item);
    }
  }

  /** Scans about so many more bytes; true when the totals are set. */
  public boolean resume(int budgetBytes) {
    long endBytes = itemBytes + budgetBytes;
    cursor.resume();
    for (; cursor.peek() == Cursor.State.ITEM && itemBytes < endBytes; cursor.advance()) {
      add(cursor.item());
      clientKeys += isClientKey.test(cursor.item()) ? 1 : 0;
    }
    boolean isDone = cursor.peek() == Cursor.State.END;
    if (isDone) {
      engine.setTotals(keys, itemBytes, digest);
    }
    return isDone;
  }

  private void add(ValueRef item) {
    keys++;
    itemBytes += item.itemBytes();
    digest += Items.digest(item.buffer(), item.item());
  }

  /** See {@link Cursor#suspend}. */
  public long suspend() {
    return cursor.peek() == Cursor.State.ITEM ? Engine.READY : cursor.suspend();
  }

  /** The number of keys that clients can see, as far as they are scanned. */
  public long clientKeys() {
    return clientKeys;
  }
}
