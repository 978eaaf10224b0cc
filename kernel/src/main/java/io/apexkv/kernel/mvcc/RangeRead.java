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

  /** How much of a list of keys is prefetched. */
  private static final int LIST_AHEAD_BYTES = 4 << 10;

  private final KeyspaceMetadata metadata;
  private final KeyspaceCursor cursor;
  private final PointReader reader;
  private final ResponsePage page;
  private final MvccKey item = new MvccKey();
  private final ByteRange walked = new ByteRange();
  private final HeadScan heads;
  private final VersionChain chain;
  private final VersionHeader version;
  private final VersionHeader later = new VersionHeader();
  private final Consumer<ValueRef> toucher = this::touchValue;

  /** The read sees the changes before this id. */
  private final ChangeId bound = new ChangeId();

  private boolean isFull;
  private long count;

  // Offsets in a list of keys: the next key to read, and the next to prefetch.
  private int listedAt;
  private int prefetchedAt;

  RangeRead(
      KeyspaceMetadata metadata,
      ReadContext context,
      PointReader reader,
      ResponsePage page,
      HeadScan heads) {
    this.metadata = metadata;
    this.reader = reader;
    this.page = page;
    this.heads = heads;
    cursor = context.cursor();
    chain = new VersionChain(context, metadata);
    version = chain.version;
  }

  /** Returns the status. A read inside a revision also needs the previous revision. */
  int begin(RevisionClause range) {
    bound.set(range.number() == 0 ? metadata.revision : range.number(), range.position());
    chain.close();
    listedAt = 0;
    prefetchedAt = 0;
    isFull = false;
    count = 0;
    if (!range.isOneKey()) {
      heads.begin(range);
    }
    if (bound.lastWholeRevision() < metadata.oldest(range.has(RevisionClause.BEGUN))) {
      return RevisionAnswer.COMPACTED;
    }
    return bound.revision > metadata.revision ? RevisionAnswer.FUTURE : RevisionAnswer.OK;
  }

  /** Whether the page is done. */
  boolean resume(RevisionClause range) {
    boolean isDone =
        range.has(RevisionClause.LISTED)
            ? readListed(range)
            : range.isOneKey() ? readOne(range, range.key()) : readAll(range);
    page.setNumbers(count, 0);
    return isDone;
  }

  private boolean readOne(RevisionClause range, ByteRange key) {
    return chain.openKey(key) && chain.seekBefore(bound) && take(range, key);
  }

  private boolean readListed(RevisionClause range) {
    while (!isFull && range.listedKey(listedAt, walked)) {
      if (!chain.isOpen() && !page.mayVisit()) {
        return endBefore(walked);
      }
      if (!readOne(range, walked)) {
        prefetchedAt = Math.max(prefetchedAt, listedAt);
        while (!chain.isOpen()
            && prefetchedAt < listedAt + LIST_AHEAD_BYTES
            && range.listedKey(prefetchedAt, walked)) {
          reader.readAhead(item.head(metadata.id, walked));
          prefetchedAt += Integer.BYTES + walked.length();
        }
        return false;
      }
      page.visit();
      chain.close();
      listedAt += Integer.BYTES + walked.length();
    }
    return true;
  }

  private boolean readAll(RevisionClause range) {
    while (!isFull) {
      if (!heads.isOpen()) {
        count += heads.skip(bound, range.has(RevisionClause.COUNTS) && count >= range.amount());
        if (heads.isAtEnd()) {
          return true;
        }
        if (!page.mayVisit()) {
          return endBefore(heads.nextKey(walked));
        }
        heads.open(range.amount() - count);
      }
      if (!readHeads(range)) {
        return false;
      }
    }
    return true;
  }

  /** Returns true when the cursor is at its end, or the page is full. */
  private boolean readHeads(RevisionClause range) {
    for (; cursor.peek() == State.ITEM; cursor.advance()) {
      ByteRange key = MvccKey.keyOfHead(cursor.item(), walked);
      if (!chain.isOpen()) {
        if (!page.mayVisit()) {
          return yieldBefore(key);
        }
        visitHead(range);
      }
      if (!chain.seekBefore(bound) || !take(range, key)) {
        cursor.lookAhead(this::readAhead);
        return false;
      }
      chain.close();
      if (isFull) {
        return true;
      }
    }
    if (cursor.peek() == State.END) {
      heads.close();
      page.visit();
      return true;
    }
    return cursor.isPaused() && yieldBefore(cursor.resumeUserKey(walked));
  }

  private void visitHead(RevisionClause range) {
    if (range.has(RevisionClause.DETAILS)) {
      cursor.previewPage(range.amount() - count, toucher);
    }
    page.visit();
    chain.open(cursor.item());
    heads.visit(version);
  }

  private boolean yieldBefore(ByteRange key) {
    heads.stopBefore(key);
    return endBefore(key);
  }

  private boolean take(RevisionClause range, ByteRange key) {
    boolean withValue = range.has(RevisionClause.DETAILS);
    if (version.isLive() && count < range.amount()) {
      boolean withSize = range.has(RevisionClause.SIZES);
      int bytes = withSize ? Integer.BYTES : withValue ? version.valueBytes : 0;
      if (!page.fits(key.length() + bytes)) {
        return endBefore(key);
      }
      if (withSize) {
        int at = page.addRow(RevisionRow.SIZE, version, key, bytes);
        page.payload().putInt(at, version.valueBytes);
      } else if (!page.add(RevisionRow.VERSION, version, key, withValue)) {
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
    if (VersionHeader.isLive(head)) {
      later.read(head);
      reader.touch(item.part(metadata.id, later, 0));
    }
  }

  private void readAhead(ValueRef head) {
    later.read(head);
    chain.readAhead(later, bound, /* needsValue= */ false);
  }
}
