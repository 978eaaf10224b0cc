package io.apexkv.kernel.revision;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.SnapshotRoom;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * The engine as the steps of an entry use it. It knows what they wait for, and counts their work.
 */
final class Workbench {

  /** A step takes about as long as to apply an entry of this size. */
  private static final int STEP_BYTES = 512;

  /** An entry has one walk at a time. */
  final ItemCursor cursor;

  final Knobs knobs;
  private final Engine engine;
  private final Ahead ahead;
  private final ValueRef found = new ValueRef();
  private final ByteBuffer item = ByteBuffer.allocate(Items.longestBytes(0));
  private SnapshotRoom room = () -> true;
  private int budgetBytes;
  private int workBytes;
  private long ticket = Engine.READY;

  Workbench(Engine engine, Knobs knobs) {
    this.knobs = knobs;
    this.engine = engine;
    ahead = new Ahead(engine);
    cursor = new ItemCursor(engine, knobs);
  }

  /** The entry begins or goes on. */
  void resume(int newBudgetBytes, SnapshotRoom newRoom) {
    budgetBytes = newBudgetBytes;
    room = newRoom;
    cursor.resume();
    workBytes = 0;
    ticket = Engine.READY;
  }

  long ticket() {
    return ticket;
  }

  int workBytes() {
    return workBytes;
  }

  /** Lets this step {@link #get} an item; false if it has to wait. */
  boolean fetch(ItemKey key) {
    if (workBytes >= budgetBytes) {
      return false;
    }
    ticket = engine.pin(key.buffer(), 0, key.length());
    return ticket == Engine.READY;
  }

  /** Lets it also create, change or delete the item. */
  boolean reach(ItemKey key) {
    if (!fetch(key) || !room.mayChange()) {
      return false;
    }
    if (engine.isSweeping()) {
      engine.giveToSweep(key.hash(engine), key.buffer(), 0, key.length());
    }
    return true;
  }

  /** Lets it create an item at a place that no version has had. */
  boolean reachNew(ItemKey key) {
    engine.pinAs(key.buffer(), 0, key.length(), null);
    return workBytes < budgetBytes && room.mayChange();
  }

  /** Spares this step the disk for the item of the {@link #cursor}, which has not changed since. */
  void trustCursor() {
    ValueRef known = cursor.item();
    engine.pinAs(known.buffer(), known.keyOffset(), known.keyLength(), known);
  }

  /** A later step will need this item. */
  void readAhead(ItemKey key) {
    ahead.add(key.buffer(), 0, key.length());
  }

  /** Whether the {@link #cursor} has an item for the next step. If not, ask {@link #isAtEnd}. */
  boolean hasItem() {
    State next = cursor.peek();
    ticket = next == State.WAIT || next == State.FAILED ? cursor.suspend() : Engine.READY;
    return next == State.ITEM && workBytes < budgetBytes;
  }

  boolean isAtEnd() {
    return cursor.peek() == State.END;
  }

  /** Valid until the next call or change; null if the item is absent. */
  @Nullable
  ValueRef get(ItemKey key) {
    return key.get(engine, found) ? found : null;
  }

  /** Returns the buffer that takes the value of a short item, until {@link #endItem}. */
  ByteBuffer beginItem(ItemKey key) {
    Items.begin(item, 0, key.buffer(), 0, key.length(), 0);
    return item.position(Items.valueOffset(item, 0));
  }

  /** Adds to that value. */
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

  /** Stores an item of any length. Like all here, it has the version 0, which no jump changes. */
  void put(ItemKey key, ByteBuffer value, int offset, int length) {
    engine.put(key.hash(engine), key.buffer(), 0, key.length(), value, offset, length, 0);
    workBytes += length;
  }

  void delete(ItemKey key) {
    engine.delete(key.hash(engine), key.buffer(), 0, key.length());
  }

  void endStep() {
    engine.unpin();
    workBytes += engine.mayWait() ? Engine.LOOKUP_WORK_BYTES : STEP_BYTES;
  }
}
