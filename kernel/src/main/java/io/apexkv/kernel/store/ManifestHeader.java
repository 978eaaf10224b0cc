package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/**
 * The first record of the manifest, with totals for the whole group. It is a {@linkplain
 * Items#isRow row} without a key, and the first item of a snapshot that has tables.
 *
 * <pre>
 *   created: its keys · changed: their bytes · value: bytes of all rows u32 · digest u64
 * </pre>
 *
 * The digest is 0, unless a {@link DigestingEngine} has saved its own there.
 */
public final class ManifestHeader {
  public static final int BYTES = Items.HEADER_BYTES + Integer.BYTES + Long.BYTES;

  private static final int DIGEST_AT = BYTES - Long.BYTES;

  private ManifestHeader() {}

  /** Whether an item is a manifest header. */
  public static boolean is(ByteBuffer buffer, int item) {
    return Items.isRow(buffer, item) && Items.keyLength(buffer, item) == 0;
  }

  /** Writes a header at the start of a buffer. */
  public static void put(ByteBuffer rows, long keys, long bytes, int manifestBytes) {
    Items.beginRow(rows, 0, KeySpan.OPEN, BYTES - Items.HEADER_BYTES);
    Items.setHistory(rows, 0, keys, bytes);
    rows.putInt(Items.HEADER_BYTES, manifestBytes);
  }

  public static long keys(ByteBuffer buffer, int item) {
    return Items.created(buffer, item);
  }

  /** See {@link Engine#bytes}. */
  public static long bytes(ByteBuffer buffer, int item) {
    return Items.changed(buffer, item);
  }

  /** Bytes of this row and those of the tables. */
  public static int manifestBytes(ByteBuffer buffer, int item) {
    return buffer.getInt(item + Items.HEADER_BYTES);
  }

  static long digest(ByteBuffer buffer, int item) {
    return buffer.getLong(item + DIGEST_AT);
  }

  static void setDigest(ByteBuffer buffer, int item, long digest) {
    buffer.putLong(item + DIGEST_AT, digest);
  }
}
