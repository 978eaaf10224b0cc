package io.apexkv.kernel.store.wal;

import static io.apexkv.kernel.store.wal.BatchFormat.*;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;

/**
 * Gathers the records of one batch, straight in its sectors.
 *
 * <p>They stand behind the directory of the previous batch. Only when all are there, it is known
 * whether the batch starts a segment. Then, once in a segment, they move to make room for the heads
 * of all groups; the largest size of these is kept free.
 */
final class BatchWriter {

  private static final int ENTRIES_HEAD_BYTES = RECORD_HEADER_BYTES + ENTRIES_HEADER_BYTES;
  private static final int MOST_RECORD_BYTES = RECORD_HEADER_BYTES + HARD_STATE_BYTES;

  private final ByteBuffer batch;
  private final ByteBuffer prefix;

  /** A record that is no ENTRIES, until it is in its sectors. */
  private final ByteBuffer record = ByteBuffer.allocate(MOST_RECORD_BYTES);

  /** What stands before the entries of the ENTRIES record that is {@link #openEntries}. */
  private final ByteBuffer entriesHead = ByteBuffer.allocate(ENTRIES_HEAD_BYTES);

  /** Bytes of payload in the largest batch. */
  private final int payloadBytes;

  /** How many groups have a head at the start of a segment. */
  private int groups;

  /** What this batch may hold: the capacity, or less at the end of a log that can't grow. */
  private int room;

  private Directory directory = new Directory();

  /** That of the last durable batch. */
  private Directory previousDirectory = new Directory();

  private int recordsBytes;
  private int recordCount;
  private boolean hasHardState;

  /** Where in the records the last one begins if it is an ENTRIES record, else -1. */
  private int openEntries = -1;

  private long openEntriesNext;

  /**
   * An empty batch.
   *
   * @param batch a chunk for its sectors, which holds {@code maxBatchBytes}
   */
  BatchWriter(ByteBuffer batch, int maxBatchBytes, int groups) {
    this.batch = batch;
    this.groups = groups;
    this.prefix = ByteBuffer.allocate(mostPrefixBytes(groups + 2));
    this.payloadBytes = Sectors.payloadCapacity(maxBatchBytes);
    this.room = capacity();
  }

  private static int mostPrefixBytes(int heads) {
    int headBytes = heads * (RECORD_HEADER_BYTES + GROUP_HEAD_BYTES);
    return HEADER_BYTES + Directory.MAX_ROWS * Directory.ROW_BYTES + headBytes;
  }

  /** Bytes of records that a batch holds; an entry that fits alone fits into every empty batch. */
  private int capacity() {
    return payloadBytes - mostPrefixBytes(groups);
  }

  /** So many groups have a head from now on; to be told before the next batch is bounded. */
  void heads(int count) {
    groups = count;
  }

  /** The batch to be staged may be as large as any. */
  void unbound() {
    room = capacity();
  }

  /**
   * The batch to be staged has to fit into what is left of its segment.
   *
   * @param bytes left there, not from its start on
   */
  void bound(int bytes) {
    int left = Sectors.payloadCapacity(bytes) - prefixBytes(false);
    room = Math.min(capacity(), left);
  }

  /** Whether the batch, as long as it is empty, can hold so many hard states. */
  boolean holdsHardStates(int count) {
    return count * (RECORD_HEADER_BYTES + HARD_STATE_BYTES) <= room;
  }

  boolean isEmpty() {
    return recordCount == 0;
  }

  boolean hasHardState() {
    return hasHardState;
  }

  /** The runs of entries staged so far. */
  Directory directory() {
    return directory;
  }

  /** Begins the next batch: the last one is durable. */
  void next() {
    follow(directory, previousDirectory);
  }

  /** Begins the first batch behind one with this directory, which recovery found. */
  void follow(Directory last) {
    follow(last, directory);
  }

  private void follow(Directory last, Directory spare) {
    previousDirectory = last;
    directory = spare;
    directory.clear();
    recordsBytes = 0;
    recordCount = 0;
    hasHardState = false;
    openEntries = -1;
  }

