package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;

/**
 * Payloads of log entries, by kind: see {@code docs/reference/disk-format.md}.
 *
 * <pre>
 *   NOOP            empty, or horizon u64 · maxKeys i32
 *   COMMAND         session u64 (0: none) · number u64 · lowestUnanswered u64 · operation u8 · parts
 *   OPEN_SESSION    window u32 · sessionsAtMost u32 · timeToLiveMillis u64 · salt u64
 *   CLOSE_SESSION   session u64
 * </pre>
 *
 * A COMMAND is the client's own COMMAND frame from its session on, copied as it is. That of a
 * transaction has more behind it: see {@link TransactionEntry}.
 */
public final class LogEntry {

  /** Where a command's operation begins. */
  static final int OPERATION = 24;

  /** Where the parts of a command's operation begin. */
  public static final int OPERATION_PARTS = OPERATION + 1;

  /** Bytes of an OPEN_SESSION. */
  public static final int OPEN_BYTES = 24;

  /** Bytes of a CLOSE_SESSION. */
  public static final int CLOSE_BYTES = 8;

  private LogEntry() {}

  public static long session(ByteBuffer payload, int offset) {
    return payload.getLong(offset);
  }

  public static long number(ByteBuffer payload, int offset) {
    return payload.getLong(offset + 8);
  }

  public static long lowestUnanswered(ByteBuffer payload, int offset) {
    return payload.getLong(offset + 16);
  }

  static int operation(ByteBuffer payload, int offset) {
    return payload.get(offset + OPERATION) & 0xFF;
  }

  public static boolean isTxnStep(ByteBuffer payload, int offset) {
    return operation(payload, offset) == ClientCommand.TXN_STEP;
  }

  /** Whether an entry is a PUT, DEL or CAS that resets no TTLs of other keys. */
  public static boolean writesOneKey(ByteBuffer buffer, int entry) {
    if (EntryCodec.kind(buffer, entry) != EntryCodec.COMMAND
        || (EntryCodec.flags(buffer, entry) & EntryCodec.ENDS_OUTAGE) != 0) {
      return false;
    }
    int code = operation(buffer, entry + EntryCodec.HEADER_BYTES);
    return code == ClientCommand.PUT || code == ClientCommand.DEL || code == ClientCommand.CAS;
  }

  /** Whether a COMMAND is a transaction, or the PREPARE of a part of one. */
  static boolean hasClauses(ByteBuffer payload, int offset) {
    int code = operation(payload, offset);
    return code == ClientCommand.TXN
        || (code == ClientCommand.TXN_STEP && TxnStep.hasClauses(payload, offset));
  }

  public static int window(ByteBuffer payload, int offset) {
    return payload.getInt(offset);
  }

  static int sessionsAtMost(ByteBuffer payload, int offset) {
    return payload.getInt(offset + 4);
  }

  public static long timeToLiveMillis(ByteBuffer payload, int offset) {
    return payload.getLong(offset + 8);
  }

  /**
   * The id of the session that an OPEN_SESSION opens: the entry's index, mixed with what is its own
   * cluster's and its own moment's. So a session is never taken for one of another cluster, nor one
   * that was opened in an emptied cluster before. An entry of an older version has no salt. Ids are
   * positive.
   *
   * @param entry where the entry begins, with its header
   */
  public static long sessionOpened(long index, ByteBuffer buffer, int entry) {
    return EntryCodec.payloadBytes(buffer, entry) < OPEN_BYTES
        ? index
        : Mix.mix64(index ^ buffer.getLong(entry + EntryCodec.HEADER_BYTES + 16)) >>> 1;
  }

  /** The salt with which the entry at an index opens the session of this positive id. */
  public static long saltOf(long session, long index) {
    long z = session << 1; // undoes the steps of Mix.mix64, the last one first
    z = (z ^ (z >>> 31) ^ (z >>> 62)) * 0x319642B2D24D8EC3L;
    z = (z ^ (z >>> 27) ^ (z >>> 54)) * 0x96DE1B173F119089L;
    return z ^ (z >>> 30) ^ (z >>> 60) ^ index;
  }

  /** The lowest level of a program that reads all of these whole entries correctly. */
  public static int level(ByteBuffer entries, int offset, int count) {
    for (int at = offset, left = count; left > 0; at += EntryCodec.bytes(entries, at), left--) {
      if (EntryCodec.flags(entries, at) > EntryCodec.FLAGS_OF_LEVEL_4) {
        return ClusterLevel.FIVE;
      }
    }
    return ClusterLevel.OLDEST;
  }

  /** Writes the head of a command that belongs to no session. */
  public static void putSessionless(ByteBuffer payload, int offset, int operation) {
    payload.putLong(offset, 0);
    payload.putLong(offset + 8, 0);
    payload.putLong(offset + 16, 0);
    payload.put(offset + OPERATION, (byte) operation);
  }

  public static void putOpen(
      ByteBuffer payload,
      int offset,
      int window,
      int sessionsAtMost,
      long timeToLiveMillis,
      long salt) {
    payload.putInt(offset, window);
    payload.putInt(offset + 4, sessionsAtMost);
    payload.putLong(offset + 8, timeToLiveMillis);
    payload.putLong(offset + 16, salt);
  }
}
