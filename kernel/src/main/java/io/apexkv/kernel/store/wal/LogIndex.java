package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.base.Check;
import java.util.Arrays;

/**
 * Where on disk the entries of one group are, and their terms.
 *
 * <p>A <em>mark</em> says: from this index on, look from this batch on. There is one for each 64
 * KiB of log or so, at the first batch of each segment, and at the first batch after a truncation;
 * so between two marks batches stand behind one another in one segment and hold each index once. 16
 * bytes for 64 KiB: an index of 8 GiB of log takes 2 MiB a group.
 *
 * <p>Entries before the first mark are parked ({@link ParkedChain}).
 *
 * <p>Terms are kept as runs, of which there are as many as the log has terms.
 */
final class LogIndex {

  /** Log between two marks of a group, in bytes. */
  static final int MARK_SPACING_BYTES = 64 << 10;

  private static final int SMALLEST_CAPACITY = 16;

  private long firstIndex;
  private long termBeforeFirst;

  /** The last entry that is there; firstIndex - 1 if there is none. */
  private long lastIndex;

  private long[] markIndexes = new long[SMALLEST_CAPACITY];
  private long[] markPositions = new long[SMALLEST_CAPACITY];
  private int marks;

  private long[] runIndexes = new long[SMALLEST_CAPACITY];
  private long[] runTerms = new long[SMALLEST_CAPACITY];
  private int runs;

  private final LogHoles holes = new LogHoles();

  /** Set by a truncation: what comes next stands behind void entries of the same indexes. */
  private boolean markNext = true;

  LogIndex(long firstIndex, long termBeforeFirst) {
    this.firstIndex = firstIndex;
    this.termBeforeFirst = termBeforeFirst;
    this.lastIndex = firstIndex - 1;
  }

  /** The place of a batch in one number. */
  static long position(long segment, int offset) {
    return segment << 32 | offset;
  }

  static long segmentOf(long position) {
    return position >>> 32;
  }

  static int offsetOf(long position) {
    return (int) position;
  }

  long firstIndex() {
    return firstIndex;
  }

  long lastIndex() {
    return lastIndex;
  }

  /** The entries that the marks do not lead to. */
  LogHoles holes() {
    return holes;
  }

  boolean holds(long index) {
    return index >= firstIndex && index <= lastIndex;
  }

  /** Whether the shared log has an entry. */
  boolean isLogged(long index) {
    return marks > 0 && index >= markIndexes[0] && index <= lastIndex;
  }

  /** The term of the last entry, or of the one before the first if there is none. */
  long lastTerm() {
    return runs == 0 ? termBeforeFirst : runTerms[runs - 1];
  }

  /** The term of the entry before one that is there, or before the end. */
  long termBefore(long index) {
    int run = runs - 1;
    while (run >= 0 && runIndexes[run] >= index) {
      run--;
    }
    return run < 0 ? termBeforeFirst : runTerms[run];
  }

  /** Entries of one term that follow the last one, in the batch at the position. */
  void append(long index, long count, long term, long position) {
    Check.that(index == lastIndex + 1, "entries follow the last one", index);
    if (markNext || isFar(position)) {
      mark(index, position);
    }
    if (runs == 0 || runTerms[runs - 1] != term) {
      insertRun(runs, index, term);
    }
    lastIndex = index + count - 1;
  }

  /** Parked entries of one term stand before the first entry, from an index on. */
  void prepend(long index, long termBefore) {
    if (runs > 0 && runTerms[0] == termBeforeFirst) {
      runIndexes[0] = index;
    } else {
      insertRun(0, index, termBeforeFirst);
    }
    firstIndex = index;
    termBeforeFirst = termBefore;
  }

  private void insertRun(int run, long index, long term) {
    if (runs == runIndexes.length) {
      runIndexes = Arrays.copyOf(runIndexes, 2 * runs);
      runTerms = Arrays.copyOf(runTerms, 2 * runs);
    }
    System.arraycopy(runIndexes, run, runIndexes, run + 1, runs - run);
    System.arraycopy(runTerms, run, runTerms, run + 1, runs - run);
    runIndexes[run] = index;
    runTerms[run] = term;
    runs++;
  }

