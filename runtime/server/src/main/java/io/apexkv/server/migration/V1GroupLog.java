package io.apexkv.server.migration;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The indexes and terms of one group's Raft log on a disk format 1 node, without the payloads. */
final class V1GroupLog {

  /** Orders logs by how up to date they are (Raft, section 5.4.1). */
  static final Comparator<V1GroupLog> UP_TO_DATE =
      Comparator.comparingLong(V1GroupLog::lastTerm).thenComparingLong(V1GroupLog::lastIndex);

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
  boolean has(V1Entry entry) {
    return entry.index() <= lastIndex && termAt(entry.index()) == entry.term();
  }

  private long termAt(long index) {
    Map.Entry<Long, Start> start = starts.floorEntry(index);
    return start == null ? 0 : start.getValue().term();
  }

  /** Adds an entry; false if it can't follow the last one. */
  boolean append(V1Entry entry) {
    if (entry.index() != lastIndex + 1 || entry.term() < Math.max(1, lastTerm())) {
      return false;
    }
    if (entry.term() > lastTerm()) {
      starts.put(entry.index(), new Start(entry.term(), entry.logTimeMillis()));
    }
    lastIndex++;
    return true;
  }

  /** Removes the entries from an index on; false if the index is out of range. */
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
  boolean agreesWith(V1GroupLog other) {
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
