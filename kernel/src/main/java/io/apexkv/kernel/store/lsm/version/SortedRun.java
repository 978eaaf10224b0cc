package io.apexkv.kernel.store.lsm.version;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A sorted run: SSTables with disjoint key ranges, in key order.
 *
 * @param number identifies the run within its group, until the next snapshot load
 * @param itemBytes the size of the items in all its tables
 */
public record SortedRun(long number, List<SsTable> tables, long itemBytes) {
  public static SortedRun of(long number, List<SsTable> tables) {
    long bytes = 0;
    for (SsTable table : tables) {
      bytes += table.itemBytes();
    }
    return new SortedRun(number, List.copyOf(tables), bytes);
  }

  SortedRun plus(SsTable table) {
    List<SsTable> more = new ArrayList<>(tables);
    int position = countBefore(table.firstKey());
    Check.that(
        position == more.size() || !more.get(position).firstKey().equals(table.firstKey()),
        "the tables of a run ascend");
    more.add(position, table);
    return of(number, more);
  }

  /** The tables that begin in an ascending range. */
  public SortedRun slice(KeySpan range) {
    int end = range.upper().capacity() == 0 ? tables.size() : countBefore(range.upper());
    return of(number, tables.subList(countBefore(range.lower()), end));
  }

  /** A copy in which a {@link #slice} is replaced by what a compaction has left of it. */
  public SortedRun replace(KeySpan range, SortedRun remainder) {
    int from = countBefore(range.lower());
    int count = slice(range).tables.size();
    List<SsTable> changed = new ArrayList<>(tables);
    if (count > 0) { // else the remainder lies beyond the range, and is unchanged
      changed.subList(from, from + count).clear();
      changed.addAll(from, remainder.tables);
    }
    return of(number, changed);
  }

  private int countBefore(ByteBuffer key) {
    return floor(key, 0, key.capacity(), true) + 1;
  }

  /**
   * The position of the last table that begins at or before a key; -1 if there is none.
   *
   * @param isBefore whether it must begin before the key
   */
  public int floor(ByteBuffer key, int offset, int length, boolean isBefore) {
    int low = 0;
    int high = tables.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      ByteBuffer first = tables.get(middle).firstKey();
      int order = Bytes.compare(first, 0, first.capacity(), key, offset, length);
      if (order < 0 || (order == 0 && !isBefore)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }
}
