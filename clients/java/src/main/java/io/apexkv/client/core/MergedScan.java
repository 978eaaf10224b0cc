package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ScanRange;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Supplier;

/**
 * The keys of a {@link Scan} in several groups, merged into one order. It asks for a page only when
 * the next key depends on it, and holds at most one page of each group.
 *
 * <p>If a page can't be read, {@link #hasNext} throws what the {@link Source} threw. It can be
 * called again, and then goes on where it was.
 */
public final class MergedScan implements Iterator<KeyValue> {

  /** Pages that are asked for at once, when several groups need one. */
  private static final int AT_ONCE = 32;

  /** With many groups, first pages are short, because few of their keys may ever be wanted. */
  private static final int LEAST_PAGE_KEYS = 16;

  /** Who reads pages. */
  @FunctionalInterface
  public interface Source {

    /** Asks for a page. The supplier waits for it, and throws if it can't be read. */
    Supplier<Page> ask(long group, Scan scan);
  }

  /** How far one group is. */
  private static final class Cursor {
    final long group;
    final ArrayDeque<KeyValue> items = new ArrayDeque<>();

    /** Null when its last page has come. */
    @Nullable Scan rest;

    int pageKeys;

    Cursor(long group, Scan scan, int pageKeys) {
      this.group = group;
      this.rest = scan;
      this.pageKeys = pageKeys;
    }
  }

  private record Asked(Scan scan, Supplier<Page> page) {}

  private final Source source;

  /** Cursors that have items, by their first keys. */
  private final PriorityQueue<Cursor> ready;

  /** Cursors that need a page. */
  private final ArrayDeque<Cursor> empty = new ArrayDeque<>();

  private long keysLeft;

  /**
   * Asks for nothing yet.
   *
   * @param groups as {@link Scan#groups} tells them
   */
  public MergedScan(Scan scan, List<Long> groups, Source source) {
    this.source = source;
    keysLeft = scan.mostKeys();
    Comparator<Cursor> order =
        Comparator.comparing(cursor -> cursor.items.getFirst().key(), Arrays::compareUnsigned);
    ready = new PriorityQueue<>(scan.isBackwards() ? order.reversed() : order);
    for (long group : groups) {
      int pageKeys = Math.max(LEAST_PAGE_KEYS, ScanRange.MOST_KEYS / groups.size());
      empty.addLast(new Cursor(group, scan, pageKeys));
    }
  }

  @Override
  public boolean hasNext() {
    while (keysLeft > 0 && !empty.isEmpty()) {
      List<Asked> round = empty.stream().limit(AT_ONCE).map(this::ask).toList();
      for (Asked asked : round) {
        Page page = round.size() == 1 ? asked.page().get() : awaitAmongOthers(asked);
        take(empty.removeFirst(), asked.scan(), page);
      }
    }
    return keysLeft > 0 && !ready.isEmpty();
  }

  @Override
  public KeyValue next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the scan has no more keys");
    }
    Cursor cursor = ready.remove();
    KeyValue item = cursor.items.removeFirst();
    keysLeft--;
    enqueue(cursor);
    return item;
  }

  /** A page that timed out in flight may have queued behind the others, so it is asked alone. */
  private Page awaitAmongOthers(Asked asked) {
    try {
      return asked.page().get();
    } catch (RuntimeException failed) {
      String message = failed.getMessage();
      if (!ErrorCause.TIMEOUT.matches(message) || ErrorCause.RETRIES_TIMED_OUT.matches(message)) {
        throw failed;
      }
      return ask(empty.getFirst()).page().get();
    }
  }

  private Asked ask(Cursor cursor) {
    Scan scan = Objects.requireNonNull(cursor.rest).limit(Math.min(keysLeft, cursor.pageKeys));
    return new Asked(scan, source.ask(cursor.group, scan));
  }

  private void take(Cursor cursor, Scan scan, Page page) {
    cursor.items.addAll(page.items());
    cursor.rest = scan.after(page).orElse(null);
    cursor.pageKeys = Math.min(2 * cursor.pageKeys, ScanRange.MOST_KEYS);
    enqueue(cursor);
  }

  private void enqueue(Cursor cursor) {
    if (!cursor.items.isEmpty()) {
      ready.add(cursor);
    } else if (cursor.rest != null) {
      empty.addLast(cursor);
    }
  }
}