  /** Entries from this index on are void. */
  void truncate(long fromIndex) {
    Check.that(fromIndex >= firstIndex, "a truncation leaves what was compacted alone", fromIndex);
    if (fromIndex > lastIndex) {
      return;
    }
    while (marks > 0 && markIndexes[marks - 1] >= fromIndex) {
      marks--;
    }
    while (runs > 0 && runIndexes[runs - 1] >= fromIndex) {
      runs--;
    }
    holes.remove(fromIndex, lastIndex);
    lastIndex = fromIndex - 1;
    markNext = true;
  }

  /**
   * Earlier segments are not needed any more.
   *
   * @param firstParked from this index on, their entries are parked and stay
   * @return whether the first index has changed
   */
  boolean forgetBefore(long segment, long firstParked) {
    int gone = 0;
    while (gone < marks && segmentOf(markPositions[gone]) < segment) {
      gone++;
    }
    if (gone > 0) {
      marks -= gone;
      System.arraycopy(markIndexes, gone, markIndexes, 0, marks);
      System.arraycopy(markPositions, gone, markPositions, 0, marks);
      markNext |= marks == 0;
    }
    long newFirst = Math.min(firstParked, marks == 0 ? lastIndex + 1 : markIndexes[0]);
    if (newFirst <= firstIndex) {
      return false;
    }
    termBeforeFirst = termBefore(newFirst);
    holes.remove(firstIndex, newFirst - 1);
    firstIndex = newFirst;
    forgetRuns();
    return true;
  }

  /** Drops the runs of terms that end before the first entry, and cuts the one that it is in. */
  private void forgetRuns() {
    int gone = 0;
    while (gone < runs && endOfRun(gone) < firstIndex) {
      gone++;
    }
    runs -= gone;
    System.arraycopy(runIndexes, gone, runIndexes, 0, runs);
    System.arraycopy(runTerms, gone, runTerms, 0, runs);
    if (runs > 0) {
      runIndexes[0] = Math.max(runIndexes[0], firstIndex);
    }
  }

  private long endOfRun(int run) {
    return run + 1 < runs ? runIndexes[run + 1] - 1 : lastIndex;
  }

  /** The last entry that stands before a segment; 0 if none does. */
  long lastIndexBefore(long segment) {
    int mark = 0;
    while (mark < marks && segmentOf(markPositions[mark]) < segment) {
      mark++;
    }
    return mark == 0 ? 0 : lastOf(mark - 1);
  }

  /** The mark from which to look for an entry that is there. */
  int markOf(long index) {
    Check.that(isLogged(index), "the entry is in the log", index);
    int low = 0;
    int high = marks - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (markIndexes[middle] <= index) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  long positionOf(int mark) {
    return markPositions[mark];
  }

  /** The last index that is found from this mark on, before the next one. */
  long lastOf(int mark) {
    return mark + 1 < marks ? markIndexes[mark + 1] - 1 : lastIndex;
  }

  /** Checks the marks and the runs of terms. Batches lie between the two positions. */
  void audit(long firstPosition, long lastPosition) {
    for (int i = 0; i < marks; i++) {
      long position = markPositions[i];
      Check.that(holds(markIndexes[i]) && markIndexes[i] <= lastOf(i), "marks ascend", i);
      Check.that(position >= firstPosition && position <= lastPosition, "a mark is in the log", i);
      Check.that(i == 0 || markPositions[i - 1] <= position, "later entries are written later", i);
    }
    Check.that(runs == 0 ? !holds(firstIndex) : runIndexes[0] == firstIndex, "entries have terms");
    for (int i = 0; i < runs; i++) {
      Check.that(runIndexes[i] <= endOfRun(i), "each run of terms has an entry", i);
      Check.that(runTerms[i] >= termBefore(runIndexes[i]), "terms ascend", runTerms[i]);
    }
  }

  private boolean isFar(long position) {
    long marked = markPositions[marks - 1];
    return segmentOf(position) != segmentOf(marked)
        || offsetOf(position) - offsetOf(marked) >= MARK_SPACING_BYTES;
  }

  private void mark(long index, long position) {
    if (marks == markIndexes.length) {
      markIndexes = Arrays.copyOf(markIndexes, 2 * marks);
      markPositions = Arrays.copyOf(markPositions, 2 * marks);
    }
    markIndexes[marks] = index;
    markPositions[marks] = position;
    marks++;
    markNext = false;
  }
}
