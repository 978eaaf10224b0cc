package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The engine as the steps of one MVCC log entry use it. It pins their items, records what they wait
 * for, and charges their work to a budget.
 */
final class ApplyContext implements ItemSource {

  /** A step takes about as long as to apply an entry of this size. */
  private static final int STEP_BYTES = 512;

  /** Skipping an item in a scan takes about as long as to apply an entry of this size. */
  private static final int SKIP_BYTES = 128;

  /** Shared by the steps of an entry, which run one at a time. */
  final KeyspaceCursor cursor;

  final Knobs knobs;

  /** Hears of each readable item that a salvage deletes. */
  Consumer<ValueRef> onSalvageRemoval = _ -> {};

  private final Engine engine;
  private final Ahead ahead;
  private final ValueRef found = new ValueRef();
  private final ByteBuffer item = ByteBuffer.allocate(Items.longestBytes(0));
  private WriteBackpressure backpressure = () -> true;
  private @Nullable ValueRef fetched;
  private int budgetBytes;
  private int workBytes;
  private long ticket = Engine.READY;

  ApplyContext(Engine engine, Knobs knobs) {
    this.knobs = knobs;
    this.engine = engine;
    ahead = new Ahead(engine);
    cursor = new KeyspaceCursor(engine, knobs);
  }

  /** Starts or continues an entry with a new budget. */
  void resume(int newBudgetBytes, WriteBackpressure newBackpressure) {
    budgetBytes = newBudgetBytes;
    backpressure = newBackpressure;
    cursor.resume();
    workBytes = 0;
    ticket = Engine.READY;
  }

  KeyspaceCursor newCursor() {
    return new KeyspaceCursor(engine, knobs);
  }

  boolean hasTables() {
    return engine.mayWait();
  }

  StepPrefetcher newPrefetcher(KeyspaceMetadata metadata) {
    return new StepPrefetcher(engine, metadata);
  }

  @Override
  public KeyspaceCursor cursor() {
    return cursor;
  }

  @Override
  public boolean fetch(MvccKey key) {
    boolean isPinned = pinForRead(key);
    fetched = isPinned ? get(key) : null;
    workBytes += fetched == null ? 0 : fetched.length();
    return isPinned;
  }

  @Override
  public @Nullable ValueRef item() {
    return fetched;
  }

  @Override
  public boolean failMissing() {
    Check.that(engine.hasGivenUp(), "a live version has its value, except during a salvage");
    return false;
  }

  long ticket() {
    return ticket;
  }

  int workBytes() {
    return workBytes;
  }

  boolean hasBudget() {
    return workBytes < budgetBytes;
  }

  /** Pins an item for {@link #get}; false if the step has to wait. */
  boolean pinForRead(MvccKey key) {
    return pin(key, true);
  }

  private boolean pin(MvccKey key, boolean needsValue) {
    if (workBytes >= budgetBytes) {
      return false;
    }
    ticket = engine.pin(key.buffer(), 0, key.length(), needsValue);
    return ticket == Engine.READY;
  }

  /** Pins an item that the step creates, changes or deletes; false if the step has to wait. */
  boolean pinForWrite(MvccKey key) {
    return pinForRead(key) && mayChange(key);
  }

  /** Like {@link #pinForWrite}, but does not read a large value. */
  boolean pinForDelete(MvccKey key) {
    return pin(key, engine.needsOldValues()) && mayChange(key);
  }

  /** Prepares the change of an item that was just pinned; false if the step has to wait. */
  boolean mayChange(MvccKey key) {
    if (!backpressure.mayChange()) {
      return false;
    }
    if (engine.isSweeping()) {
      engine.giveToSweep(key.hash(engine), key.buffer(), 0, key.length());
    }
    return true;
  }

  /** Like {@link #pinForWrite}, without a lookup, for a key that has never existed. */
  boolean pinNew(MvccKey key) {
    if (isSalvaging()) {
      return pinForWrite(key);
    }
    engine.pinAs(key.buffer(), 0, key.length(), null);
    return workBytes < budgetBytes && backpressure.mayChange();
  }

  /** Whether a salvage has given up items, and has not restored the invariants yet. */
  boolean isSalvaging() {
    return engine.hasGivenUp();
  }

  /** Pins the item of a cursor without a lookup. It must not have changed since the scan. */
  void pinItem(ValueRef known) {
    if (!known.isTruncated() || !engine.needsOldValues()) {
      engine.pinAs(known.buffer(), known.keyOffset(), known.keyLength(), known);
    }
  }

  /** Like {@link #pinForWrite}, without a lookup, for an item that has no value if it exists. */
  boolean pinEmpty(MvccKey key, boolean exists) {
    if (isSalvaging()) {
      return pinForWrite(key);
    }
    beginItem(key);
    Items.setValueLength(item, 0, 0);
    found.set(item, 0);
    engine.pinAs(key.buffer(), 0, key.length(), exists ? found : null);
    return mayChange(key);
  }

  @Override
  public void readAhead(MvccKey key) {
    ahead.add(key.buffer(), 0, key.length());
  }

  void readAheadForDelete(MvccKey key) {
    ahead.add(key.buffer(), 0, key.length(), engine.needsOldValues());
  }

  /** Whether the {@link #cursor} has an item for the next step. If not, ask {@link #isAtEnd}. */
  @Override
  public boolean hasItem() {
    return hasItem(cursor);
  }

  boolean hasItem(KeyspaceCursor scan) {
    State next = scan.peek();
    ticket = next == State.WAIT || next == State.FAILED ? scan.suspend() : Engine.READY;
    return next == State.ITEM && workBytes < budgetBytes;
  }

  boolean isAtEnd() {
    return cursor.peek() == State.END;
  }

  /** Valid until the next call or change; null if the item is absent. */
  @Nullable
  ValueRef get(MvccKey key) {
    return key.get(engine, found) ? found : null;
  }

  /** Returns the buffer that takes the value of a short item, until {@link #endItem}. */
  ByteBuffer beginItem(MvccKey key) {
    Items.begin(item, 0, key.buffer(), 0, key.length(), 0);
    return item.position(Items.valueOffset(item, 0));
  }

  /** Appends to the value of the item that was begun. */
  void add(ByteBuffer source, int offset, int length) {
    Bytes.copy(source, offset, item, item.position(), length);
    item.position(item.position() + length);
  }

  void endItem() {
    int keyLength = Items.keyLength(item, 0);
    Items.setValueLength(item, 0, item.position() - Items.valueOffset(item, 0));
    engine.store(engine.hash(item, Items.HEADER_BYTES, keyLength), item, 0);
    workBytes += item.position();
  }

  /** Stores an item of any length. All MVCC items have engine version 0, which no jump changes. */
  void put(MvccKey key, ByteBuffer value, int offset, int length) {
    engine.put(key.hash(engine), key.buffer(), 0, key.length(), value, offset, length, 0);
    workBytes += length;
  }

  void delete(MvccKey key) {
    engine.delete(key.hash(engine), key.buffer(), 0, key.length());
  }

  /** Charges for an item of the {@link #cursor} that needs no step. */
  void skipItem() {
    workBytes += SKIP_BYTES;
  }

  @Override
  public void endStep() {
    engine.unpin();
    workBytes += engine.mayWait() ? Engine.LOOKUP_WORK_BYTES : STEP_BYTES;
  }
}
