package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * A reusable parser for requests to MVCC keyspaces: HISTORY_READ and HISTORY_WRITE.
 *
 * <pre>
 *   keyspace u32 · owner u32 · a {@link RevisionClause}
 * </pre>
 *
 * <p>A request with a nonzero owner sees only the leases granted to that owner.
 */
public final class RevisionRequest {

  public static final int OWNER_AT = 4;
  public static final int CLAUSE_AT = 8;

  /**
   * The lowest MVCC keyspace id. Quorum keyspaces have lower ids, so a grant can name either kind.
   */
  public static final int FIRST_KEYSPACE = 1 << 24;

  public static final int MAX_KEYSPACES = 32;

  /** The longest user key. Its stored form adds up to 1 KiB. */
  public static final int MAX_KEY_BYTES = 3072;

  /** Enough for etcd's 128 comparisons, and as many operations in each branch. */
  public static final int MAX_STEPS = 512;

  /** The limit with {@link RevisionClause#HAS_TALLIES}, for etcd's nested transactions. */
  public static final int MAX_TALLIED_STEPS = 8192;

  /** The maximum nesting depth of IFs. */
  public static final int MAX_DEPTH = 63;

  /** etcd's maximum lease TTL. */
  public static final long MAX_LEASE_MILLIS = 9_000_000_000_000L;

  /** The longest wait for a change. Clients treat a longer silence as a failure. */
  public static final long MAX_WAIT_MILLIS = 1000;

  private static final long MAX_GRACE_MILLIS = 3_600_000;
  private static final long MAX_LOADED_NUMBER = 1L << 60;
  private static final int MAX_NAME_BYTES = 32;
  private static final int ALL_OPTIONS = 7;

  private final RevisionClause clause = new RevisionClause();
  private final RevisionClause step = new RevisionClause();
  private final RevisionRow row = new RevisionRow();
  private final ByteRange listed = new ByteRange();
  private int keyspace;
  private int owner;
  private int maxMvccValueBytes;

  /** Nothing is parsed yet. */
  public RevisionRequest() {}

  /** The value size limit of MVCC keyspaces, given the limit of other keyspaces. */
  public static int maxMvccValueBytes(int maxValueBytes) {
    return maxValueBytes + maxValueBytes / 2;
  }

  /** Whether the well-formed read at an offset may wait for changes. */
  public static boolean isLongPoll(ByteBuffer buffer, int offset) {
    return buffer.get(offset + CLAUSE_AT) == RevisionClause.CHANGES
        && buffer.getLong(offset + CLAUSE_AT + RevisionClause.AMOUNT_AT) > 0;
  }

  /** Whether the well-formed read at an offset uses the leader's clock, as those of leases do. */
  public static boolean needsLeader(ByteBuffer buffer, int offset) {
    int kind = buffer.get(offset + CLAUSE_AT);
    return kind == RevisionClause.LEASE
        || (kind == RevisionClause.LEASES
            && (buffer.get(offset + CLAUSE_AT + RevisionClause.OPTIONS_AT)
                    & RevisionClause.ONLY_TTLS)
                == 0);
  }

  /** Points at a payload; false if its fields do not fill the range exactly. */
  public boolean set(ByteBuffer buffer, int offset, int length) {
    if (!clause.set(buffer, offset + CLAUSE_AT, offset + length)) {
      return false;
    }
    keyspace = buffer.getInt(offset);
    owner = buffer.getInt(offset + OWNER_AT);
    return CLAUSE_AT + clause.bytes() == length;
  }

  /**
   * Points at a client's payload, and validates it.
   *
   * @param maxValueBytes the value size limit of other keyspaces
   * @return null if it is well formed, else the complete error message for the client
   */
  public @Nullable String parse(
      int command, ByteBuffer buffer, int offset, int length, int maxValueBytes) {
    int maxBytes = 2 * maxValueBytes + Operation.MAX_KEY_BYTES;
    if (length > maxBytes) {
      return tooLarge("a request", maxBytes, length);
    }
    if (!set(buffer, offset, length)) {
      return "MALFORMED: the payload is keyspace, owner and one whole clause";
    }
    boolean isKnown =
        command == ClientCommand.HISTORY_READ
            ? clause.kind() >= RevisionClause.LIST && clause.kind() <= RevisionClause.COMPARE
            : clause.kind() >= RevisionClause.CREATE && clause.kind() <= RevisionClause.HOLD;
    maxMvccValueBytes = maxMvccValueBytes(maxValueBytes);
    String problem = problemOfFields(clause, isKnown);
    if (problem == null && clause.has(RevisionClause.GUARDS_LEASES)) {
      problem = problemOfGuard();
    }
    return problem == null ? problemOfKind() : problem;
  }

