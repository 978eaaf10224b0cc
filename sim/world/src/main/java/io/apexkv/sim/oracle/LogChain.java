package io.apexkv.sim.oracle;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Streams;
import java.util.ArrayList;
import java.util.List;

/** One log as an oracle knows it: for every index its term and the hash of everything up to it. */
public final class LogChain {

  private static final long BEGIN = 0x4C6F67;

  private static final int PAGE_ENTRIES = 256;

  /** Terms and hashes in turn. Logs are copied often, and share all pages but the last. */
  private List<long[]> pages = new ArrayList<>();

  private int last;

  /** An empty log; the first index is 1. */
  public LogChain() {
    pages.add(new long[2 * PAGE_ENTRIES]);
    pages.getFirst()[1] = BEGIN;
  }

  /** The last index. */
  public long last() {
    return last;
  }

  /** The term at an index, 0 before the first. */
  public long term(long index) {
    return pages.get(at(index) / PAGE_ENTRIES)[slot(index)];
  }

  /** The hash of the log up to and including an index. */
  public long hash(long index) {
    return pages.get(at(index) / PAGE_ENTRIES)[slot(index) + 1];
  }

  /** Whether the log reaches this index and is the other one's up to there. */
  public boolean agrees(LogChain other, long index) {
    return index <= last && index <= other.last && hash(index) == other.hash(index);
  }

  /** The first index at which the logs differ, or one of them has no entry. */
  long firstDifference(LogChain other) {
    long index = 1;
    while (agrees(other, index)) {
      index++;
    }
    return index;
  }

  /** The first index that has the term of the last one. */
  long firstOfLastTerm() {
    int before = 0;
    int first = last;
    while (before + 1 < first) {
      int middle = (before + first) >>> 1;
      if (term(middle) < term(last)) {
        before = middle;
      } else {
        first = middle;
      }
    }
    return first;
  }

  /** Whether the log has an entry of this term at this index. */
  boolean has(long index, long term) {
    return index >= 0 && index <= last && term(index) == term;
  }

  /** Becomes a copy of another log up to an index. */
  void copy(LogChain other, long index) {
    last = other.at(index);
    pages = new ArrayList<>(other.pages.subList(0, last / PAGE_ENTRIES + 1));
    pages.add(pages.removeLast().clone());
  }

  /** Adds the next entry. */
  public void append(long term, long entryChecksum) {
    add(term, hashAt(last + 1L, term, entryChecksum));
  }

  private long hashAt(long index, long term, long entryChecksum) {
    return Streams.draw(hash(index - 1), 0, entryChecksum, term, index);
  }

  private void add(long term, long hash) {
    last++;
    if (slot(last) == 0) {
      pages.add(new long[2 * PAGE_ENTRIES]);
    }
    pages.getLast()[slot(last)] = term;
    pages.getLast()[slot(last) + 1] = hash;
  }

  /** Adds the next entry of another log, which agrees with this one up to here. */
  void appendFrom(LogChain other) {
    long index = last + 1L;
    add(other.term(index), other.hash(index));
  }

  /** Drops the entries at and above an index. */
  public void truncate(long from) {
    if (from <= last) {
      copy(this, Math.max(0, from - 1));
    }
  }

  private static int slot(long index) {
    return 2 * (int) (index % PAGE_ENTRIES);
  }

  private int at(long index) {
    Check.that(index >= 0 && index <= last, "the index is in the log", index);
    return (int) index;
  }
}
