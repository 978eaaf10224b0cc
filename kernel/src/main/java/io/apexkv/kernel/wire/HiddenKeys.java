package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Builds the internal keys in which a group stores temporary state for the Redis port. They are
 * ordinary keys with a TTL, but hidden from scans and watches. An instance is reusable, for one
 * group.
 *
 * <pre>
 *   FF FF "apexkv" FF 00 FF 00 · a hash tag of the group, such as {00a7} · kind u8 · id u64
 * </pre>
 */
public final class HiddenKeys {

  /** Kind: a piece of a {@link LongTxn}, or of its results. */
  public static final int PART = 1;

  /** Kind: an empty value that any change of one other key removes. See {@link #markOf}. */
  public static final int MARK = 2;

  /** Kind: the position at which a Redis SCAN resumes. */
  public static final int CURSOR = 3;

  /** Kind: a counter that lets a pipelined Redis command run only after the previous one. */
  public static final int CHAIN = 4;

  /** Bytes that all hidden keys begin with. */
  public static final int PREFIX_BYTES = 12;

  /** Bytes of a hidden key. */
  public static final int BYTES = PREFIX_BYTES + 6 + 1 + Long.BYTES;

  /** The error for a request that names a key that {@link #isReserved}. */
  static final String TXN_RECORD_REFUSAL =
      "MALFORMED: this key is reserved for two-phase commit; choose another";

  /** "-2pc-\\0", in the place of the hash tag. */
  private static final long TXN_RECORD_TAG = 0x2D32_7063_2D00L;

  /** "-lnk-\\0", likewise. */
  private static final long LINK_TAG = 0x2D6C_6E6B_2D00L;

  private static final long PREFIX_HEAD = 0xFFFF_6170_6578_6B76L;
  private static final int PREFIX_TAIL = 0xFF00_FF00;
  private static final int ID = BYTES - Long.BYTES;
  private static final long MARK_SEED = 0x4D61_726BL;

  private final ByteBuffer key = ByteBuffer.allocate(BYTES).put(0, prefix(), 0, PREFIX_BYTES);

  /**
   * Builds keys for a group, with the lowest hash tag that maps to it.
   *
   * @throws IllegalArgumentException if no partition belongs to the group
   */
  public HiddenKeys(Placement placement, long group) {
    for (int tag = 0; tag <= Character.MAX_VALUE; tag++) {
      String text = "{" + HexFormat.of().toHexDigits((char) tag) + "}";
      key.put(PREFIX_BYTES, text.getBytes(StandardCharsets.US_ASCII));
      if (placement.groupOf(key, 0, ID - 1) == group) {
        return;
      }
    }
    throw new IllegalArgumentException("no key is in group " + group);
  }

  /** The lowest hidden key, in a new buffer. */
  public static ByteBuffer prefix() {
    return ByteBuffer.allocate(PREFIX_BYTES).putLong(0, PREFIX_HEAD).putInt(8, PREFIX_TAIL);
  }

  /** The lowest key above all hidden ones, in a new buffer. */
  public static ByteBuffer prefixEnd() {
    return prefix().putInt(8, PREFIX_TAIL + 1);
  }

  /** Whether the key in this range is hidden. */
  public static boolean isHidden(ByteBuffer buffer, int offset, int length) {
    return length >= PREFIX_BYTES
        && buffer.getLong(offset) == PREFIX_HEAD
        && buffer.getInt(offset + 8) == PREFIX_TAIL;
  }

  /** The id of the hidden key that begins at an offset. */
  public static long id(ByteBuffer buffer, int offset) {
    return buffer.getLong(offset + ID);
  }

  /** Builds a hidden key. It fills the buffer, which is valid until the next call. */
  public ByteBuffer name(int kind, long id) {
    return key.put(ID - 1, (byte) kind).putLong(ID, id);
  }

  /** The mark of a key of this group. Keys with equal hashes share one, which does no harm. */
  public ByteBuffer markOf(ByteBuffer buffer, int offset, int length) {
    return name(MARK, Bytes.hash64(buffer, offset, length, MARK_SEED));
  }

  /** The key of a two-phase commit record, in a new buffer. No client may name such a key. */
  public static ByteBuffer txnRecord(int kind, long id) {
    ByteBuffer name = ByteBuffer.allocate(BYTES).putLong(0, PREFIX_HEAD).putInt(8, PREFIX_TAIL);
    return name.putLong(PREFIX_BYTES, TXN_RECORD_TAG << 16)
        .put(ID - 1, (byte) kind)
        .putLong(ID, id);
  }

  /** The key that links a lease to other partitions, in a new buffer. No client may name it. */
  public static ByteBuffer link(long lease) {
    return txnRecord(0, 0).putLong(PREFIX_BYTES, LINK_TAG << 16).putLong(ID, lease);
  }

  public static boolean isTxnRecord(ByteBuffer buffer, int offset, int length) {
    return hasTag(buffer, offset, length, TXN_RECORD_TAG);
  }

  public static boolean isLink(ByteBuffer buffer, int offset, int length) {
    return hasTag(buffer, offset, length, LINK_TAG);
  }

  static boolean isReserved(ByteBuffer buffer, int offset, int length) {
    return isTxnRecord(buffer, offset, length) || isLink(buffer, offset, length);
  }

  private static boolean hasTag(ByteBuffer buffer, int offset, int length, long tag) {
    return length == BYTES
        && isHidden(buffer, offset, length)
        && buffer.getLong(offset + PREFIX_BYTES) >>> 16 == tag;
  }

  /** The kind of the hidden key that begins at an offset. */
  public static int kind(ByteBuffer buffer, int offset) {
    return buffer.get(offset + ID - 1);
  }
}
