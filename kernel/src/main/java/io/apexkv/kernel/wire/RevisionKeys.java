package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The reserved key range in which group 1 stores all MVCC keyspaces. Only MVCC commands can access
 * it. Its keys begin with {@code FF FF "apexkv" FF 00 FF 01}, and an <i>area</i> u8.
 */
public final class RevisionKeys {

  /** The group that stores the MVCC keyspaces. */
  public static final long GROUP = 1;

  /** The length of the reserved prefix. */
  public static final int PREFIX_BYTES = 12;

  /** The items of this area and of higher ones never leave memory. */
  public static final int FIRST_RESIDENT_AREA = 0x10;

  /** The error for a request that names a reserved key. */
  static final String REFUSAL =
      "MALFORMED: keys that begin with FF FF 'apexkv' FF 00 FF 01 are reserved; choose another";

  private static final long PREFIX_HEAD = 0xFFFF_6170_6578_6B76L;
  private static final int PREFIX_TAIL = 0xFF00_FF01;

  private RevisionKeys() {}

  /** The name that a snapshot salvage gives a keyspace whose metadata is lost. */
  public static String salvagedName(int keyspace) {
    return "salvaged-" + keyspace;
  }

  /** The lowest reserved key, in a new buffer. */
  public static ByteBuffer prefix() {
    return ByteBuffer.allocate(PREFIX_BYTES).putLong(0, PREFIX_HEAD).putInt(8, PREFIX_TAIL);
  }

  /** The lowest key above the reserved range, in a new buffer. */
  public static ByteBuffer prefixEnd() {
    return prefix().putInt(8, PREFIX_TAIL + 1);
  }

  /** Whether a key is in the reserved range. */
  public static boolean isReserved(ByteBuffer buffer, int offset, int length) {
    return length >= PREFIX_BYTES
        && buffer.getLong(offset) == PREFIX_HEAD
        && buffer.getInt(offset + 8) == PREFIX_TAIL;
  }

  /** Whether a key is reserved and always stays in memory. */
  public static boolean isResident(ByteBuffer buffer, int offset, int length) {
    return isReserved(buffer, offset, length - 1)
        && buffer.get(offset + PREFIX_BYTES) >= FIRST_RESIDENT_AREA;
  }
}
