package io.apexkv.kernel.store.lsm;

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
  static SortedRun of(long number, List<SsTable> tables) {
    long bytes = 0;
    for (SsTable table : tables) {
      bytes += table.itemBytes();
    }
    return new SortedRun(number, List.copyOf(tables), bytes);
  }

  SortedRun plus(SsTable last) {
    Check.that(
        KeySpan.compare(tables.getLast().firstKey(), last.firstKey()) < 0,
        "the tables of a run ascend");
    List<SsTable> more = new ArrayList<>(tables);
    more.add(last);
    return of(number, more);
  }

  /**
   * The position of the last table that begins at or before a key; -1 if there is none.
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
