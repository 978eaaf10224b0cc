package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ColdItems;
import io.apexkv.kernel.store.ColdItems.Next;
import io.apexkv.kernel.store.ColdPage;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.LazyTicket;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * Walks through all keys of a group from one on, for an entry that needs many. They come page by
 * page from memory and disk. No other entry is applied meanwhile, so all pages show one state.
 */
final class PageWalk implements ColdItems.PageReader {

  private static final int PAGE_KEYS = 1025;
  private static final int PAGE_BYTES = 384 << 10;

  private final ColdItems cold;
  private final ValueRef item = new ValueRef();
  private ColdPage page;
  private boolean hasItem;
  private boolean isAtEnd;
  private boolean isReading;
  private boolean hasFailed;
  private final LazyTicket ticket;

  PageWalk(ColdItems cold, ByteBuffer firstKey) {
    this.cold = cold;
    ticket = cold.newTicket();
    page = new ColdPage(KeySpan.OPEN, firstKey);
  }

  /** The same until {@link #take}. */
  Next peek() {
    while (!hasItem && !isAtEnd && !isReading && !hasFailed && cold.takesPage()) {
      isReading = true;
      cold.read(
          new KeySpan(page.rest(), KeySpan.OPEN, false),
          PAGE_KEYS,
          PAGE_BYTES,
          Long.MIN_VALUE,
          /* withValues= */ true,
          this);
    }
    return hasItem ? Next.ITEM : isAtEnd ? Next.END : hasFailed ? Next.FAILED : Next.WAIT;
  }

  /** What to wait for if {@link #peek} says so. */
  long ticket() {
    return isReading ? ticket.take() : cold.prefetchPage();
  }

  ValueRef item() {
    return item;
  }

  void take() {
    hasItem = page.step(item);
  }

  @Override
  public void read(@Nullable ColdPage next) {
    isReading = false;
    hasFailed = next == null;
    ticket.complete();
    if (next != null) {
      page = next;
      hasItem = next.first(item);
      isAtEnd = next.rest().capacity() == 0;
    }
  }
}
