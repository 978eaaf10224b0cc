package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The peer messages with which a replica fetches log entries that it lost to corruption:
 *
 * <pre>
 * WANT_ENTRIES     firstIndex u64 · term u64 (of that entry)
 * WANTED_ENTRIES   firstIndex u64 · count u32 · zero u32 · entries
 * </pre>
 */
public final class WantedEntries {

  /** Bytes of a request, and of an answer before its entries. */
  public static final int FIXED_BYTES = 16;

  private WantedEntries() {}

  public static void putRequest(ByteBuffer buffer, int body, long firstIndex, long term) {
    buffer.putLong(body, firstIndex).putLong(body + 8, term);
  }

  /** Writes everything before the entries. */
  public static void putAnswer(ByteBuffer buffer, int body, long firstIndex, int count) {
    buffer.putLong(body, firstIndex).putInt(body + 8, count).putInt(body + 12, 0);
  }

  public static long firstIndex(ByteBuffer buffer, int body) {
    return buffer.getLong(body);
  }

  /** The term field of a request. */
  public static long term(ByteBuffer buffer, int body) {
    return buffer.getLong(body + 8);
  }

  /** The entry count of an answer. */
  public static int count(ByteBuffer buffer, int body) {
    return buffer.getInt(body + 8);
  }

  public static boolean isValidRequest(ByteBuffer buffer, int body, int length) {
    return length == FIXED_BYTES && firstIndex(buffer, body) > 0 && term(buffer, body) > 0;
  }

  public static boolean isValidAnswer(ByteBuffer buffer, int body, int length) {
    return length > FIXED_BYTES
        && firstIndex(buffer, body) > 0
        && EntryCodec.valid(
            buffer,
            body + FIXED_BYTES,
            length - FIXED_BYTES,
            count(buffer, body),
            1,
            Long.MAX_VALUE);
  }
}
