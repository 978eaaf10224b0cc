package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * A reusable view of one request to an MVCC keyspace, or one step of its transaction. All kinds
 * share one layout; {@code docs/reference/history-format.md} lists the fields that each uses.
 *
 * <pre>
 *   kind u8 · options u8 · number i64 · position u32 · amount i64 · key · end · body
 * </pre>
 *
 * <p>It covers the keys in {@code [key, end)}. As in etcd, an empty end means that key alone, and a
 * single byte 0 means no upper bound.
 */
public final class RevisionClause {

  // Requests that read.
  public static final int LIST = 0x01;
  public static final int STATUS = 0x02;
  public static final int RANGE = 0x03;
  public static final int CHANGES = 0x04;
  public static final int LEASE = 0x05;
  public static final int LEASES = 0x06;
  public static final int COMPARE = 0x07;

  // Requests that write.
  public static final int CREATE = 0x10;
  public static final int DROP = 0x11;
  public static final int LOAD = 0x12;
  public static final int OPEN = 0x13;
  public static final int TRANSACT = 0x14;
  public static final int COMPACT = 0x15;
  public static final int GRANT = 0x16;
  public static final int RENEW = 0x17;
  public static final int REVOKE = 0x18;

  /** Restarts the grace period, if its garbage collection would pass a revision. */
  public static final int HOLD = 0x19;

  // Steps of a transaction. An IF is followed by comparisons, steps, ELSE, steps and END.
  public static final int IF = 0x20;
  public static final int ELSE = 0x21;
  public static final int END = 0x22;
  public static final int PUT = 0x23;
  public static final int DELETE = 0x24;
  public static final int READ = 0x25;

  // Comparisons. Their options are a bit mask of LESS, EQUAL and GREATER.
  public static final int HAS_WRITES = 0x26;
  public static final int HAS_CREATED = 0x27;
  public static final int HAS_REVISION = 0x28;
  public static final int HAS_VALUE = 0x29;
  public static final int HAS_LEASE = 0x2A;

  /** May follow a range comparison. Its body is the row of a response to {@link #COMPARE}. */
  public static final int TALLY = 0x2B;

  public static final int LESS = 1;
  public static final int EQUAL = 2;
  public static final int GREATER = 4;

  /**
   * Option of RANGE and CHANGES: continues an earlier read, which may finish despite a compaction.
   */
  public static final int BEGUN = 1;

  /** Option of RANGE: with values. Of CHANGES: with previous versions. Of LEASE: with its keys. */
  public static final int DETAILS = 2;

  /** Option of RANGE: keys beyond the limit are counted. */
  public static final int COUNTS = 4;

  /** Option of CHANGES: the last page ended with the previous version of this first change. */
  public static final int HAS_PREVIOUS = 4;

  /**
   * Option of READ: the results may include its first page. It also takes RANGE's other options.
   */
  public static final int INLINE = 1;

  /** Option of LEASES: the remaining times are 0, so any replica can answer. */
  public static final int ONLY_TTLS = 1;

  /** Option of CREATE: the keyspace takes only LOAD and GRANT, until OPEN. */
  public static final int FOR_LOADING = 1;

  /** Option of PUT: the key must exist, and keeps its value. */
  public static final int KEEPS_VALUE = 1;

  /** Option of PUT: the key must exist, and keeps its lease. */
  public static final int KEEPS_LEASE = 2;

  /** Option of TRANSACT: it may have {@link #TALLY} steps and more steps. */
  public static final int HAS_TALLIES = 8;

  /**
   * Option of TRANSACT, RENEW and REVOKE: {@code end} holds clauses, and the write fails if a lease
   * that it uses has a key in one of their ranges.
   */
  public static final int GUARDS_LEASES = 16;

  /** Option of RANGE: {@link RevisionRow#SIZE} rows instead of values. */
  public static final int SIZES = 32;

  /** Option of RANGE: it reads only the keys that its body lists, in their order. */
  public static final int LISTED = 64;

  /** The position after all changes of a revision. */
  public static final int WHOLE = Integer.MAX_VALUE;

  /** Bytes of a clause besides those of its three strings. */
  public static final int FIXED_BYTES = 34;

  /** The offset of the position field. */
  public static final int POSITION_AT = 10;

  static final int OPTIONS_AT = 1;
  private static final int NUMBER_AT = 2;
  static final int AMOUNT_AT = 14;
  private static final int KEY_AT = 22;

  private final ByteRange key = new ByteRange();
  private final ByteRange end = new ByteRange();
  private final ByteRange body = new ByteRange();
  private int at;

  /** Nothing is parsed yet. */
  public RevisionClause() {}

  /** Points at a clause; false if it does not end by {@code limit}. */
  public boolean set(ByteBuffer buffer, int offset, int limit) {
    at = offset;
    return key.setString(buffer, offset + KEY_AT, limit)
        && end.setString(buffer, key.end(), limit)
        && body.setString(buffer, end.end(), limit);
  }

  /** Points at the step at offset {@code doneBytes} of a body; false if there is none. */
  public boolean setIn(ByteRange steps, int doneBytes) {
    return set(steps.buffer(), steps.offset() + doneBytes, steps.end());
  }

  public int bytes() {
    return body.end() - at;
  }

  public int kind() {
    return key.buffer().get(at) & 0xFF;
  }

  public int options() {
    return key.buffer().get(at + 1) & 0xFF;
  }

  public boolean has(int option) {
    return (options() & option) != 0;
  }

  /** A revision, a lease's id, or what is compared. */
  public long number() {
    return key.buffer().getLong(at + NUMBER_AT);
  }

  public void setNumber(long number) {
    key.buffer().putLong(at + NUMBER_AT, number);
  }

  /** The number of preceding changes in the revision. */
  public int position() {
    return key.buffer().getInt(at + POSITION_AT);
  }

  /** A count of keys, or milliseconds. */
  public long amount() {
    return key.buffer().getLong(at + AMOUNT_AT);
  }

  /** Makes a CHANGES request resume at a later revision. */
  public void resumeAt(long revision) {
    key.buffer().put(at + 1, (byte) ((options() & DETAILS) | BEGUN));
    key.buffer().putLong(at + NUMBER_AT, revision).putInt(at + POSITION_AT, 0);
  }

  public boolean isInlineRead() {
    return kind() == READ && has(INLINE);
  }

  /** Writes the RANGE that answers this READ, at a buffer's position. */
  public void putAsRange(ByteBuffer out, long revision, int position) {
    out.put(out.position(), key.buffer(), at, bytes());
    out.put((byte) RANGE).put((byte) (options() | BEGUN)).putLong(revision).putInt(position);
  }

  public ByteRange key() {
    return key;
  }

  public ByteRange end() {
    return end;
  }

  /** A value, the steps of a transaction, or rows. */
  public ByteRange body() {
    return body;
  }

  /** Points at the {@link #LISTED} key at offset {@code doneBytes}; false if there is none. */
  public boolean listedKey(int doneBytes, ByteRange listed) {
    return listed.setString(body.buffer(), body.offset() + doneBytes, body.end());
  }

  public boolean compares() {
    return kind() >= HAS_WRITES && kind() <= HAS_LEASE;
  }

  public boolean isOneKey() {
    return end.isEmpty();
  }

  public boolean isEndless() {
    return end.length() == 1 && end.buffer().get(end.offset()) == 0;
  }

  /** Whether the clause's range contains a key. */
  public boolean covers(ByteRange other) {
    int order = other.compare(key);
    return isOneKey() ? order == 0 : order >= 0 && (isEndless() || other.compare(end) < 0);
  }
}
