package io.apexkv.kernel.revision;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ColdItems;
import io.apexkv.kernel.store.ColdItems.Next;
import io.apexkv.kernel.store.ColdPage;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.LazyTicket;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Walks through the items between two keys, in memory and on disk. It copies them page by page, so
 * the engine may change meanwhile. Each item is as it was when its page was asked for.
 */
final class ItemCursor {

  private static final int FIRST_PAGE_KEYS = 32;
  private static final int MOST_PAGE_KEYS = 1024;
  private static final int COLD_PAGE_BYTES = 256 << 10;

  /** So many reads keep a disk busy. */
  private static final int KEYS_AHEAD = 32;

  /** Where the next page begins. Set both bounds before {@link #begin}. */
  final ItemKey lower = new ItemKey();

  final ItemKey upper = new ItemKey();

  private final Knobs knobs;
  private final Engine engine;
  private final GrowingBuffer copies = new GrowingBuffer();
  private final ValueRef item = new ValueRef();
  private final ValueRef other = new ValueRef();

  /** Has items from {@link #at} to its position. */
  private ByteBuffer page = KeySpan.OPEN;

  private int at;
  private int shownAhead;
  private int pageKeys;
  private boolean withValues;
  private boolean isLastPage;
  private boolean hasFailed;
  private boolean isPaused;

  /** Of the page that is being read. An answer with another one is of an earlier walk. */
  private @Nullable LazyTicket reading;

  ItemCursor(Engine engine, Knobs knobs) {
    this.knobs = knobs;
    this.engine = engine;
  }

  /** Begins with the heads of the keys that a clause names, if that has an end. */
  void beginHeads(int keyspace, RevisionClause keys) {
    lower.head(keyspace, keys.key());
    if (keys.isEndless()) {
      upper.first(ItemKey.HEADS, keyspace).behind();
    } else {
      upper.head(keyspace, keys.end());
    }
    begin(true);
  }

  /** Begins with the changes from a place on, up to the end of a revision. */
  void beginChanges(int keyspace, VersionPlace first, long lastRevision) {
    lower.change(keyspace, first);
    upper.first(ItemKey.CHANGES, keyspace).add(lastRevision + 1);
    begin(true);
  }

  /** Begins with the members of a lease, from a key on. */
  void beginMembers(int keyspace, long lease, ByteRange first) {
    lower.member(keyspace, lease, first);
    upper.first(ItemKey.MEMBERS, keyspace).add(lease).behind();
    begin(true);
  }

  void begin(boolean needsValues) {
    withValues = needsValues;
    pageKeys = FIRST_PAGE_KEYS;
    forget();
    isLastPage = lower.compare(upper) >= 0;
  }

  /** Gives up the walk. */
  void forget() {
    isPaused = false;
    hasFailed = false;
    reading = null;
    turnTo(KeySpan.OPEN, true);
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /**
   * Whether it waits for {@link #resume}, because its last page had only deleted items. Millions of
   * them may follow, which neither one flush nor one answer can wait for.
   */
  boolean isPaused() {
    return isPaused;
  }

  void resume() {
    isPaused = false;
  }

  /** The same until {@link #take}. */
  Next peek() {
    while (at == page.position() && !isLastPage && reading == null && !hasFailed && !isPaused) {
      ColdItems cold = engine.cold();
      if (cold == null) {
        copyPage();
      } else if (cold.takesPage()) {
        readPage(cold);
      } else {
        break;
      }
    }
    item.set(page, at);
    return at < page.position()
        ? Next.ITEM
        : isLastPage ? Next.END : hasFailed ? Next.FAILED : Next.WAIT;
  }

  /** What an entry waits for if {@link #peek} says so. */
  long ticket() {
    if (isPaused) {
      return Engine.READY;
    }
    return reading != null ? reading.take() : Objects.requireNonNull(engine.cold()).prefetchPage();
  }

  ValueRef item() {
    return item;
  }

  void take() {
    at += item.itemBytes();
  }

  /** Shows some of the next items, each once, so that what they need can be read together. */
  void lookAhead(Consumer<ValueRef> reader) {
    int next = at;
    for (int i = 0; i < KEYS_AHEAD && next < page.position(); i++) {
      other.set(page, next);
      next += other.itemBytes();
      if (next > shownAhead) {
        shownAhead = next;
        reader.accept(other);
      }
    }
  }

  /** At the first item of a page, shows up to so many of its items. */
  void previewPage(long mostItems, Consumer<ValueRef> reader) {
    for (int i = 0, next = 0; at == 0 && i < mostItems && next < page.position(); i++) {
      other.set(page, next);
      next += other.itemBytes();
      reader.accept(other);
    }
  }

  private void copyPage() {
    copies.clear();
    boolean hasMore = engine.firstFrom(lower.buffer(), 0, lower.length(), other) && isInside();
    while (hasMore && knobs.allows(Knob.MVCC_CURSOR_BYTES, copies.length())) {
      copies.add(other);
      hasMore = engine.step(false, other) && isInside();
    }
    if (hasMore) {
      lower.set(other);
    }
    turnTo(copies.buffer(), !hasMore);
  }

  private boolean isInside() {
    return other.compareKey(upper.buffer(), 0, upper.length()) < 0;
  }

  private void readPage(ColdItems cold) {
    LazyTicket ticket = cold.newTicket();
    reading = ticket;
    KeySpan span =
        new KeySpan(
            KeySpan.copyOf(lower.buffer(), 0, lower.length()),
            KeySpan.copyOf(upper.buffer(), 0, upper.length()),
            false);
    cold.read(
        span, pageKeys, COLD_PAGE_BYTES, Long.MIN_VALUE, withValues, read -> arrived(ticket, read));
    pageKeys = Math.min(8 * pageKeys, MOST_PAGE_KEYS);
  }

  private void arrived(LazyTicket ticket, @Nullable ColdPage read) {
    if (ticket.equals(reading)) {
      reading = null;
      hasFailed = read == null;
      if (read != null) {
        lower.set(read.rest(), 0, read.rest().capacity());
        turnTo(read.items(), read.rest().capacity() == 0);
        isPaused = page.position() == 0 && !isLastPage;
      }
    }
    ticket.complete();
  }

  private void turnTo(ByteBuffer items, boolean isLast) {
    page = items;
    at = 0;
    shownAhead = 0;
    isLastPage = isLast;
  }
}
