package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The payload of RESULTS: a status u8, and then one result for each operation that ran. After an
 * abort, the number of the clause follows instead, u8, from 0.
 */
public final class ResultCodes {

  /** Status: a comparison did not hold, and the else-operations ran. */
  public static final int ELSE_RAN = 0;

  /** Status: all comparisons held, and the then-operations ran. */
  public static final int THEN_RAN = 1;

  /** Status: nothing was changed, because an INCR met a value that is no decimal number. */
  public static final int NOT_A_NUMBER = 2;

  /** Status: nothing was changed, because the sum of an INCR does not fit into 64 bits. */
  public static final int OVERFLOW = 3;

  /** Status: nothing was changed, because the token of a FENCE does not hold its lock. */
  public static final int FENCED = 4;

  /** Status: nothing was changed, because the key of a LEASE does not belong to that lease. */
  public static final int LEASE_ENDED = 5;

  /** Status: nothing was changed, because a lease would have more than {@link #LEASE_KEYS}. */
  public static final int LEASE_FULL = 6;

  /** Status: nothing was changed, because the key has a value that no LOCK has made. */
  public static final int NOT_A_LOCK = 7;

  /** Status: nothing was changed, because a lock would have more than {@link #LOCK_TICKETS}. */
  public static final int LOCK_FULL = 8;

  /** Status: nothing was changed, because the key of a GRANT has a value that no GRANT has set. */
  public static final int NAME_TAKEN = 9;

  /** Most keys of a lease. One entry renews or removes all of them. */
  public static final int LEASE_KEYS = 1024;

  /** Most tickets of a lock: its holder's, and those that wait. */
  public static final int LOCK_TICKETS = 256;

  /** Result: the key was absent. */
  public static final int NOT_FOUND = 0;

  /** Result: the key was present. */
  public static final int DONE = 1;

  /** Result: version u64 and a number i64 follow. */
  public static final int NUMBER = 2;

  /** Result: version u64, created u64 and the value follow. */
  public static final int ITEM = 3;

  /** Bytes of a {@link #NUMBER}. */
  public static final int NUMBER_BYTES = 17;

  /** Bytes of an {@link #ITEM} whose value is empty. */
  public static final int ITEM_BYTES = 21;

  /** The number in the result of TTL, if the key has no time to live. */
  public static final long NO_EXPIRY = -1;

  private ResultCodes() {}

  /** Whether a status means that neither branch has run. */
  public static boolean isAbort(int status) {
    return status != THEN_RAN && status != ELSE_RAN;
  }

  /** The section of {@link Clauses} that runs with a status that is no abort. */
  public static int branchOf(int status) {
    return status == THEN_RAN ? Clauses.THEN : Clauses.ELSE;
  }

  /** The size of the result that begins at an offset. */
  public static int bytesAt(ByteBuffer results, int offset) {
    return switch (results.get(offset)) {
      case NUMBER -> NUMBER_BYTES;
      case ITEM -> ITEM_BYTES + results.getInt(offset + ITEM_BYTES - Integer.BYTES);
      default -> 1;
    };
  }
}
