package io.apexkv.kernel.store.table;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.store.wal.Sectors;
import java.nio.ByteBuffer;

/**
 * What a snapshot's row says of a table. Offsets count in the table's payload.
 *
 * @param sequence names it on every server, and is the stamp of its sectors
 * @param firstKey the lowest key that counts. A merge raises it when it has copied those below
 * @param fromOffset where the item with that key begins
 * @param itemBytes of the items from there on
 * @param topOffset where the top index begins, which ends the payload
 */
public record SortedTable(
    FileId file,
    long sequence,
    ByteBuffer firstKey,
    int fromOffset,
    int itemBytes,
    int topOffset,
    int payloadBytes,
    int crc,
    int mostValueBytes,
    TableList list) {
  /** The payload of one block of the disk. */
  public static final int PAGE_BYTES = Sectors.payloadCapacity(Sectors.BLOCK_BYTES);

  /** No snapshot has such a sequence, so a FETCH can name either. */
  private static final long SEQUENCE_BIT = 1L << 62;

  private static final int GROUP_SHIFT = 37;

  /** The sequence of a new table. All servers draw them, so most of it is random. */
  static long sequenceOf(long random) {
    return SEQUENCE_BIT | random >>> 2;
  }

  public static boolean isSequence(long sequence) {
    return sequence >= SEQUENCE_BIT;
  }

  static FileId file(long group, long sequence) {
    return new FileId(
        FileId.Kind.TABLE, group << GROUP_SHIFT | (sequence & ((1L << GROUP_SHIFT) - 1)));
  }

  /** The group to which the file of a table belongs. */
  public static long group(FileId file) {
    return file.id() >>> GROUP_SHIFT;
  }

  /** The least size of its file. */
  public long fileBytes() {
    return SnapshotWriter.fileBytes(payloadBytes);
  }

  /** Where in its file the sectors with payload end. */
  public long usedBytes() {
    long sectors = Math.ceilDiv(payloadBytes, Sectors.PAYLOAD_BYTES);
    return SnapshotWriter.fileOffset(0) + sectors * Sectors.SECTOR_BYTES;
  }

  /** Where its items and their indexes end. */
  int itemsEnd() {
    return list.end() > 0 ? list.offset() : topOffset;
  }

  /** The same without the items before this one. */
  SortedTable from(ByteBuffer key, int offset, int leftItemBytes) {
    return new SortedTable(
        file,
        sequence,
        key,
        offset,
        leftItemBytes,
        topOffset,
        payloadBytes,
        crc,
        mostValueBytes,
        list);
  }
}
