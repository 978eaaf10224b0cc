package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.ValueRef;

/** Reads one item at a time for an MVCC read, without blocking the apply loop. */
final class PointReader implements Engine.ReadCallback {

  private final Engine engine;
  private final Ahead ahead;
  private final ValueRef item = new ValueRef();
  private final GrowingBuffer copy = new GrowingBuffer();

  /** Identifies the lookup in flight, so that the result of a cancelled lookup is ignored. */
  private int lookupId;

  /** The result of the last lookup; null once it is consumed. */
  private @Nullable State state;

  private boolean isPresent;

  PointReader(Engine engine) {
    this.engine = engine;
    ahead = new Ahead(engine);
  }

  /** Cancels the lookup in flight. */
  void cancel() {
    lookupId++;
    state = null;
    copy.clear();
  }

  /** Whether the {@link #item} is known. If not, the next call must name the same key. */
  boolean fetch(MvccKey key) {
    if (state == null) {
      long hash = key.hash(engine);
      if (!engine.mayWait(hash, key.buffer(), 0, key.length())) {
        isPresent = engine.get(hash, key.buffer(), 0, key.length(), item);
        return true;
      }
      state = State.WAIT;
      engine.read(key.buffer(), 0, key.length(), Long.MIN_VALUE, this, ++lookupId);
    }
    boolean isKnown = state == State.END;
    state = isKnown ? null : state;
    return isKnown;
  }

  /** The fetched item, or null if it is absent. Valid until the engine changes. */
  @Nullable
  ValueRef item() {
    return isPresent ? item : null;
  }

  /** Prefetches an item from memory or disk. */
  void readAhead(MvccKey key) {
    ahead.add(key.buffer(), 0, key.length());
  }

  /** Prefetches an item into the CPU cache, without a disk read. */
  void touch(MvccKey key) {
    ahead.add(key.hash(engine));
  }

  /** Fails the read, because an item that must exist is absent. */
  void fail() {
    state = State.FAILED;
  }

  boolean hasFailed() {
    return state == State.FAILED;
  }

  @Override
  public void found(int cookie, @Nullable ValueRef read) {
    if (cookie == lookupId) {
      state = State.END;
      isPresent = read != null;
      if (read != null) {
        copy.clear();
        copy.add(read);
        item.set(copy.buffer(), 0);
      }
    }
  }

  @Override
  public void failed(int cookie) {
    if (cookie == lookupId) {
      fail();
    }
  }
}
