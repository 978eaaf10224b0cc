package io.apexkv.kernel.revision;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.ValueRef;

/** Gets one item at a time for a read, from memory or from the disk. */
final class ItemFetch implements Engine.ReadCallback {

  private final Engine engine;
  private final Ahead ahead;
  private final ValueRef item = new ValueRef();
  private final GrowingBuffer copy = new GrowingBuffer();

  /** Counts the lookups, so that the answer to a forgotten one is known as such. */
  private int asked;

  /** What the last lookup has brought; null if it was taken. */
  private @Nullable State state;

  private boolean isPresent;

  ItemFetch(Engine engine) {
    this.engine = engine;
    ahead = new Ahead(engine);
  }

  /** Gives up what it waits for. */
  void forget() {
    asked++;
    state = null;
    copy.clear();
  }

  /** Whether the {@link #item} is known. If not, the next call must name the same key. */
  boolean fetch(ItemKey key) {
    if (state == null) {
      long hash = key.hash(engine);
      if (!engine.mayWait(hash, key.buffer(), 0, key.length())) {
        isPresent = engine.get(hash, key.buffer(), 0, key.length(), item);
        return true;
      }
      state = State.WAIT;
      engine.read(key.buffer(), 0, key.length(), Long.MIN_VALUE, this, ++asked);
    }
    boolean isKnown = state == State.END;
    state = isKnown ? null : state;
    return isKnown;
  }

  /** Null if it is absent. Use it at once. */
  @Nullable
  ValueRef item() {
    return isPresent ? item : null;
  }

  /** A later call will need this item. */
  void readAhead(ItemKey key) {
    ahead.add(key.buffer(), 0, key.length());
  }

  /** The same, but it asks only memory. */
  void touch(ItemKey key) {
    ahead.add(key.hash(engine));
  }

  /** An item is absent that must exist. */
  void fail() {
    state = State.FAILED;
  }

  boolean hasFailed() {
    return state == State.FAILED;
  }

  @Override
  public void found(int cookie, @Nullable ValueRef read) {
    if (cookie == asked) {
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
    if (cookie == asked) {
      fail();
    }
  }
}
