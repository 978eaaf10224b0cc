package io.apexkv.kernel.revision;

import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;
import java.util.function.Consumer;

/**
 * Makes one page of RANGE. It walks through the heads, and from each back to the wanted revision.
 */
final class RangeRead {

  private final Ledger ledger;
  private final ItemCursor cursor;
  private final ItemFetch fetch;
  private final RowPage page;
  private final ItemKey item = new ItemKey();
  private final ByteRange walked = new ByteRange();
  private final StoredVersion version = new StoredVersion();
  private final StoredVersion later = new StoredVersion();
  private final Consumer<ValueRef> toucher = this::touchValue;

  /** The read sees the changes before this place. */
  private final VersionPlace bound = new VersionPlace();

  /** Whether {@link #version} is one of the present key. */
  private boolean hasHead;

  private boolean isFull;
  private long count;

  RangeRead(Ledger ledger, ItemCursor cursor, ItemFetch fetch, RowPage page) {
    this.ledger = ledger;
    this.cursor = cursor;
    this.fetch = fetch;
    this.page = page;
  }

  /** Returns the status. A part of a revision needs the state before it. */
  int begin(RevisionClause range) {
    bound.set(range.number() == 0 ? ledger.revision : range.number(), range.position());
    hasHead = false;
    isFull = false;
    count = 0;
    if (!range.isOneKey()) {
      cursor.beginHeads(ledger.id, range);
    }
    long needed = bound.position == RevisionClause.WHOLE ? bound.revision : bound.revision - 1;
    if (needed < ledger.oldest(range.has(RevisionClause.BEGUN))) {
      return RevisionAnswer.COMPACTED;
    }
    return bound.revision > ledger.revision ? RevisionAnswer.FUTURE : RevisionAnswer.OK;
  }

  /** Whether the page is done. */
  boolean goOn(RevisionClause range) {
    boolean isDone = range.isOneKey() ? readOne(range) : readAll(range);
    page.setNumbers(count, 0);
    return isDone;
  }

  private boolean readOne(RevisionClause range) {
    if (!hasHead && fetch.fetch(item.head(ledger.id, range.key()))) {
      version.read(fetch.item());
      hasHead = true;
    }
    return hasHead && goBack() && take(range, range.key());
  }

  private boolean readAll(RevisionClause range) {
    for (; !isFull && cursor.peek() == State.ITEM; cursor.advance()) {
      ByteRange key = ItemKey.keyOfHead(cursor.item(), walked);
      if (!hasHead && !page.mayVisit()) {
        return endBefore(key);
      }
      if (!hasHead) {
        if (range.has(RevisionClause.DETAILS)) {
          cursor.previewPage(range.amount() - count, toucher);
        }
        page.visit();
        version.read(cursor.item());
      }
      hasHead = !goBack() || !take(range, key);
      if (hasHead) {
        cursor.lookAhead(head -> readAhead(head, range));
        return false;
      }
    }
    return isFull
        || cursor.peek() == State.END
        || (cursor.isPaused() && endBefore(cursor.resumeUserKey(walked)));
  }

  /** Only a deletion is freed while a read can need it, so a missing version is none. */
  private boolean goBack() {
    while (!version.place.isBefore(bound)) {
      VersionPlace next = version.shortcut.isBefore(bound) ? version.previous : version.shortcut;
      if (!next.isNone() && !fetch.fetch(item.change(ledger.id, next))) {
        return false;
      }
      version.read(next.isNone() ? null : fetch.item());
      page.visit();
    }
    return true;
  }

  private boolean take(RevisionClause range, ByteRange key) {
    boolean withValue = range.has(RevisionClause.DETAILS);
    if (version.isLive() && count < range.amount()) {
      if (!page.takes(key.length() + (withValue ? version.valueBytes : 0))) {
        return endBefore(key);
      }
      if (!page.add(RevisionRow.VERSION, version, key, withValue)) {
        return false;
      }
    }
    count += version.isLive() ? 1 : 0;
    isFull = count > range.amount() && !range.has(RevisionClause.COUNTS);
    return true;
  }

  private boolean endBefore(ByteRange key) {
    page.add(RevisionRow.REST, key);
    isFull = true;
    return true;
  }

  private void touchValue(ValueRef head) {
    later.read(head);
    fetch.touch(item.part(ledger.id, later, 0));
  }

  private void readAhead(ValueRef head, RevisionClause range) {
    later.read(head);
    if (!later.place.isBefore(bound)) {
      fetch.readAhead(item.change(ledger.id, later.previous));
    } else if (later.isLive() && count < range.amount() && range.has(RevisionClause.DETAILS)) {
      fetch.readAhead(item.part(ledger.id, later, 0));
    }
  }
}
