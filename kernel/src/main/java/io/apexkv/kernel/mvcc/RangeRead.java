package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRow;
import java.util.function.Consumer;

/**
 * Builds one page of a range read (RANGE). It scans the heads, and follows each version chain back
 * to the requested revision.
 */
final class RangeRead {

  private final KeyspaceMetadata metadata;
  private final KeyspaceCursor cursor;
  private final PointReader reader;
  private final ResponsePage page;
  private final MvccKey item = new MvccKey();
  private final ByteRange walked = new ByteRange();
  private final VersionHeader version = new VersionHeader();
  private final VersionHeader later = new VersionHeader();
  private final Consumer<ValueRef> toucher = this::touchValue;

  /** The read sees the changes before this id. */
  private final ChangeId bound = new ChangeId();

  /** Whether {@link #version} belongs to the current key. */
  private boolean hasHead;

  private boolean isFull;
  private long count;

  RangeRead(
      KeyspaceMetadata metadata, KeyspaceCursor cursor, PointReader reader, ResponsePage page) {
    this.metadata = metadata;
    this.cursor = cursor;
    this.reader = reader;
    this.page = page;
  }

  /** Returns the status. A read inside a revision also needs the previous revision. */
  int begin(RevisionClause range) {
    bound.set(range.number() == 0 ? metadata.revision : range.number(), range.position());
    hasHead = false;
    isFull = false;
    count = 0;
    if (!range.isOneKey()) {
      cursor.beginHeads(metadata.id, range);
    }
    long needed = bound.position == RevisionClause.WHOLE ? bound.revision : bound.revision - 1;
    if (needed < metadata.oldest(range.has(RevisionClause.BEGUN))) {
      return RevisionAnswer.COMPACTED;
    }
    return bound.revision > metadata.revision ? RevisionAnswer.FUTURE : RevisionAnswer.OK;
  }

  /** Whether the page is done. */
  boolean resume(RevisionClause range) {
    boolean isDone = range.isOneKey() ? readOne(range) : readAll(range);
    page.setNumbers(count, 0);
    return isDone;
  }

  private boolean readOne(RevisionClause range) {
    if (!hasHead && reader.fetch(item.head(metadata.id, range.key()))) {
      version.read(reader.item());
      hasHead = true;
    }
    return hasHead && seekVersion() && take(range, range.key());
  }

  private boolean readAll(RevisionClause range) {
    for (; !isFull && cursor.peek() == State.ITEM; cursor.advance()) {
      ByteRange key = MvccKey.keyOfHead(cursor.item(), walked);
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
      hasHead = !seekVersion() || !take(range, key);
      if (hasHead) {
        cursor.lookAhead(head -> readAhead(head, range));
        return false;
      }
    }
    return isFull
        || cursor.peek() == State.END
        || (cursor.isPaused() && endBefore(cursor.resumeUserKey(walked)));
  }

  /**
   * Only tombstones are collected while a read can reach them, so a missing version means absent.
   */
  private boolean seekVersion() {
    while (!version.id.isBefore(bound)) {
      ChangeId next = version.skip.isBefore(bound) ? version.previous : version.skip;
      if (!next.isNone() && !reader.fetch(item.change(metadata.id, next))) {
        return false;
      }
      version.read(next.isNone() ? null : reader.item());
      page.visit();
    }
    return true;
  }

  private boolean take(RevisionClause range, ByteRange key) {
    boolean withValue = range.has(RevisionClause.DETAILS);
    if (version.isLive() && count < range.amount()) {
      if (!page.fits(key.length() + (withValue ? version.valueBytes : 0))) {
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
    reader.touch(item.part(metadata.id, later, 0));
  }

  private void readAhead(ValueRef head, RevisionClause range) {
    later.read(head);
    if (!later.id.isBefore(bound)) {
      reader.readAhead(item.change(metadata.id, later.previous));
    } else if (later.isLive() && count < range.amount() && range.has(RevisionClause.DETAILS)) {
      reader.readAhead(item.part(metadata.id, later, 0));
    }
  }
}