  boolean hardState(long group, long term, long votedFor, long life) {
    record.putLong(RECORD_HEADER_BYTES, term);
    record.putLong(RECORD_HEADER_BYTES + 8, votedFor);
    record.putLong(RECORD_HEADER_BYTES + 16, life);
    boolean fits = record(HARD_STATE, HARD_STATE_BYTES, group);
    hasHardState |= fits;
    return fits;
  }

  boolean truncate(long group, long fromIndex, long termBefore) {
    return cut(TRUNCATE, group, fromIndex, termBefore);
  }

  boolean start(long group, long firstIndex, long termBefore) {
    return cut(LOG_START, group, firstIndex, termBefore);
  }

  private boolean cut(int type, long group, long index, long termBefore) {
    record.putLong(RECORD_HEADER_BYTES, index);
    record.putLong(RECORD_HEADER_BYTES + 8, termBefore);
    return record(type, TRUNCATE_BYTES, group);
  }

  /** Stages whole entries from the front, as many as fit; returns how many. */
  int entries(long group, long firstIndex, int count, ByteBuffer source, int offset, int length) {
    boolean open = continues(group, firstIndex);
    int headBytes = open ? 0 : ENTRIES_HEAD_BYTES;
    int left = room - recordsBytes - headBytes;
    int taken = 0;
    int bytes = 0;
    while (taken < count && bytes + ENTRY_HEADER_BYTES <= length) {
      long entryBytes = entryBytes(source, offset + bytes);
      boolean fits = bytes + entryBytes <= Math.min(left, length);
      if (!fits || !directory.add(group, firstIndex + taken, entryTerm(source, offset + bytes))) {
        break;
      }
      directory.has(isPlain(group, source, offset + bytes));
      bytes += (int) entryBytes;
      taken++;
    }
    if (taken == 0) {
      return 0;
    }
    if (!open) {
      openEntries = recordsBytes;
      putRecordHeader(entriesHead, 0, ENTRIES, ENTRIES_HEADER_BYTES, group);
      entriesHead.putLong(RECORD_HEADER_BYTES, firstIndex);
      entriesHead.putLong(RECORD_HEADER_BYTES + 8, 0);
      recordsBytes += headBytes;
      recordCount++;
    }
    openEntriesNext = firstIndex + taken;
    add(entriesHead, RECORD_BODY_BYTES_AT, bytes);
    add(entriesHead, RECORD_HEADER_BYTES + 8, taken);
    put(entriesHead, 0, ENTRIES_HEAD_BYTES, openEntries);
    put(source, offset, bytes, recordsBytes);
    recordsBytes += bytes;
    return taken;
  }

  /** Stages whole entries for holes, from the buffer's start, as many as fit; returns how many. */
  int fill(long group, long firstIndex, int count, ByteBuffer source) {
    int left = room - recordsBytes - ENTRIES_HEAD_BYTES;
    int taken = 0;
    int bytes = 0;
    while (taken < count && bytes + entryBytes(source, bytes) <= left) {
      bytes += (int) entryBytes(source, bytes);
      taken++;
    }
    if (taken > 0) {
      putRecordHeader(entriesHead, 0, FILL, ENTRIES_HEADER_BYTES + bytes, group);
      entriesHead.putLong(RECORD_HEADER_BYTES, firstIndex);
      entriesHead.putLong(RECORD_HEADER_BYTES + 8, (long) taken << 32);
      put(entriesHead, 0, ENTRIES_HEAD_BYTES, recordsBytes);
      put(source, 0, bytes, recordsBytes + ENTRIES_HEAD_BYTES);
      recordsBytes += ENTRIES_HEAD_BYTES + bytes;
      recordCount++;
      openEntries = -1;
    }
    return taken;
  }

  /** Bytes on disk of the batch, with or without the heads that start a segment. */
  int sectoredBytes(boolean startsSegment) {
    return Sectors.sectoredBytes(prefixBytes(startsSegment) + recordsBytes);
  }

