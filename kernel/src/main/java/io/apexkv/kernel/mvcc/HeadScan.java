package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.mvcc.KeyCountCache.Segment;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;
import java.nio.ByteBuffer;

/**
 * Moves the cursor of a range read through the heads, with the help of the {@link KeyCountCache}.
 * It skips the segments whose counts suffice, and fills the gaps between segments with new ones.
 */
final class HeadScan {

  private final KeyspaceMetadata metadata;
  private final KeyspaceCursor cursor;
  private final KeyCountCache cache;
  private final Knobs knobs;

  /** The next head while the cursor is closed. In a gap, the start of the new segment. */
  private ByteBuffer position = KeySpan.OPEN;

  private ByteBuffer cursorEnd = KeySpan.OPEN;
  private ByteBuffer rangeEnd = KeySpan.OPEN;
  private boolean isOpen;
  private boolean isInGap;

  // The new segment so far.
  private long updatesAtOpen;
  private int heads;
  private int liveKeys;
  private long revision;

  HeadScan(KeyspaceMetadata metadata, KeyspaceCursor cursor, KeyCountCache cache, Knobs knobs) {
    this.metadata = metadata;
    this.cursor = cursor;
    this.cache = cache;
    this.knobs = knobs;
  }

  void begin(RevisionClause range) {
    position = cursor.lower.head(metadata.id, range.key()).copy();
    rangeEnd = cursor.upper.endOfHeads(metadata.id, range).copy();
    isOpen = false;
  }

  boolean isOpen() {
    return isOpen;
  }

  boolean isAtEnd() {
    return KeySpan.compare(position, rangeEnd) >= 0;
  }

  /** Points at the user key at which a closed cursor will open. */
  ByteRange nextKey(ByteRange key) {
    return cursor.lower.set(position, 0, position.capacity()).userKey(key);
  }

  /**
   * Skips cached segments while the cursor is closed, and returns their live keys.
   *
   * @param onlyCounts false if the read needs more rows, so that it can skip only empty segments
   */
  long skip(ChangeId bound, boolean onlyCounts) {
    long skipped = 0;
    int first = cache.search(position, position.capacity());
    int index = first;
    for (; !isAtEnd(); index++) {
      Segment segment = cache.get(index);
      if (segment == null || !segment.isValidAt(bound) || !canSkip(segment, onlyCounts)) {
        break;
      }
      skipped += segment.liveKeys;
      position = segment.to;
    }
    if (index > first) {
      cache.mergeCollected(first, metadata.gcRevision);
    }
    return skipped;
  }

  private boolean canSkip(Segment segment, boolean onlyCounts) {
    return segment.liveKeys == 0
        ? KeySpan.compare(segment.from, position) <= 0
        : onlyCounts && segment.from.equals(position) && KeySpan.compare(segment.to, rangeEnd) <= 0;
  }

  /** Opens the cursor on a gap, or on enough segments for this many rows. */
  void open(long rows) {
    int index = cache.search(position, position.capacity());
    Segment segment = cache.get(index);
    isInGap = segment == null || KeySpan.compare(position, segment.from) < 0;
    ByteBuffer end =
        segment == null ? rangeEnd : isInGap ? segment.from : endOfRows(segment, index, rows);
    cursorEnd = KeySpan.compare(end, rangeEnd) < 0 ? end : rangeEnd;
    cursor.open(position, position.capacity(), cursorEnd, cursorEnd.capacity(), true);
    isOpen = true;
    updatesAtOpen = cache.updates();
    beginSegment(position);
  }

  private ByteBuffer endOfRows(Segment first, int index, long rows) {
    ByteBuffer end = first.to;
    long left = Math.min(rows, knobs.get(Knob.MVCC_PAGE_VISITS));
    for (int next = index + 1; left > 0; next++) {
      Segment segment = cache.get(next);
      if (segment == null || segment.liveKeys == 0 || !segment.from.equals(end)) {
        break;
      }
      left -= segment.liveKeys;
      end = segment.to;
    }
    return end;
  }

  /** Counts the cursor's head. A segment describes the newest versions, whatever the read sees. */
  void visit(VersionHeader head) {
    if (isInGap && !knobs.allows(Knob.MVCC_SEGMENT_KEYS, heads)) {
      endSegment(KeySpan.keyOf(cursor.item()));
    }
    heads++;
    liveKeys += head.isLive() ? 1 : 0;
    revision = Math.max(revision, head.isLive() ? head.created : head.id.revision);
  }

  /** The page ends before this user key, whose head was not visited. */
  void stopBefore(ByteRange key) {
    endSegment(cursor.upper.head(metadata.id, key).copy());
  }

  /** The cursor has reached its end. A short rest of the range is not worth a segment. */
  void close() {
    if (!cursorEnd.equals(rangeEnd)) {
      endSegment(cursorEnd);
    }
    position = cursorEnd;
    isOpen = false;
  }

  private void endSegment(ByteBuffer end) {
    if (isInGap && KeySpan.compare(position, end) < 0) {
      cache.add(new Segment(position, end, liveKeys, revision), updatesAtOpen);
    }
    beginSegment(end);
  }

  private void beginSegment(ByteBuffer start) {
    position = start;
    heads = 0;
    liveKeys = 0;
    revision = 0;
  }
}
