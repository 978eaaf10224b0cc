package io.apexkv.kernel.wire;

/**
 * A reusable view of one row in an MVCC keyspace's answer, or in a LOAD.
 *
 * <pre>
 *   kind u8 · four numbers i64 · key · value
 * </pre>
 */
public final class RevisionRow {

  /** A version of a key. Its numbers: revision, created, writes (0 for a deletion), lease. */
  public static final int VERSION = 1;

  /** Like {@link #VERSION}, for the version that the next row replaced. */
  public static final int PREVIOUS = 2;

  /** The last row, if more follow: the key or the lease's id from which to ask again. */
  public static final int REST = 3;

  /** A lease. Its numbers: id, TTL, remaining time. */
  public static final int LEASE = 4;

  /** A key attached to the preceding lease. */
  public static final int MEMBER = 5;

  /** A keyspace, keyed by name. Its numbers: id, 1 while loading, and in STATUS keys and bytes. */
  public static final int KEYSPACE = 6;

  /**
   * The progress of a range comparison. Its numbers: revision and position of the first change that
   * it lacks, live keys, mismatches. Its key is the next to scan, or empty after the last.
   */
  public static final int TALLY = 7;

  /** Like {@link #VERSION}, but its value is the u32 length of the version's value. */
  public static final int SIZE = 8;

  /** Bytes of a row besides those of key and value. */
  public static final int FIXED_BYTES = 41;

  private static final int KEY_AT = 33;

  private final ByteRange key = new ByteRange();
  private final ByteRange value = new ByteRange();
  private int at;

  /** Nothing is parsed yet. */
  public RevisionRow() {}

  /** Points at the row at offset {@code doneBytes}; false if there is no complete row. */
  public boolean setIn(ByteRange rows, int doneBytes) {
    at = rows.offset() + doneBytes;
    return key.setString(rows.buffer(), at + KEY_AT, rows.end())
        && value.setString(rows.buffer(), key.end(), rows.end());
  }

  public int bytes() {
    return value.end() - at;
  }

  public int kind() {
    return key.buffer().get(at);
  }

  /** One of the row's four numbers, indexed from 0. */
  public long number(int which) {
    return key.buffer().getLong(at + 1 + which * Long.BYTES);
  }

  public ByteRange key() {
    return key;
  }

  public ByteRange value() {
    return value;
  }
}
