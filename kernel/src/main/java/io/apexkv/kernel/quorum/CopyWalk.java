package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ColdItems;
import io.apexkv.kernel.store.ColdItems.Next;
import io.apexkv.kernel.store.ColdPage;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Walks through the stored keys behind a cursor, in memory or on disk. Those on disk come in pages,
 * so an item may have changed since the walk has {@linkplain #begin begun}.
 */
final class CopyWalk {

  private static final int PAGE_KEYS = 512;
  private static final int PAGE_BYTES = 256 << 10;

  /** It may move only forwards. */
  final KeyCursor cursor = new KeyCursor();

  private final Engine engine;
  private final ValueRef inPage = new ValueRef();
  private @Nullable ColdPage page;
  private boolean hasItemInPage;

  /** Counts the walks, so that a page of an earlier one is known as such. */
  private int walks;

  private boolean isReading;
  private boolean hasFailed;

  CopyWalk(Engine engine) {
    this.engine = engine;
  }

  /** The cursor may be anywhere. */
  void begin() {
    walks++;
    page = null;
    hasItemInPage = false;
    isReading = false;
    hasFailed = false;
  }

  /** Points at the first item behind the cursor. */
  Next first(ValueRef item) {
    ColdItems cold = engine.cold();
    if (cold == null) {
      return cursor.first(engine, item) ? Next.ITEM : Next.END;
    }
    while (!passInPage()) {
      if (page != null && page.rest().capacity() == 0) {
        return Next.END;
      }
      if (hasFailed || isReading || !cold.takesPage()) {
        return hasFailed ? Next.FAILED : Next.WAIT;
      }
      readPage(cold);
    }
    item.set(inPage);
    return Next.ITEM;
  }

  /** Moves the cursor behind the item that was found last, and points at the next one. */
  Next step(ValueRef item) {
    cursor.moveBehind(item);
    return engine.cold() != null ? first(item) : engine.step(false, item) ? Next.ITEM : Next.END;
  }

  /** Whether the page has an item behind the cursor. */
  private boolean passInPage() {
    while (hasItemInPage && inPage.compareKey(cursor.key(), 0, cursor.length()) <= 0) {
      hasItemInPage = Objects.requireNonNull(page).step(inPage);
    }
    return hasItemInPage;
  }

  private void readPage(ColdItems cold) {
    ByteBuffer from = KeySpan.copyOf(cursor.key(), 0, cursor.length());
    from = page != null && KeySpan.compare(page.rest(), from) > 0 ? page.rest() : from;
    int walk = walks;
    isReading = true;
    KeySpan span = new KeySpan(from, KeySpan.OPEN, false);
    cold.read(
        span,
        PAGE_KEYS,
        PAGE_BYTES,
        Long.MIN_VALUE,
        /* withValues= */ true,
        next -> take(walk, next));
  }

  private void take(int walk, @Nullable ColdPage next) {
    if (walk == walks) {
      isReading = false;
      hasFailed = next == null;
      page = next;
      hasItemInPage = next != null && next.first(inPage);
    }
  }
}
