package io.apexkv.kernel.store;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A reusable {@link Cursor} over a key range, in ascending order. It reads page by page, and
 * returns each item as of the moment at which its page was requested.
 */
public class RangeCursor implements Cursor {

  private static final int MAX_PAGE_KEYS = 1024;

  /** Enough concurrent reads to keep a disk busy. */
  private static final int KEYS_AHEAD = 32;

  private final Engine engine;
  private final int firstPageKeys;
  private final int pageBytes;

  /** Null if the cursor points into the memtable instead of copying from it. */
  private final @Nullable Knobs copyLimits;

  /** Where the next page starts. */
  private final GrowingBuffer lower = new GrowingBuffer();

  private final GrowingBuffer upper = new GrowingBuffer();
  private final GrowingBuffer copies = new GrowingBuffer();
  private final ValueRef item = new ValueRef();
  private final ValueRef other = new ValueRef();

  /** Has the remaining items from {@link #at} to its position. */
  private ByteBuffer page = KeySpan.OPEN;

  private int at;
  private int shownAhead;
  private int pageKeys;
  private boolean withValues;
  private boolean isInMemtable;
  private boolean isLastPage;
  private boolean hasFailed;
  private boolean isPaused;

  /** Identifies the page in flight, so that a page of an earlier range is ignored. */
  private @Nullable LazyTicket reading;

  /** A cursor that copies all items, so the engine may change at any time. */
  public RangeCursor(Engine engine, Knobs knobs) {
    this(engine, 32, 256 << 10, knobs);
  }

  private RangeCursor(Engine engine, int firstPageKeys, int pageBytes, @Nullable Knobs copyLimits) {
    this.engine = engine;
    this.firstPageKeys = firstPageKeys;
    this.pageBytes = pageBytes;
    this.copyLimits = copyLimits;
  }

  /** A cursor that avoids copies. After any other use of the engine, it needs a {@link #seek}. */
  public static RangeCursor zeroCopy(Engine engine, int pageKeys, int pageBytes) {
    return new RangeCursor(engine, pageKeys, pageBytes, null);
  }

  /** Opens the range of all keys. */
  public void open() {
    open(KeySpan.OPEN, 0, KeySpan.OPEN, 0, true);
  }

  /** Opens {@code [from, to)}. Both keys start at offset 0, and an empty key is no bound. */
  public void open(
      ByteBuffer from, int fromLength, ByteBuffer to, int toLength, boolean needsValues) {
    close();
    lower.set(from, 0, fromLength);
    upper.set(to, 0, toLength);
    withValues = needsValues;
    pageKeys = firstPageKeys;
    isLastPage = toLength > 0 && Bytes.compare(from, 0, fromLength, to, 0, toLength) >= 0;
  }

  public void close() {
    isInMemtable = false;
    isPaused = false;
    hasFailed = false;
    reading = null;
    turnTo(KeySpan.OPEN, true);
  }

  /** Skips the items below a key. Repeat the call after a WAIT. */
  public void seek(ByteBuffer key, int length) {
    isInMemtable = false;
    for (; at < page.position(); at += item.itemBytes()) {
      item.set(page, at);
      if (item.compareKey(key, 0, length) >= 0) {
        return;
      }
    }
    if (Bytes.compare(key, 0, length, lower.buffer(), 0, lower.length()) > 0) {
      lower.set(key, 0, length);
    }
  }

  public boolean hasFailed() {
    return hasFailed;
  }

  /**
   * Whether the cursor waits for {@link #resume}, because its last page had only tombstones.
   * Millions may follow, so the caller gets a chance to yield.
   */
  public boolean isPaused() {
    return isPaused;
  }

  /** The key at which a paused cursor continues, from 0 to the position. */
  public ByteBuffer resumeKey() {
    return lower.buffer();
  }

  public void resume() {
    isPaused = false;
  }

  @Override
  public State peek() {
    while (!hasItem() && !isLastPage && reading == null && !hasFailed && !isPaused) {
      DiskTier tables = engine.diskTier();
      if (tables == null) {
        readMemtable();
      } else if (tables.admitsScan()) {
        readPage(tables);
      } else {
        break;
      }
    }
    if (!isInMemtable) {
      item.set(page, at);
    }
    return hasItem() ? State.ITEM : isLastPage ? State.END : hasFailed ? State.FAILED : State.WAIT;
  }

  private boolean hasItem() {
    return isInMemtable || at < page.position();
  }

  @Override
  public ValueRef item() {
    return item;
  }

  @Override
  public void advance() {
    if (isInMemtable) {
      isInMemtable = ResidentKeys.step(engine, false, item) && isInRange();
      isLastPage = !isInMemtable;
    } else {
      at += item.itemBytes();
    }
  }

  @Override
  public long suspend() {
    DiskTier tables = engine.diskTier();
    if (tables != null && hasFailed) {
      LazyTicket ticket = tables.newTicket();
      reading = ticket;
      tables.awaitRepair(
          () -> {
            reading = ticket.equals(reading) ? null : reading;
            ticket.complete();
          });
    }
    hasFailed = false;
    if (reading != null) {
      return reading.take();
    }
    return tables == null || isPaused ? Engine.READY : tables.admitScan();
  }

  /** Visits some upcoming items, each once, so that the caller can prefetch what they need. */
  public void lookAhead(Consumer<ValueRef> visitor) {
    int next = at;
    for (int i = 0; i < KEYS_AHEAD && next < page.position(); i++) {
      other.set(page, next);
      next += other.itemBytes();
      if (next > shownAhead) {
        shownAhead = next;
        visitor.accept(other);
      }
    }
  }

  /** Visits the first items of the page, if the cursor is at its start. */
  public void previewPage(long maxItems, Consumer<ValueRef> visitor) {
    for (int i = 0, next = 0; at == 0 && i < maxItems && next < page.position(); i++) {
      other.set(page, next);
      next += other.itemBytes();
      visitor.accept(other);
    }
  }

  private void readMemtable() {
    copies.clear();
    boolean hasMore =
        ResidentKeys.seek(engine, lower.buffer(), lower.length(), item) && isInRange();
    while (hasMore
        && copyLimits != null
        && copyLimits.allows(Knob.MVCC_CURSOR_BYTES, copies.length())) {
      copies.add(item);
      hasMore = ResidentKeys.step(engine, false, item) && isInRange();
    }
    isInMemtable = hasMore && copyLimits == null;
    if (hasMore && !isInMemtable) {
      lower.set(item.buffer(), item.keyOffset(), item.keyLength());
    }
    turnTo(copies.buffer(), !hasMore);
  }

  private boolean isInRange() {
    return upper.length() == 0 || item.compareKey(upper.buffer(), 0, upper.length()) < 0;
  }

  private void readPage(DiskTier tables) {
    LazyTicket ticket = tables.newTicket();
    reading = ticket;
    KeySpan span =
        new KeySpan(
            KeySpan.copyOf(lower.buffer(), 0, lower.length()),
            KeySpan.copyOf(upper.buffer(), 0, upper.length()),
            false);
    tables.scan(
        span, pageKeys, pageBytes, Long.MIN_VALUE, withValues, read -> arrived(ticket, read));
    pageKeys = Math.min(8 * pageKeys, MAX_PAGE_KEYS);
  }

  private void arrived(LazyTicket ticket, @Nullable CopiedPage read) {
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
