package io.apexkv.kernel.users;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;

/**
 * Which rights a request to a keyspace with history needs. A lease can remove keys, so a user who
 * has only some of the keys gets an {@link #owner}, and knows only its own leases.
 */
public final class RevisionRights {

  private static final ByteBuffer NO_PREFIX = ByteBuffer.allocate(0);

  private final RevisionClause step = new RevisionClause();

  /** The error for a request that is well formed; null if it may go on. */
  public @Nullable String refusal(Rights rights, RevisionRequest request) {
    int keyspace = request.keyspace();
    return switch (request.clause().kind()) {
      case RevisionClause.LIST -> null;
      case RevisionClause.STATUS ->
          rights.has(Right.MONITOR) ? null : ofSome(rights, Right.READ, keyspace);
      case RevisionClause.LEASE, RevisionClause.LEASES -> ofSome(rights, Right.READ, keyspace);
      case RevisionClause.GRANT, RevisionClause.RENEW, RevisionClause.REVOKE ->
          ofSome(rights, Right.WRITE, keyspace);
      case RevisionClause.RANGE, RevisionClause.CHANGES ->
          ofKeys(rights, Right.READ, keyspace, request.clause());
      case RevisionClause.TRANSACT -> ofSteps(rights, keyspace, request.clause().body());
      case RevisionClause.COMPACT ->
          hasAll(rights, Right.WRITE, keyspace)
              ? null
              : Rights.lack(Right.WRITE, "all keys of this keyspace");
      default -> rights.has(Right.ADMIN) ? null : Rights.lack(Right.ADMIN);
    };
  }

  /** The owner that a user's request must have. */
  public static int owner(Rights rights, int user, RevisionRequest request) {
    Right right = request.clause().kind() < RevisionClause.CREATE ? Right.READ : Right.WRITE;
    return hasAll(rights, right, request.keyspace()) ? request.owner() : user + 1;
  }

  /** All steps count, whichever branch will run. */
  private @Nullable String ofSteps(Rights rights, int keyspace, ByteRange steps) {
    String refusal = ofSome(rights, Right.READ, keyspace);
    for (int done = 0; refusal == null && step.setIn(steps, done); done += step.bytes()) {
      refusal =
          switch (step.kind()) {
            case RevisionClause.IF, RevisionClause.ELSE, RevisionClause.END -> null;
            case RevisionClause.PUT, RevisionClause.DELETE ->
                ofKeys(rights, Right.WRITE, keyspace, step);
            default -> ofKeys(rights, Right.READ, keyspace, step);
          };
    }
    return refusal;
  }

  private static @Nullable String ofKeys(
      Rights rights, Right right, int keyspace, RevisionClause keys) {
    return rights.hasKeys(right, keyspace, keys) ? null : Rights.lack(right, "these keys");
  }

  private static @Nullable String ofSome(Rights rights, Right right, int keyspace) {
    return rights.hasSome(right, keyspace) ? null : Rights.lack(right, "in this keyspace");
  }

  private static boolean hasAll(Rights rights, Right right, int keyspace) {
    return rights.hasPrefix(right, keyspace, NO_PREFIX, 0, 0);
  }
}