  public int keyspace() {
    return keyspace;
  }

  public int owner() {
    return owner;
  }

  public RevisionClause clause() {
    return clause;
  }

  /** Whether it is a transaction without a PUT or DELETE in any branch. */
  public boolean isReadOnlyTransaction() {
    boolean isReadOnly = clause.kind() == RevisionClause.TRANSACT;
    for (int done = 0; isReadOnly && step.setIn(clause.body(), done); done += step.bytes()) {
      isReadOnly = step.kind() != RevisionClause.PUT && step.kind() != RevisionClause.DELETE;
    }
    return isReadOnly;
  }

  /** A bound may be one byte longer than a key, so that it can be any key's immediate successor. */
  private @Nullable String problemOfFields(RevisionClause of, boolean isKnown) {
    int options =
        switch (of.kind()) {
          case RevisionClause.TRANSACT -> RevisionClause.HAS_TALLIES | RevisionClause.GUARDS_LEASES;
          case RevisionClause.RENEW, RevisionClause.REVOKE -> RevisionClause.GUARDS_LEASES;
          case RevisionClause.RANGE ->
              of.equals(clause) ? RevisionClause.SIZES | RevisionClause.LISTED : 0;
          default -> 0;
        };
    if (!isKnown || (of.options() & ~options) > ALL_OPTIONS) {
      return "UNSUPPORTED: no clause here has kind " + of.kind() + " and options " + of.options();
    }
    int bytes =
        Math.max(of.key().length(), of.has(RevisionClause.GUARDS_LEASES) ? 0 : of.end().length());
    if (bytes > MAX_KEY_BYTES + 1) {
      return tooLarge("a key", MAX_KEY_BYTES, bytes);
    }
    return unless(of.position() >= 0 && of.amount() >= 0, "position and amount are 0 or more");
  }

  private @Nullable String problemOfGuard() {
    int done = 0;
    while (step.setIn(clause.end(), done)
        && problemOfFields(step, step.kind() == RevisionClause.RANGE) == null) {
      done += step.bytes();
    }
    return unless(done == clause.end().length(), "a lease guard has only valid RANGE clauses");
  }

  private @Nullable String problemOfKind() {
    long number = clause.number();
    long amount = clause.amount();
    return switch (clause.kind()) {
      case RevisionClause.TRANSACT -> problemOfSteps();
      case RevisionClause.COMPARE -> problemOfComparison();
      case RevisionClause.LOAD -> problemOfRows();
      case RevisionClause.CREATE ->
          unless(
              isName(clause.key()) && amount <= MAX_GRACE_MILLIS,
              "a name has 1 to 32 letters, digits, '-' and '_', and the grace is at most an hour");
      case RevisionClause.OPEN -> unless(isLoadable(number), "a revision is 1 to 2^60");
      case RevisionClause.GRANT ->
          unless(amount > 0 && amount <= MAX_LEASE_MILLIS, "a lease lives 1 ms to 285 years");
      case RevisionClause.RANGE ->
          number >= 0 ? problemOfList() : unless(false, "a revision is 0 or more");
      case RevisionClause.CHANGES ->
          unless(
              number > 0 && amount <= MAX_WAIT_MILLIS,
              "changes begin at revision 1 or later, and are awaited for at most 1000 ms");
      default -> null;
    };
  }

  /** A request is authorized by its range, so each listed key must be in it. */
  private @Nullable String problemOfList() {
    if (!clause.has(RevisionClause.LISTED)) {
      return null;
    }
    int done = 0;
    while (clause.listedKey(done, listed)
        && listed.length() <= MAX_KEY_BYTES
        && clause.covers(listed)) {
      done += Integer.BYTES + listed.length();
    }
    return unless(done == clause.body().length(), "a RANGE lists only whole keys of its range");
  }

