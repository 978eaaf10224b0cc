package io.apexkv.kernel.raft.log;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;

/**
 * The term of every entry of a log, kept as runs of equal terms: as many rows as there were
 * leaders, not entries. Terms never decrease along a log, which is what makes the searches right.
 */
final class TermRuns {

  /** First index of each run, ascending. */
  private final LongQueue starts = new LongQueue();

  /** Term of each run, ascending. */
  private final LongQueue terms = new LongQueue();

  private long firstIndex;
  private long lastIndex;
  private long termBeforeFirst;

  TermRuns() {
    reset(1, 0);
  }

  /** An empty log that begins at {@code first}. */
  void reset(long first, long termBefore) {
    starts.clear();
    terms.clear();
    firstIndex = first;
    lastIndex = first - 1;
    termBeforeFirst = termBefore;
  }

  void append(long term) {
    Check.that(term >= lastTerm(), "terms never decrease along a log", term);
    lastIndex++;
    if (terms.isEmpty() || term != terms.last()) {
      starts.addLast(lastIndex);
      terms.addLast(term);
    }
  }

  /** Entries of one term stand before the first entry, from an index on. */
  void prepend(long index, long termBefore) {
    if (!terms.isEmpty() && terms.first() == termBeforeFirst) {
      starts.set(0, index);
    } else {
      starts.addFirst(index);
      terms.addFirst(termBeforeFirst);
    }
    firstIndex = index;
    termBeforeFirst = termBefore;
  }

  /** Forgets the entries up to an index, which is in the log or the one before it. */
  void forgetTo(long index) {
    termBeforeFirst = termAt(index);
    firstIndex = index + 1;
    while (starts.size() > 1 && starts.get(1) <= firstIndex) {
      starts.removeFirst();
      terms.removeFirst();
    }
    if (!starts.isEmpty()) {
      starts.set(0, Math.max(starts.first(), firstIndex));
    }
  }

  void truncateFrom(long index) {
    lastIndex = index - 1;
    while (!starts.isEmpty() && starts.last() > lastIndex) {
      starts.removeLast();
      terms.removeLast();
    }
  }

  /** The term at an index from {@code firstIndex - 1} to {@code lastIndex}, or -1 outside. */
  long termAt(long index) {
    if (index == firstIndex - 1) {
      return termBeforeFirst;
    }
    if (index < firstIndex || index > lastIndex) {
      return -1;
    }
    // Searched from the end: nearly every question is about the newest run.
    int run = starts.size() - 1;
    while (starts.get(run) > index) {
      run--;
    }
    return terms.get(run);
  }

  long lastTerm() {
    return terms.isEmpty() ? termBeforeFirst : terms.last();
  }

  /**
   * The last index at or before {@code bound} whose term is not above {@code term}. The terms
   * before the first index are not known: any of them may be.
   */
  long lastIndexAtMost(long bound, long term) {
    long index = Math.min(bound, lastIndex);
    for (int run = starts.size() - 1; run >= 0 && index >= firstIndex; run--) {
      if (starts.get(run) <= index) {
        if (terms.get(run) <= term) {
          return index;
        }
        index = starts.get(run) - 1;
      }
    }
    return Math.min(index, firstIndex - 1);
  }
}
