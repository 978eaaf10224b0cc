package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;

/**
 * Builds one page of a watch (CHANGES). The page may end inside a revision, and reports the id of
 * the next change.
 */
final class WatchRead {

  /** A watch of one key that is further behind searches the key's versions for its next change. */
  private static final int MAX_SCANNED_REVISIONS = 16;

  /** It searches again after it has spent this fraction of a page's visits on other keys. */
  private static final int MAX_SEEKS = 32;

  private final KeyspaceMetadata metadata;
  private final KeyspaceCursor cursor;
  private final PointReader reader;
  private final ResponsePage page;
  private final VersionChain chain;
  private final int maxMisses;
  private final MvccKey item = new MvccKey();
  private final ByteRange key = new ByteRange();
  private final VersionHeader change = new VersionHeader();
  private final VersionHeader previous = new VersionHeader();

  // The readable revisions when this read began.
  private long oldest;
  private long newest;

  /** Whether the previous version of the current change was sent already, or is not needed. */
  private boolean hasPrevious;

  private boolean isFull;
  private boolean isSeeking;

  /** The consecutive changes of other keys that it has just examined. */
  private int misses;

  WatchRead(
      KeyspaceMetadata metadata,
      ReadContext context,
      PointReader reader,
      ResponsePage page,
      Knobs knobs) {
    this.metadata = metadata;
    this.reader = reader;
    this.page = page;
    cursor = context.cursor();
    chain = new VersionChain(context, metadata);
    maxMisses = knobs.get(Knob.MVCC_PAGE_VISITS) / MAX_SEEKS;
  }

  /** Returns the status. */
  int begin(RevisionClause wanted) {
    oldest = metadata.oldest(wanted.has(RevisionClause.BEGUN));
    newest = metadata.revision;
    hasPrevious = wanted.has(RevisionClause.HAS_PREVIOUS);
    isFull = false;
    misses = 0;
    isSeeking = wanted.isOneKey() && newest - wanted.number() > MAX_SCANNED_REVISIONS;
    chain.close();
    cursor.beginChanges(metadata.id, change.id.set(wanted.number(), wanted.position()), newest);
    return wanted.number() < Math.max(oldest, metadata.firstWatchRevision)
        ? RevisionAnswer.COMPACTED
        : RevisionAnswer.OK;
  }

  /** Whether the page is done. */
  boolean resume(RevisionClause wanted) {
    for (; (!isSeeking || seek(wanted)) && cursor.peekChange() == State.ITEM; cursor.advance()) {
      change.read(cursor.item());
      isFull = !page.mayVisit();
      boolean isWanted = wanted.covers(VersionHeader.keyOfChange(cursor.item(), key));
      if (isFull || (isWanted && !(addPrevious(wanted) && add(RevisionRow.VERSION, change)))) {
        page.setNumbers(change.id.revision, change.id.position);
        if (!isFull) {
          cursor.lookAhead(later -> readAhead(later, wanted));
        }
        return isFull;
      }
      hasPrevious = false;
      page.visit();
      misses = isWanted ? 0 : misses + 1;
      isSeeking = misses > maxMisses && wanted.isOneKey();
    }
    page.setNumbers(nextRevision(wanted), 0);
    return !isSeeking && cursor.peekChange() == State.END;
  }

  /** If the finished page is empty and up to date, advances the request to future changes. */
  boolean postpone(RevisionClause wanted) {
    boolean isIdle = page.isEmpty() && !isFull && newest == metadata.revision;
    if (isIdle) {
      wanted.resumeAt(nextRevision(wanted));
    }
    return isIdle;
  }

  /** Moves the cursor to the next change of the key. Only a page's first search is free. */
  private boolean seek(RevisionClause wanted) {
    isSeeking = !chain.openKey(wanted.key()) || !chain.seekBefore(change.id);
    if (!isSeeking) {
      ChangeId first = chain.successor.isNone() ? change.id.set(newest + 1, 0) : chain.successor;
      cursor.beginChanges(metadata.id, first, newest);
      if (misses == 0) {
        page.renewVisits();
      }
      misses = 0;
      chain.close();
    }
    return !isSeeking;
  }

  private long nextRevision(RevisionClause wanted) {
    return Math.max(newest + 1, wanted.number());
  }

  private boolean needsPrevious(RevisionClause wanted) {
    return wanted.has(RevisionClause.DETAILS)
        && change.replacesLive()
        && change.id.revision > oldest;
  }

  private boolean addPrevious(RevisionClause wanted) {
    if (hasPrevious || !needsPrevious(wanted)) {
      return true;
    }
    if (!reader.fetch(item.change(metadata.id, change.previous))) {
      return false;
    }
    previous.read(reader.item());
    hasPrevious = !previous.isLive() || add(RevisionRow.PREVIOUS, previous);
    return hasPrevious;
  }

  /** False if it has to wait, or if the page is full. */
  private boolean add(int kind, VersionHeader version) {
    isFull = !page.fits(key.length() + version.valueBytes);
    return !isFull && page.add(kind, version, key, true);
  }

  private void readAhead(ValueRef later, RevisionClause wanted) {
    change.read(later);
    if (needsPrevious(wanted) && wanted.covers(VersionHeader.keyOfChange(later, key))) {
      reader.readAhead(item.change(metadata.id, change.previous));
    }
  }
}
