package io.apexkv.kernel.wire;

/**
 * The wire format of an MVCC keyspace's answers. With any status but {@link #OK}, nothing changed.
 *
 * <pre>
 *   RESULTS   status u8 · revision u64 · compact revision u64 · number i64 · marks · pages
 *   ROWS      status u8 · revision u64 · compact revision u64 · number i64 · position u32 · rows
 *   mark      u32
 *   page      length u32 · the ROWS of an inline READ
 * </pre>
 */
public final class RevisionAnswer {

  public static final int OK = 0;
  public static final int NO_KEYSPACE = 1;
  public static final int NAME_TAKEN = 2;
  public static final int TOO_MANY_KEYSPACES = 3;
  public static final int LOADING = 4;
  public static final int NOT_LOADING = 5;
  public static final int COMPACTED = 6;
  public static final int FUTURE = 7;
  public static final int NO_LEASE = 8;
  public static final int LEASE_EXISTS = 9;
  public static final int NO_KEY = 10;
  public static final int LEASE_GUARDED = 11;

  public static final int REVISION_AT = 1;
  public static final int COMPACT_REVISION_AT = 9;
  public static final int NUMBER_AT = 17;

  /** A transaction has one mark per executed step: an IF's branch, else the change count so far. */
  public static final int MARKS_AT = 25;

  public static final int POSITION_AT = 25;
  public static final int ROWS_AT = 29;

  private RevisionAnswer() {}
}
