package io.apexkv.kernel.store.lsm.sstable;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.nio.ByteBuffer;

/**
 * The manifest's metadata of one SSTable. Offsets are relative to the table's payload.
 *
 * @param sequence identifies the table on every server, and is stamped on its sectors
 * @param firstKey the lowest live key. A compaction raises it as it consumes the table
 * @param fromOffset the offset of the item with that key
 * @param itemBytes the size of the items from there on
 * @param topOffset the offset of the top index, which ends the payload
 */
public record SsTable(
    FileId file,
    long sequence,
    ByteBuffer firstKey,
    int fromOffset,
    int itemBytes,
    int topOffset,
    int payloadBytes,
    int crc,
    int maxValueBytes,
    SecondaryIndex secondaryIndex) {
  /** The payload of one block of the disk. */
  public static final int PAGE_BYTES = Sectors.payloadCapacity(Sectors.BLOCK_BYTES);

  /** A longer data block has a single <em>large</em> item. Every lock is shorter. */
  public static final int MAX_SHARED_BLOCK_BYTES = 4 * PAGE_BYTES;

  /** No snapshot has such a sequence, so a FETCH can name either. */
  private static final long SEQUENCE_BIT = 1L << 62;

  private static final int GROUP_SHIFT = 37;

  /** The sequence of a new table. It is random, because servers choose sequences independently. */
  public static long sequenceOf(long random) {
    return SEQUENCE_BIT | random >>> 2;
  }

  public static boolean isSequence(long sequence) {
    return sequence >= SEQUENCE_BIT;
  }

  public static FileId file(long group, long sequence) {
    return new FileId(
        FileId.Kind.TABLE, group << GROUP_SHIFT | (sequence & ((1L << GROUP_SHIFT) - 1)));
  }

  /** The group to which the file of a table belongs. */
  public static long group(FileId file) {
    return file.id() >>> GROUP_SHIFT;
  }

  /** The minimum size of the file. */
  public long fileBytes() {
    return SnapshotWriter.fileBytes(payloadBytes);
  }

  /** Where in its file the sectors with payload end. */
  public long usedBytes() {
    long sectors = Math.ceilDiv(payloadBytes, Sectors.PAYLOAD_BYTES);
    return SnapshotWriter.fileOffset(0) + sectors * Sectors.SECTOR_BYTES;
  }

  /** Where its items and their indexes end. */
  public int itemsEnd() {
    return secondaryIndex.end() > 0 ? secondaryIndex.offset() : topOffset;
  }

  /**
   * Whether the secondary index stores references to items instead of their long keys. Its offsets
   * then count the blocks as a reader assembles them, so they exceed the stored index.
   */
  public boolean hasIndirectIndex() {
    return secondaryIndex.end() > topOffset;
  }

  /** A copy that is trimmed to start at this item. */
  public SsTable from(ByteBuffer key, int offset, int leftItemBytes) {
    return new SsTable(
        file,
        sequence,
        key,
        offset,
        leftItemBytes,
        topOffset,
        payloadBytes,
        crc,
        maxValueBytes,
        secondaryIndex);
  }
}
