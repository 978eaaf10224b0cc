package io.apexkv.kernel.revision;

import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;

/** Makes one page of CHANGES. It may end anywhere, and tells the place of the next change. */
final class ChangesRead {

  private final Ledger ledger;
  private final ItemCursor cursor;
  private final ItemFetch fetch;
  private final RowPage page;
  private final ItemKey item = new ItemKey();
  private final ByteRange key = new ByteRange();
  private final StoredVersion change = new StoredVersion();
  private final StoredVersion previous = new StoredVersion();

  // The revisions that the keyspace had for this read when it began.
  private long oldest;
  private long newest;

  /** Whether the client has, or needs no row for, what the present change has replaced. */
  private boolean hasPrevious;

  private boolean isFull;

  ChangesRead(Ledger ledger, ItemCursor cursor, ItemFetch fetch, RowPage page) {
    this.ledger = ledger;
    this.cursor = cursor;
    this.fetch = fetch;
    this.page = page;
  }

  /** Returns the status. */
  int begin(RevisionClause wanted) {
    oldest = ledger.oldest(wanted.has(RevisionClause.BEGUN));
    newest = ledger.revision;
    hasPrevious = wanted.has(RevisionClause.HAS_PREVIOUS);
    isFull = false;
    cursor.beginChanges(ledger.id, change.place.set(wanted.number(), wanted.position()), newest);
    return wanted.number() < Math.max(oldest, ledger.firstChanges)
        ? RevisionAnswer.COMPACTED
        : RevisionAnswer.OK;
  }

  /** Whether the page is done. */
  boolean goOn(RevisionClause wanted) {
    for (; peek() == State.ITEM; cursor.advance()) {
      change.read(cursor.item());
      isFull = !page.mayVisit();
      boolean isWanted = wanted.covers(StoredVersion.keyOfChange(cursor.item(), key));
      if (isFull || (isWanted && !(addPrevious(wanted) && add(RevisionRow.VERSION, change)))) {
        page.setNumbers(change.place.revision, change.place.position);
        if (!isFull) {
          cursor.lookAhead(later -> readAhead(later, wanted));
        }
        return isFull;
      }
      hasPrevious = false;
      page.visit();
    }
    page.setNumbers(nextRevision(wanted), 0);
    return peek() == State.END;
  }

  /**
   * If the page that is done has nothing and nothing is left, lets the request ask for what comes.
   */
  boolean postpone(RevisionClause wanted) {
    boolean isIdle = page.isEmpty() && !isFull && newest == ledger.revision;
    if (isIdle) {
      wanted.goOnAt(nextRevision(wanted));
    }
    return isIdle;
  }

  /** No change is freed that a read can ask for, so a pause is none. */
  private State peek() {
    while (cursor.peek() == State.WAIT && cursor.isPaused()) {
      cursor.resume();
    }
    return cursor.peek();
  }

  private long nextRevision(RevisionClause wanted) {
    return Math.max(newest + 1, wanted.number());
  }

  private boolean needsPrevious(RevisionClause wanted) {
    return wanted.has(RevisionClause.DETAILS)
        && !change.previous.isNone()
        && change.place.revision > oldest;
  }

  private boolean addPrevious(RevisionClause wanted) {
    if (hasPrevious || !needsPrevious(wanted)) {
      return true;
    }
    if (!page.isInsideRow()) {
      if (!fetch.fetch(item.change(ledger.id, change.previous))) {
        return false;
      }
      previous.read(fetch.item());
    }
    hasPrevious = !previous.isLive() || add(RevisionRow.PREVIOUS, previous);
    return hasPrevious;
  }

  /** False if it has to wait, or if the page is full. */
  private boolean add(int kind, StoredVersion version) {
    isFull = !page.takes(key.length() + version.valueBytes);
    return !isFull && page.add(kind, version, key, true);
  }

  private void readAhead(ValueRef later, RevisionClause wanted) {
    change.read(later);
    if (wanted.covers(StoredVersion.keyOfChange(later, key))) {
      fetch.readAhead(item.part(ledger.id, change, 0));
      if (needsPrevious(wanted)) {
        fetch.readAhead(item.change(ledger.id, change.previous));
        fetch.readAhead(item.value(ledger.id, change.previous, 0));
      }
    }
  }
}
