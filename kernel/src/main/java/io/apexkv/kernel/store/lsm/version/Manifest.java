package io.apexkv.kernel.store.lsm.version;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ManifestHeader;
import io.apexkv.kernel.store.lsm.sstable.SecondaryIndex;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The manifest: the list of a group's live SSTables. It is stored as the first items of a snapshot:
 * the {@link ManifestHeader}, then a row for each table, newest run first.
 *
 * <pre>
 *   key: the first key · created: the sequence · changed: the position of the run
 *   value: fromOffset · itemBytes · topOffset · payloadBytes · crc · maxValueBytes, a u32 each
 *   with a secondary index also: its offset u32 · end u32 · liveOffset u32
 *     · liveMillis u64 · renewFromMillis u64 · renewToMillis u64
 * </pre>
 *
 * An instance decodes it incrementally from a snapshot's payload.
 */
public final class Manifest {
  private static final int VALUE_BYTES = 6 * Integer.BYTES;
  private static final int LIST_BYTES = 3 * Integer.BYTES + 3 * Long.BYTES;

  /** Enough for a million tables. */
  private static final int MAX_BYTES = 64 << 20;

  private final long group;
  private long skippedBytes;
  private ByteBuffer rows = ByteBuffer.allocate(ManifestHeader.BYTES);
  private boolean isAbsent;

  /**
   * @param sessionBytes what comes before the items
   */
  public Manifest(long group, long sessionBytes) {
    this.group = group;
    skippedBytes = sessionBytes;
  }

  static int bytes(SsTable table) {
    return Items.bytes(table.firstKey().capacity(), valueBytes(table));
  }

  private static int valueBytes(SsTable table) {
    return VALUE_BYTES + (table.secondaryIndex().end() > 0 ? LIST_BYTES : 0);
  }

  /** Encodes a manifest at the start of a buffer. */
  public static void encode(
      ByteBuffer rows,
      LsmVersion runs,
      long keys,
      long bytes,
      Function<SsTable, SecondaryIndex> lists) {
    ManifestHeader.put(rows, keys, bytes, runs.manifestBytes());
    rows.position(ManifestHeader.BYTES);
    for (int position = 0; position < runs.runs().size(); position++) {
      for (SsTable table : runs.runs().get(position).tables()) {
        int row = rows.position();
        Items.beginRow(rows, row, table.firstKey(), valueBytes(table));
        Items.setHistory(rows, row, table.sequence(), position);
        rows.position(Items.valueOffset(rows, row));
        rows.putInt(table.fromOffset()).putInt(table.itemBytes()).putInt(table.topOffset());
        rows.putInt(table.payloadBytes()).putInt(table.crc()).putInt(table.maxValueBytes());
        if (table.secondaryIndex().end() > 0) {
          SecondaryIndex index = lists.apply(table);
          rows.putInt(index.offset()).putInt(index.end()).putInt(index.liveOffset());
          rows.putLong(index.liveMillis())
              .putLong(index.renewFromMillis())
              .putLong(index.renewToMillis());
        }
      }
    }
  }

  /** The tables that the readable rows of a corrupt snapshot list. */
  public static LsmVersion listedIn(long group, List<ByteBuffer> readable) {
    TreeMap<Long, List<SsTable>> byRun = new TreeMap<>();
    for (ByteBuffer row : readable) {
      int valueBytes = Items.valueLength(row, 0);
      if (Items.created(row, 0) != 0
          && (valueBytes == VALUE_BYTES || valueBytes == VALUE_BYTES + LIST_BYTES)) {
        byRun
            .computeIfAbsent(Items.changed(row, 0), _ -> new ArrayList<>())
            .add(decode(group, row, 0));
      }
    }
    List<SortedRun> runs = new ArrayList<>();
    byRun.values().forEach(tables -> runs.add(SortedRun.of(runs.size(), tables)));
    return new LsmVersion(runs);
  }

  /**
   * Encodes a manifest for a corrupt snapshot, with estimated totals. All index entries count as
   * live again, because the items that made them stale may be lost.
   */
  public static ByteBuffer rebuild(
      SnapshotHeader header, List<ByteBuffer> readable, LsmVersion version) {
    boolean hasTotals = !readable.isEmpty() && ManifestHeader.is(readable.getFirst(), 0);
    long keys = hasTotals ? ManifestHeader.keys(readable.getFirst(), 0) : header.items();
    long bytes = hasTotals ? ManifestHeader.bytes(readable.getFirst(), 0) : header.itemBytes();
    ByteBuffer rows = ByteBuffer.allocate(version.manifestBytes());
    encode(
        rows,
        version,
        keys,
        bytes,
        table -> table.secondaryIndex().from(table.secondaryIndex().offset(), 0));
    return rows;
  }

  /** Takes the next bytes of the payload. */
  public void add(ByteBuffer buffer, int offset, int length) {
    int done = (int) Math.min(skippedBytes, length);
    skippedBytes -= done;
    while (done < length && !isAbsent && rows.hasRemaining()) {
      int bytes = Math.min(length - done, rows.remaining());
      rows.put(rows.position(), buffer, offset + done, bytes).position(rows.position() + bytes);
      done += bytes;
      if (rows.position() == ManifestHeader.BYTES && rows.capacity() == ManifestHeader.BYTES) {
        readHeader();
      }
    }
  }

  private void readHeader() {
    int bytes = ManifestHeader.manifestBytes(rows, 0);
    isAbsent = !ManifestHeader.is(rows, 0) || bytes < ManifestHeader.BYTES || bytes > MAX_BYTES;
    if (!isAbsent) {
      rows = ByteBuffer.allocate(bytes).put(rows.flip());
    }
  }

  /** Whether the snapshot has a manifest, and all of it was read. */
  public boolean isComplete() {
    return !isAbsent && !rows.hasRemaining();
  }

  /** The group's key count, if the manifest {@link #isComplete}. */
  public long keys() {
    return ManifestHeader.keys(rows, 0);
  }

  /** The decoded version; empty unless the manifest {@link #isComplete}. */
  public LsmVersion runs() {
    List<SortedRun> runs = new ArrayList<>();
    List<SsTable> tables = new ArrayList<>();
    int end = isComplete() ? rows.capacity() : 0;
    for (int row = ManifestHeader.BYTES; row < end; row += Items.bytes(rows, row)) {
      if (Items.changed(rows, row) > runs.size()) {
        runs.add(SortedRun.of(runs.size(), tables));
        tables.clear();
      }
      tables.add(decode(group, rows, row));
    }
    if (!tables.isEmpty()) {
      runs.add(SortedRun.of(runs.size(), tables));
    }
    return new LsmVersion(runs);
  }

  /** Decodes the row of one table. */
  public static SsTable decode(long group, ByteBuffer buffer, int row) {
    long sequence = Items.created(buffer, row);
    int value = Items.valueOffset(buffer, row);
    return new SsTable(
        SsTable.file(group, sequence),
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
            : SecondaryIndex.NONE);
  }

  private static SecondaryIndex decodeList(ByteBuffer buffer, int at) {
    return new SecondaryIndex(
        buffer.getInt(at),
        buffer.getInt(at + 4),
        buffer.getInt(at + 8),
        buffer.getLong(at + 12),
        buffer.getLong(at + 20),
        buffer.getLong(at + 28));
  }
}
