package io.apexkv.kernel.store.table;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.RunsSummary;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The items with which a snapshot names its tables. They come before all its other items: first the
 * {@link RunsSummary}, then a row for each table, the newest run first.
 *
 * <pre>
 *   key: the first key · created: the sequence · changed: the place of the run
 *   value: fromOffset · itemBytes · topOffset · payloadBytes · crc · mostValueBytes, a u32 each
 *   with a list also: its offset u32 · end u32 · front u32
 *     · frontMillis u64 · renewFromMillis u64 · renewToMillis u64
 * </pre>
 *
 * An instance reads them from the items of a snapshot, which may come in pieces of any size.
 */
public final class TableRows {
  private static final int VALUE_BYTES = 6 * Integer.BYTES;
  private static final int LIST_BYTES = 3 * Integer.BYTES + 3 * Long.BYTES;

  /** Enough for a million tables. */
  private static final int MOST_BYTES = 64 << 20;

  private final long group;
  private long skippedBytes;
  private ByteBuffer rows = ByteBuffer.allocate(RunsSummary.BYTES);
  private boolean hasNone;

  /**
   * @param sessionBytes what comes before the items
   */
  public TableRows(long group, long sessionBytes) {
    this.group = group;
    skippedBytes = sessionBytes;
  }

  static int bytes(SortedTable table) {
    return Items.bytes(table.firstKey().capacity(), valueBytes(table));
  }

  private static int valueBytes(SortedTable table) {
    return VALUE_BYTES + (table.list().end() > 0 ? LIST_BYTES : 0);
  }

  /** Writes the rows of a group with so many keys and bytes, at the beginning of a buffer. */
  static void encode(
      ByteBuffer rows, Runs runs, long keys, long bytes, Function<SortedTable, TableList> lists) {
    RunsSummary.put(rows, keys, bytes, runs.rowsBytes());
    rows.position(RunsSummary.BYTES);
    for (int place = 0; place < runs.list().size(); place++) {
      for (SortedTable table : runs.list().get(place).tables()) {
        int row = rows.position();
        Items.beginRow(rows, row, table.firstKey(), valueBytes(table));
        Items.setHistory(rows, row, table.sequence(), place);
        rows.position(Items.valueOffset(rows, row));
        rows.putInt(table.fromOffset()).putInt(table.itemBytes()).putInt(table.topOffset());
        rows.putInt(table.payloadBytes()).putInt(table.crc()).putInt(table.mostValueBytes());
        if (table.list().end() > 0) {
          TableList list = lists.apply(table);
          rows.putInt(list.offset()).putInt(list.end()).putInt(list.front());
          rows.putLong(list.frontMillis())
              .putLong(list.renewFromMillis())
              .putLong(list.renewToMillis());
        }
      }
    }
  }

  /** Takes the next bytes of the payload. */
  public void add(ByteBuffer buffer, int offset, int length) {
    int done = (int) Math.min(skippedBytes, length);
    skippedBytes -= done;
    while (done < length && !hasNone && rows.hasRemaining()) {
      int bytes = Math.min(length - done, rows.remaining());
      rows.put(rows.position(), buffer, offset + done, bytes).position(rows.position() + bytes);
      done += bytes;
      if (rows.position() == RunsSummary.BYTES && rows.capacity() == RunsSummary.BYTES) {
        readSummary();
      }
    }
  }

  private void readSummary() {
    int bytes = RunsSummary.rowsBytes(rows, 0);
    hasNone = !RunsSummary.is(rows, 0) || bytes < RunsSummary.BYTES || bytes > MOST_BYTES;
    if (!hasNone) {
      rows = ByteBuffer.allocate(bytes).put(rows.flip());
    }
  }

  /** Whether the snapshot has rows, and all of them have come. */
  public boolean areWhole() {
    return !hasNone && !rows.hasRemaining();
  }

  /** The keys of the whole group, if the rows {@link #areWhole}. */
  public long keys() {
    return RunsSummary.keys(rows, 0);
  }

  /** The runs that they name; none unless they {@link #areWhole}. */
  public Runs runs() {
    List<SortedRun> runs = new ArrayList<>();
    List<SortedTable> tables = new ArrayList<>();
    int end = areWhole() ? rows.capacity() : 0;
    for (int row = RunsSummary.BYTES; row < end; row += Items.bytes(rows, row)) {
      if (Items.changed(rows, row) > runs.size()) {
        runs.add(SortedRun.of(runs.size(), tables));
        tables.clear();
      }
      tables.add(decode(group, rows, row));
    }
    if (!tables.isEmpty()) {
      runs.add(SortedRun.of(runs.size(), tables));
    }
    return new Runs(runs);
  }

  /** The table of one row that is not the summary. */
  public static SortedTable decode(long group, ByteBuffer buffer, int row) {
    long sequence = Items.created(buffer, row);
    int value = Items.valueOffset(buffer, row);
    return new SortedTable(
        SortedTable.file(group, sequence),
        sequence,
        KeySpan.copyOf(buffer, row + Items.HEADER_BYTES, Items.keyLength(buffer, row)),
        buffer.getInt(value),
        buffer.getInt(value + 4),
        buffer.getInt(value + 8),
        buffer.getInt(value + 12),
        buffer.getInt(value + 16),
        buffer.getInt(value + 20),
        Items.valueLength(buffer, row) > VALUE_BYTES
            ? decodeList(buffer, value + VALUE_BYTES)
            : TableList.NONE);
  }

  private static TableList decodeList(ByteBuffer buffer, int at) {
    return new TableList(
        buffer.getInt(at),
        buffer.getInt(at + 4),
        buffer.getInt(at + 8),
        buffer.getLong(at + 12),
        buffer.getLong(at + 20),
        buffer.getLong(at + 28));
  }
}
