package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * A log entry in its one binary form, the same in memory, in messages and on disk ({@code
 * docs/reference/disk-format.md}), so that it is encoded once and then only copied:
 *
 * <pre>
 * length u32 (of the payload) · kind u8 · flags u8 · zero u16 · term u64 · logTimeMillis u64 · payload
 * </pre>
 */
public final class EntryCodec {

  /** Bytes before the payload. */
  public static final int HEADER_BYTES = 24;

  /**
   * The first entry of a leader's term (Raft, section 8), or one that lets keys expire. From level
   * 3 on, it may have an expiry horizon as its payload.
   */
  public static final int NOOP = 0;

  /** A client's command, with or without a session. */
  public static final int COMMAND = 1;

  public static final int OPEN_SESSION = 2;
  public static final int CLOSE_SESSION = 3;

  /** The rows of a {@link Configuration}. */
  public static final int CONFIGURATION = 4;

  /** A change of what a server has of the quorum keyspaces. It never travels in an append. */
  public static final int REGISTER_OP = 5;

  /**
   * Versions skip all that a lost history may have given. It has its leader's wall clock, and the
   * version up to which the entries before it were known to be committed.
   */
  public static final int JUMP = 7;

  /** The length of its payload. */
  public static final int JUMP_BYTES = 2 * Long.BYTES;

  /**
   * Stands for an entry whose bytes were lost to damage. It has that entry's term and nothing else.
   * It never travels, and is never applied.
   */
  public static final int PLACEHOLDER = 9;

  /** Each replica hashes a page of its keys. The payload is {@code isDemanded u8}, and a key. */
  public static final int CHECK = 8;

  /** Gives up key ranges that have no intact copy. */
  public static final int SALVAGE = 10;

  /** A flag: the group could serve nobody until now, so its leases and locks get fresh time. */
  public static final int ENDS_OUTAGE = 1;

  /** In the place of a NOOP's horizon: the entry is a step of a TTL reset. */
  public static final long RESET_STEP = -1;

  /**
   * A step resets at least the keys that expire within this time. While a reset may be pending, a
   * leader appends no later entry without another step.
   */
  public static final long RESET_AHEAD_MILLIS = 250;

  /** A flag of a command: a lease that it grants or renews keeps its time to live for that. */
  public static final int KEEPS_LEASE_TIME = 2;

  /**
   * A flag of a transaction: only the key that is a lease's name leads to that lease. So whoever
   * may write one of its keys can't reach the others.
   */
  public static final int NAMES_LEASES = 4;

  /** A flag of a command: it counts only on disk, even with unsafe durability. */
  public static final int NEEDS_SYNC = 8;

  /** A flag of a JUMP: unfinished imports may have lost keys, and are dropped. */
  public static final int DROPS_IMPORTS = 16;

  /** A flag of a step of two-phase commit: it names a later slice, or has a wide decision. */
  public static final int SLICED = 32;

  /** A flag of a LONG_TXN: a value that clauses extend counts once toward its limit. */
  public static final int REUSES_ITEMS = SLICED;

  /** A flag of a step of two-phase commit: it may use leases, and lock leased keys. */
  public static final int LEASES_ACROSS = 64;

  /** All flags that level 4 has. */
  public static final int FLAGS_OF_LEVEL_4 = 31;

  private EntryCodec() {}

  /** Writes the header of an entry. */
  public static void putHeader(
      ByteBuffer buffer, int offset, int payloadBytes, int kind, long term, long logTimeMillis) {
    buffer.putInt(offset, payloadBytes);
    buffer.putInt(offset + 4, kind << 24);
    buffer.putLong(offset + 8, term);
    buffer.putLong(offset + 16, logTimeMillis);
  }

  /** Gives an entry flags. */
  public static void putFlags(ByteBuffer buffer, int offset, int flags) {
    buffer.put(offset + 5, (byte) flags);
  }

