package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.KeySpan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Tables in the order of their keys. Each has the keys below the first one of the next.
 *
 * @param number tells it from the other runs of its group, until the next load
 * @param itemBytes of all its tables
 */
public record SortedRun(long number, List<SortedTable> tables, long itemBytes) {
  static SortedRun of(long number, List<SortedTable> tables) {
    long bytes = 0;
    for (SortedTable table : tables) {
      bytes += table.itemBytes();
    }
    return new SortedRun(number, List.copyOf(tables), bytes);
  }

  SortedRun plus(SortedTable last) {
    Check.that(
        KeySpan.compare(tables.getLast().firstKey(), last.firstKey()) < 0,
        "the tables of a run ascend");
    List<SortedTable> more = new ArrayList<>(tables);
    more.add(last);
    return of(number, more);
  }

  /**
   * The place of the last table that begins at or before a key; -1 if there is none.
   *
   * @param isBefore whether it must begin before the key
   */
  int floor(ByteBuffer key, int offset, int length, boolean isBefore) {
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
