package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The payloads of watches: see {@code docs/reference/wire-protocol.md}. The constants are offsets
 * in them.
 *
 * <pre>
 *   WATCH          group u64 · after u64 · credit u32 · options u8 · key or prefix · [token u64]
 *   WATCH_MORE     watch u32 · credit u32
 *   UNWATCH        watch u32
 *   CHANGES        group u64 · complete u64 · applied u64 · bytes of {@link ChangeRow}s
 *   HISTORY_GONE   group u64 · complete u64 · floor u64
 * </pre>
 */
public final class WatchFrames {
  public static final int GROUP = 0;
  public static final int AFTER = 8;
  public static final int CREDIT = 16;
  public static final int OPTIONS = 20;
  public static final int KEY_LENGTH = 21;
  public static final int KEY = 25;

  /** Option: the key is a prefix, and may be empty. */
  public static final int PREFIX = 1;

  /** Option: each change also has the previous value. */
  public static final int PREVIOUS = 2;

  /** Option: leave out what the replica has applied already. */
  public static final int FROM_NOW = 4;

  /** Option: a token follows the key, and the watch has only what concerns that lock waiter. */
  public static final int TICKET = 8;

  /** The most credit that a watch can have at a time. */
  public static final int MOST_CREDIT_BYTES = 16 << 20;

  public static final int COMPLETE = 8;
  public static final int APPLIED = 16;
  public static final int FLOOR = 16;

  /** The three numbers with which both answers begin. */
  public static final int HEAD_BYTES = 24;

  private WatchFrames() {}

  /** Writes the three numbers of CHANGES or HISTORY_GONE. */
  public static void putHead(ByteBuffer buffer, int payload, long group, long complete, long last) {
    buffer.putLong(payload + GROUP, group);
    buffer.putLong(payload + COMPLETE, complete);
    buffer.putLong(payload + APPLIED, last);
  }

  /** The error for the payload of a WATCH; null if it is well formed. */
  public static @Nullable String problem(ByteBuffer buffer, int payload, int length) {
    int options = length < KEY ? 0 : buffer.get(payload + OPTIONS);
    if ((options & ~(PREFIX | PREVIOUS | FROM_NOW | TICKET)) != 0) {
      return "MALFORMED: the options of WATCH are 1 (prefix), 2 (previous value), 4 (from now)"
          + " and 8 (ticket)";
    }
    int keyBytes = length - KEY - ((options & TICKET) == 0 ? 0 : Long.BYTES);
    if (keyBytes < 0 || keyLength(buffer, payload) != keyBytes) {
      return "MALFORMED: WATCH has group, after, credit, options, a key, and with option 8 a token";
    }
    if (buffer.getLong(payload + AFTER) < 0) {
      return "MALFORMED: a watch begins after a version from 0 to 2^63 - 1";
    }
    if (keyBytes > Operation.MAX_KEY_BYTES) {
      return "TOO_LARGE: a key or prefix has at most 4096 bytes, this one has " + keyBytes;
    }
    if (keyBytes == 0 && (options & PREFIX) == 0) {
      return "MALFORMED: a key has 1 to 4096 bytes, this one has none";
    }
    return creditProblem(buffer.getInt(payload + CREDIT));
  }

  /** The length of a WATCH's key or prefix. */
  public static int keyLength(ByteBuffer buffer, int payload) {
    return buffer.getInt(payload + KEY_LENGTH);
  }

  /** The token of a well-formed WATCH; 0, which no ticket has, without {@link #TICKET}. */
  public static long token(ByteBuffer buffer, int payload) {
    boolean hasToken = (buffer.get(payload + OPTIONS) & TICKET) != 0;
    return hasToken ? buffer.getLong(payload + KEY + keyLength(buffer, payload)) : 0;
  }

  /** The error for a credit, a u32; null if it is valid. */
  public static @Nullable String creditProblem(int bytes) {
    return bytes >= 0 && bytes <= MOST_CREDIT_BYTES
        ? null
        : "MALFORMED: a credit is at most 16 MiB, this one is "
            + Integer.toUnsignedString(bytes)
            + " bytes";
  }
}
