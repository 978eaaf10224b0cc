package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/** Offsets and codes of a batch's payload, its records and the entries in them. */
final class BatchFormat {

  static final int MAGIC = 0x41505842; // "APXB"
  static final int VERSION = 2;
  static final int STARTS_SEGMENT = 1;

  /** A flag: the batch before was {@linkplain Directory#isPlain plain}. */
  static final int FOLLOWS_PLAIN = 2;

  static final int MAGIC_AT = 0;
  static final int VERSION_AT = 4;
  static final int FLAGS_AT = 6;
  static final int CONTENT_BYTES_AT = 8;
  static final int RECORDS_AT = 12;
  static final int SEQUENCE_AT = 16;
  static final int PREVIOUS_SEQUENCE_AT = 24;
  static final int PREVIOUS_SEGMENT_AT = 32;
  static final int PREVIOUS_OFFSET_AT = 40;
  static final int PREVIOUS_BYTES_AT = 44;
  static final int SEGMENT_AT = 48;
  static final int DIRECTORY_ROWS_AT = 56;
  static final int HEADER_BYTES = 64;

  static final int ENTRIES = 1;
  static final int HARD_STATE = 2;
  static final int TRUNCATE = 3;
  static final int GROUP_HEAD = 4;
  static final int LOG_START = 5;

  /** Entries for holes, in the form of ENTRIES. They are in no directory. */
  static final int FILL = 6;

  static final int RECORD_HEADER_BYTES = 16;
  static final int RECORD_BODY_BYTES_AT = 4;
  static final int RECORD_GROUP_AT = 8;

  /** firstIndex u64, count u32, zero u32, before the entries. */
  static final int ENTRIES_HEADER_BYTES = 16;

  static final int HARD_STATE_BYTES = 24;
  static final int TRUNCATE_BYTES = 16;
  static final int GROUP_HEAD_BYTES = 40;
  static final int LOG_START_BYTES = 16;

  static final int ENTRY_HEADER_BYTES = 24;
  private static final int ENTRY_TERM_AT = 8;

  private BatchFormat() {}

  /** Bytes of an encoded entry with its header; beyond every bound if the length is negative. */
  static long entryBytes(ByteBuffer buffer, int entry) {
    return ENTRY_HEADER_BYTES + (buffer.getInt(entry) & 0xFFFF_FFFFL);
  }

  /** The length of so many whole entries that follow each other. */
  static int entriesBytes(ByteBuffer buffer, int first, long count) {
    int bytes = 0;
    for (long i = 0; i < count; i++) {
      bytes += (int) entryBytes(buffer, first + bytes);
    }
    return bytes;
  }

  static long entryTerm(ByteBuffer buffer, int entry) {
    return buffer.getLong(entry + ENTRY_TERM_AT);
  }

  /**
   * Whether a replica can do without an entry's bytes until it applies it. A configuration or a
   * jump counts as soon as it is in the log, and a boot needs the map that the node has acted on.
   */
  static boolean isPlain(long group, ByteBuffer buffer, int entry) {
    int kind = EntryCodec.kind(buffer, entry);
    return kind != EntryCodec.CONFIGURATION && kind != EntryCodec.JUMP && group != ClusterMap.GROUP;
  }

  /** The batch that the header at the offset names as its predecessor. */
  static BatchRef previous(ByteBuffer buffer, int header) {
    BatchRef previous = new BatchRef();
    previous.set(
        buffer.getLong(header + PREVIOUS_SEQUENCE_AT),
        buffer.getLong(header + PREVIOUS_SEGMENT_AT),
        buffer.getInt(header + PREVIOUS_OFFSET_AT),
        buffer.getInt(header + PREVIOUS_BYTES_AT));
    return previous;
  }

  /** True if the header at the offset names this batch as its predecessor. */
  static boolean namesPrevious(ByteBuffer buffer, int header, BatchRef previous) {
    return buffer.getLong(header + PREVIOUS_SEQUENCE_AT) == previous.sequence
        && buffer.getLong(header + PREVIOUS_SEGMENT_AT) == previous.segment
        && buffer.getInt(header + PREVIOUS_OFFSET_AT) == previous.offset
        && buffer.getInt(header + PREVIOUS_BYTES_AT) == previous.bytes;
  }

  static void putRecordHeader(ByteBuffer buffer, int record, int type, int bodyBytes, long group) {
    buffer.putInt(record, type << 24);
    buffer.putInt(record + RECORD_BODY_BYTES_AT, bodyBytes);
    buffer.putLong(record + RECORD_GROUP_AT, group);
  }
}