  /** The sum of the flags above. */
  public static int flags(ByteBuffer buffer, int offset) {
    return buffer.get(offset + 5) & 0xFF;
  }

  /** The bytes of the whole entry. */
  public static int bytes(ByteBuffer buffer, int offset) {
    return HEADER_BYTES + payloadBytes(buffer, offset);
  }

  /** The bytes of the payload, which begins {@link #HEADER_BYTES} behind the entry's offset. */
  public static int payloadBytes(ByteBuffer buffer, int offset) {
    return buffer.getInt(offset);
  }

  /** One of the kinds above. */
  public static int kind(ByteBuffer buffer, int offset) {
    return buffer.get(offset + 4);
  }

  /** The term of the leader that made the entry. */
  public static long term(ByteBuffer buffer, int offset) {
    return buffer.getLong(offset + 8);
  }

  /** The log time at which the leader made the entry, never lower than in the entry before. */
  public static long logTimeMillis(ByteBuffer buffer, int offset) {
    return buffer.getLong(offset + 16);
  }

  /** What an entry of kind {@link #CONFIGURATION} at an index says; null if it is malformed. */
  public static @Nullable Configuration configuration(long index, ByteBuffer buffer, int offset) {
    return Configuration.ofEntry(
        index, buffer, offset + HEADER_BYTES, payloadBytes(buffer, offset));
  }

  private static boolean isKnown(ByteBuffer buffer, int entry) {
    int kind = kind(buffer, entry);
    int payloadBytes = payloadBytes(buffer, entry);
    return switch (kind) {
      case JUMP -> payloadBytes == JUMP_BYTES;
      case CHECK -> payloadBytes > 0;
      case SALVAGE ->
          hasRanges(buffer, entry + HEADER_BYTES + Long.BYTES, payloadBytes - Long.BYTES);
      default -> kind <= CONFIGURATION;
    };
  }

  /** Whether these bytes are one or more pairs of length-prefixed bounds. */
  private static boolean hasRanges(ByteBuffer buffer, int offset, int length) {
    int bounds = 0;
    long done = 0;
    for (; done + Integer.BYTES <= length; bounds++) {
      done += Integer.BYTES + Integer.toUnsignedLong(buffer.getInt(offset + (int) done));
    }
    return done == length && bounds > 0 && bounds % 2 == 0;
  }

  private static int allowedFlags(int kind) {
    return switch (kind) {
      case COMMAND -> KEEPS_LEASE_TIME | NAMES_LEASES | SLICED | LEASES_ACROSS | NEEDS_SYNC;
      case JUMP -> ENDS_OUTAGE | DROPS_IMPORTS;
      case NOOP -> ENDS_OUTAGE;
      default -> 0;
    };
  }

  /**
   * Whether a range holds exactly {@code count} whole entries of known kinds, with terms that never
   * go back, the first not below {@code fromTerm} and the last not above {@code toTerm}.
   */
  public static boolean valid(
      ByteBuffer buffer, int offset, int length, int count, long fromTerm, long toTerm) {
    int at = offset;
    int left = length;
    long term = fromTerm;
    for (int i = 0; i < count; i++) {
      if (left < HEADER_BYTES) {
        return false;
      }
      int payloadBytes = payloadBytes(buffer, at);
      int kindAndZeros = buffer.getInt(at + 4);
      if (payloadBytes < 0
          || payloadBytes > left - HEADER_BYTES
          || (kindAndZeros & 0xFFFF) != 0
          || (flags(buffer, at) & ~allowedFlags(kind(buffer, at))) != 0
          || kindAndZeros < 0
          || !isKnown(buffer, at)
          || (kind(buffer, at) == CONFIGURATION && configuration(0, buffer, at) == null)
          || term(buffer, at) < term) {
        return false;
      }
      term = term(buffer, at);
      at += HEADER_BYTES + payloadBytes;
      left -= HEADER_BYTES + payloadBytes;
    }
    return count >= 0 && left == 0 && term <= toTerm;
  }
}