  private @Nullable String problemOfSteps() {
    int done = 0;
    int depth = 0;
    long elses = 0; // a bit for each open IF that has had its ELSE, the innermost one lowest
    boolean mayCompare = false;
    int maxSteps = clause.has(RevisionClause.HAS_TALLIES) ? MAX_TALLIED_STEPS : MAX_STEPS;
    for (int count = 1; step.setIn(clause.body(), done); count++) {
      int kind = step.kind();
      String problem = problemOfStep(clause.has(RevisionClause.HAS_TALLIES));
      if (problem != null) {
        return problem;
      }
      boolean fits =
          switch (kind) {
            case RevisionClause.ELSE -> depth > 0 && (elses & 1) == 0;
            case RevisionClause.END -> (elses & 1) == 1;
            case RevisionClause.PUT -> step.isOneKey();
            case RevisionClause.TALLY -> mayCompare;
            default -> mayCompare || !step.compares();
          };
      if (!fits) {
        return "MALFORMED: step " + count + " is out of place, or is a PUT with an end";
      }
      if (kind == RevisionClause.IF) {
        depth++;
        elses <<= 1;
      } else if (kind == RevisionClause.ELSE) {
        elses |= 1;
      } else if (kind == RevisionClause.END) {
        depth--;
        elses >>>= 1;
      }
      if (count > maxSteps || depth > MAX_DEPTH) {
        return ErrorCause.TOO_MANY_STEPS.message(
            maxSteps == MAX_STEPS ? "" : " (" + maxSteps + " with tallies)");
      }
      mayCompare = kind == RevisionClause.IF || kind == RevisionClause.TALLY || step.compares();
      done += step.bytes();
    }
    return unless(depth == 0 && done == clause.body().length(), "the transaction is cut short");
  }

  private @Nullable String problemOfStep(boolean allowsTally) {
    int lastKind = allowsTally ? RevisionClause.TALLY : RevisionClause.HAS_LEASE;
    String problem =
        problemOfFields(step, step.kind() >= RevisionClause.IF && step.kind() <= lastKind);
    if (problem != null) {
      return problem;
    }
    return switch (step.kind()) {
      case RevisionClause.PUT -> problemOfPut(step.key(), step.body());
      case RevisionClause.TALLY ->
          unless(isTally(step.body()), "a TALLY has the row of a response to COMPARE");
      default -> null;
    };
  }

  private boolean isTally(ByteRange body) {
    return row.setIn(body, 0)
        && row.bytes() == body.length()
        && row.number(1) >= 0
        && row.number(1) < RevisionClause.WHOLE
        && row.key().length() <= MAX_KEY_BYTES + 1;
  }

  private @Nullable String problemOfComparison() {
    int done = 0;
    for (int count = 0; count < 2 && step.setIn(clause.body(), done); count++) {
      if (count == 0 ? !step.compares() || step.isOneKey() : step.kind() != RevisionClause.TALLY) {
        break;
      }
      String problem = problemOfStep(true);
      if (problem != null) {
        return problem;
      }
      done += step.bytes();
    }
    return unless(
        done > 0 && done == clause.body().length(),
        "a COMPARE has one range comparison, and at most one TALLY after it");
  }

  private @Nullable String problemOfRows() {
    int done = 0;
    for (; row.setIn(clause.body(), done); done += row.bytes()) {
      String problem = problemOfPut(row.key(), row.value());
      if (problem != null) {
        return problem;
      }
      if (!isLoadable(row.number(0)) || !isLoadable(row.number(1)) || !isLoadable(row.number(2))) {
        return "MALFORMED: revision, creation and writes of a key are 1 to 2^60";
      }
    }
    return unless(done == clause.body().length(), "the last row is cut short");
  }

  private @Nullable String problemOfPut(ByteRange key, ByteRange value) {
    if (key.length() > MAX_KEY_BYTES) {
      return tooLarge("a key", MAX_KEY_BYTES, key.length());
    }
    return value.length() > maxMvccValueBytes
        ? tooLarge("a value", maxMvccValueBytes, value.length())
        : unless(!key.isEmpty(), "a key has at least one byte");
  }

  private static boolean isLoadable(long number) {
    return number > 0 && number <= MAX_LOADED_NUMBER;
  }

  private static boolean isName(ByteRange name) {
    for (int at = name.offset(); at < name.end(); at++) {
      byte letter = name.buffer().get(at);
      if (letter != '-' && letter != '_' && !(letter > 0 && Character.isLetterOrDigit(letter))) {
        return false;
      }
    }
    return !name.isEmpty() && name.length() <= MAX_NAME_BYTES;
  }

  private static @Nullable String unless(boolean holds, String rule) {
    return holds ? null : "MALFORMED: " + rule;
  }

  private static String tooLarge(String what, int maxBytes, int bytes) {
    return "TOO_LARGE: " + what + " has at most " + maxBytes + " bytes, this one has " + bytes;
  }
}
