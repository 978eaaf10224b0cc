package io.apexkv.server.migration;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Which entries one node has of one group: the index and the term of each, but not its content. */
final class OldGroupLog {

  /** Orders logs by how up to date they are (Raft, section 5.4.1). */
  static final Comparator<OldGroupLog> UP_TO_DATE =
      Comparator.comparingLong(OldGroupLog::lastTerm).thenComparingLong(OldGroupLog::lastIndex);

  /** The first entry of a term. Its log time tells two clusters with the same id apart. */
  private record Start(long term, long logTimeMillis) {}

  /** By index. */
  private final NavigableMap<Long, Start> starts = new TreeMap<>();

  private long lastIndex;

  long lastIndex() {
    return lastIndex;
  }

  long lastTerm() {
    return termAt(lastIndex);
  }

  /** Whether an entry is in this log. An index and a term name one entry (Raft, section 5.3). */
  boolean has(OldEntry entry) {
    return entry.index() <= lastIndex && termAt(entry.index()) == entry.term();
  }

  private long termAt(long index) {
    Map.Entry<Long, Start> start = starts.floorEntry(index);
    return start == null ? 0 : start.getValue().term();
  }

  /** Adds an entry; false if it can't follow the last one. */
  boolean append(OldEntry entry) {
    if (entry.index() != lastIndex + 1 || entry.term() < Math.max(1, lastTerm())) {
      return false;
    }
    if (entry.term() > lastTerm()) {
      starts.put(entry.index(), new Start(entry.term(), entry.logTimeMillis()));
    }
    lastIndex++;
    return true;
  }

  /** Removes the entries from an index on; false if the log has no such place. */
  boolean truncate(long fromIndex) {
    if (fromIndex < 1 || fromIndex > lastIndex + 1) {
      return false;
    }
    starts.tailMap(fromIndex).clear();
    lastIndex = fromIndex - 1;
    return true;
  }

  /**
   * Whether both logs can be of one cluster. A term has one leader, so two logs with entries of a
   * term are equal up to its first entry.
   */
  boolean agreesWith(OldGroupLog other) {
    Map<Long, Long> otherIndexes = new TreeMap<>();
    other.starts.forEach((index, start) -> otherIndexes.put(start.term(), index));
    for (Map.Entry<Long, Start> start : starts.descendingMap().entrySet()) {
      Long otherIndex = otherIndexes.get(start.getValue().term());
      if (otherIndex != null) {
        return starts.headMap(start.getKey(), true).equals(other.starts.headMap(otherIndex, true));
      }
    }
    return true;
  }
}
