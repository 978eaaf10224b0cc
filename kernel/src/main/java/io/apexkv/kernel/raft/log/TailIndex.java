package io.apexkv.kernel.raft.log;

import io.apexkv.kernel.base.LongQueue;

/**
 * Which of a group's entries are in memory, where, and how large: a row for each of the last
 * entries of the log, without a gap.
 */
final class TailIndex {

  private static final long NO_MARK = Long.MAX_VALUE;

  private final EntryTail tail;

  /** Ascending, since an entry that replaces another one is written behind everything. */
  private final LongQueue positions = new LongQueue();

  /** Bytes of all entries of the group's log before this one, counted from some zero. */
  private final LongQueue starts = new LongQueue();

  /** The index of the first row. */
  private long firstIndex = 1;

  /** Where the next entry starts, in the terms of {@code starts}. */
  private long end;

  /** The last entry without a row that is not behind the next one to apply, and its start. */
  private long markIndex = NO_MARK;

  private long markStart;

  TailIndex(EntryTail tail) {
    this.tail = tail;
  }

  /** Forgets everything; the next entry has this index. */
  void reset(long nextIndex) {
    positions.clear();
    starts.clear();
    firstIndex = nextIndex;
    markIndex = NO_MARK;
  }

  /** Adds a row, and drops those of entries that have left memory. */
  void append(long position, int bytes, long appliedIndex) {
    while (!positions.isEmpty() && positions.first() < tail.base()) {
      leave(appliedIndex);
    }
    positions.addLast(position);
    starts.addLast(end);
    end += bytes;
  }

  /** All entries count as having left memory. */
  void leaveAll(long appliedIndex) {
    while (!positions.isEmpty()) {
      leave(appliedIndex);
    }
  }

  private void leave(long appliedIndex) {
    if (markIndex == NO_MARK || firstIndex <= appliedIndex + 1) {
      markIndex = firstIndex;
      markStart = starts.first();
    }
    removeFirst();
  }

  /** An entry of so many bytes is applied. If it has no row, the mark moves behind it. */
  void applied(long index, int bytes) {
    if (index == markIndex && index < firstIndex) {
      markIndex++;
      markStart += bytes;
    }
  }

  /** Entries of so many bytes, from an index on, stand before all that it has ever had. */
  void prepend(long index, long bytes) {
    markStart = (markIndex == NO_MARK ? startOf(firstIndex) : markStart) - bytes;
    markIndex = index;
  }

  /** Drops the rows up to an index. */
  void forgetTo(long index) {
    while (!positions.isEmpty() && firstIndex <= index) {
      removeFirst();
    }
    firstIndex = Math.max(firstIndex, index + 1);
  }

  /** Drops the rows at and above an index. */
  void truncateFrom(long index) {
    while (!positions.isEmpty() && firstIndex + positions.size() > index) {
      positions.removeLast();
      end = starts.removeLast();
    }
    if (positions.isEmpty()) {
      firstIndex = index;
    }
  }

  /** Whether the entry is in memory. */
  boolean holds(long index) {
    long place = index - firstIndex;
    return place >= 0 && place < positions.size() && positions.get((int) place) >= tail.base();
  }

  long position(long index) {
    return positions.get((int) (index - firstIndex));
  }

  /** The bytes of one entry that is in memory. */
  int bytes(long index) {
    return (int) (startOf(index + 1) - startOf(index));
  }

  /**
   * The bytes from one entry to the end of the log; of what is in memory, if it reaches further.
   */
  long bytesFrom(long index) {
    return end - startOf(Math.max(index, firstIndex));
  }

  /**
   * The bytes from the next entry to apply up to another, exclusive. If the entry has lost its row,
   * some before it count too; {@link Long#MAX_VALUE} if not even that is known.
   */
  long bytesBetween(long index, long endIndex) {
    long endStart = startOf(Math.max(endIndex, firstIndex));
    if (index >= firstIndex) {
      return endStart - startOf(index);
    }
    return index >= markIndex ? endStart - markStart : Long.MAX_VALUE;
  }

  private void removeFirst() {
    positions.removeFirst();
    starts.removeFirst();
    firstIndex++;
  }

  private long startOf(long index) {
    long place = index - firstIndex;
    return place < starts.size() ? starts.get((int) place) : end;
  }
}
