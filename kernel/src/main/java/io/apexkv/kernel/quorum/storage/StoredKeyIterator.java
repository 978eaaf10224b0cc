package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.RangeCursor;
import io.apexkv.kernel.store.ValueRef;

/**
 * Iterates over the stored copies after a {@link KeyCursor}. An item may have changed since the
 * iteration {@linkplain #begin began}, and its value may be truncated.
 */
public final class StoredKeyIterator {

  private static final int PAGE_KEYS = 512;
  private static final int PAGE_BYTES = 256 << 10;

  /** May move only forwards between two calls of {@link #begin}. */
  public final KeyCursor cursor = new KeyCursor();

  private final RangeCursor items;

  public StoredKeyIterator(Engine engine) {
    items = RangeCursor.zeroCopy(engine, PAGE_KEYS, PAGE_BYTES);
  }

  public void begin() {
    items.open(KeySpan.OPEN, 0, KeySpan.OPEN, 0, /* needsValues= */ false);
  }

  /** Points at the first item after the cursor. */
  public State first(ValueRef item) {
    items.seek(cursor.key(), cursor.length());
    State state = peek(item);
    return state == State.ITEM && item.compareKey(cursor.key(), 0, cursor.length()) == 0
        ? step(item)
        : state;
  }

  /** Moves the cursor past the item that was just found, and points at the next item. */
  public State step(ValueRef item) {
    cursor.moveBehind(item);
    items.advance();
    return peek(item);
  }

  private State peek(ValueRef item) {
    State state = items.peek();
    for (; items.isPaused(); state = items.peek()) {
      items.resume();
    }
    item.set(items.item());
    return state;
  }
}