  /**
   * Completes the batch and stamps its sectors.
   *
   * @param file of the segment
   * @param previous the last durable batch
   * @param heads every group's state before this batch, in ascending order, if it starts a segment
   * @return their bytes, a multiple of 4,096
   */
  int build(
      Sectors sectors,
      long segment,
      FileId file,
      int fileOffset,
      long sequence,
      BatchRef previous,
      GroupLog[] heads) {
    boolean startsSegment = fileOffset == 0;
    int prefixBytes = prefixBytes(startsSegment);
    int contentBytes = prefixBytes + recordsBytes;
    prefix.putInt(MAGIC_AT, MAGIC);
    prefix.putShort(VERSION_AT, (short) VERSION);
    boolean followsPlain = previous.sequence != 0 && previousDirectory.isPlain();
    int flags = (startsSegment ? STARTS_SEGMENT : 0) | (followsPlain ? FOLLOWS_PLAIN : 0);
    prefix.putShort(FLAGS_AT, (short) flags);
    prefix.putInt(CONTENT_BYTES_AT, contentBytes);
    prefix.putInt(RECORDS_AT, recordCount + (startsSegment ? groups : 0));
    prefix.putLong(SEQUENCE_AT, sequence);
    prefix.putLong(PREVIOUS_SEQUENCE_AT, previous.sequence);
    prefix.putLong(PREVIOUS_SEGMENT_AT, previous.segment);
    prefix.putInt(PREVIOUS_OFFSET_AT, previous.offset);
    prefix.putInt(PREVIOUS_BYTES_AT, previous.bytes);
    prefix.putLong(SEGMENT_AT, segment);
    prefix.putInt(DIRECTORY_ROWS_AT, previousDirectory.rows());
    prefix.putInt(DIRECTORY_ROWS_AT + 4, 0);
    previousDirectory.write(prefix, HEADER_BYTES);
    if (startsSegment) {
      int recordsAt = prefixBytes(false);
      Sectors.move(batch, recordsAt, recordsBytes, prefixBytes - recordsAt);
      int at = HEADER_BYTES + previousDirectory.rows() * Directory.ROW_BYTES;
      for (GroupLog head : heads) {
        if (head.hasHead()) {
          putHead(at, head);
          at += RECORD_HEADER_BYTES + GROUP_HEAD_BYTES;
        }
      }
      Check.that(at == prefixBytes, "a segment begins with as many heads as it announces", at);
    }
    Check.that(contentBytes <= payloadBytes, "a batch leaves space for its heads", contentBytes);
    int bytes = Sectors.sectoredBytes(contentBytes);
    Sectors.spread(prefix, 0, prefixBytes, batch, 0, 0);
    Sectors.pad(batch, 0, bytes, contentBytes);
    sectors.stamp(file, fileOffset, batch, 0, bytes, sequence);
    return bytes;
  }

  /** Where the records begin in the payload. */
  private int prefixBytes(boolean startsSegment) {
    int headBytes = startsSegment ? groups * (RECORD_HEADER_BYTES + GROUP_HEAD_BYTES) : 0;
    return HEADER_BYTES + previousDirectory.rows() * Directory.ROW_BYTES + headBytes;
  }

  private void putHead(int at, GroupLog head) {
    putRecordHeader(prefix, at, GROUP_HEAD, GROUP_HEAD_BYTES, head.group);
    int body = at + RECORD_HEADER_BYTES;
    prefix.putLong(body, head.term);
    prefix.putLong(body + 8, head.votedFor);
    prefix.putLong(body + 16, head.lastIndex);
    prefix.putLong(body + 24, head.lastTerm);
    prefix.putLong(body + 32, head.life);
  }

  private boolean continues(long group, long firstIndex) {
    return openEntries >= 0
        && entriesHead.getLong(RECORD_GROUP_AT) == group
        && openEntriesNext == firstIndex;
  }

  /** Adds {@link #record}, whose body is there; false if the batch has no room for it. */
  private boolean record(int type, int bodyBytes, long group) {
    int bytes = RECORD_HEADER_BYTES + bodyBytes;
    if (recordsBytes + bytes > room) {
      return false;
    }
    putRecordHeader(record, 0, type, bodyBytes, group);
    put(record, 0, bytes, recordsBytes);
    directory.has(false);
    recordsBytes += bytes;
    recordCount++;
    openEntries = -1;
    return true;
  }

  /** Copies bytes to a place in the records. */
  private void put(ByteBuffer source, int offset, int length, int at) {
    Sectors.spread(source, offset, length, batch, 0, prefixBytes(false) + at);
  }

  private static void add(ByteBuffer buffer, int at, int increment) {
    buffer.putInt(at, buffer.getInt(at) + increment);
  }
}
