package io.apexkv.kernel.users;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;

/**
 * Authorizes requests to MVCC keyspaces. A lease can remove keys, so a user with access to only
 * some keys gets an {@link #owner} id, and sees only its own leases.
 */
public final class RevisionAuthorizer {

  private static final ByteBuffer NO_PREFIX = ByteBuffer.allocate(0);

  private final RevisionClause step = new RevisionClause();

  /** The error for a well-formed request; null if it is allowed. */
  public @Nullable String refusal(Permissions permissions, RevisionRequest request) {
    int keyspace = request.keyspace();
    return switch (request.clause().kind()) {
      case RevisionClause.LIST -> null;
      case RevisionClause.STATUS ->
          permissions.has(Permission.MONITOR)
              ? null
              : ofSome(permissions, Permission.READ, keyspace);
      case RevisionClause.LEASE, RevisionClause.LEASES ->
          ofSome(permissions, Permission.READ, keyspace);
      case RevisionClause.GRANT, RevisionClause.RENEW, RevisionClause.REVOKE ->
          ofSome(permissions, Permission.WRITE, keyspace);
      case RevisionClause.RANGE, RevisionClause.CHANGES ->
          ofKeys(permissions, Permission.READ, keyspace, request.clause());
      case RevisionClause.TRANSACT, RevisionClause.COMPARE ->
          ofSteps(permissions, keyspace, request.clause().body());
      case RevisionClause.COMPACT, RevisionClause.HOLD ->
          hasAll(permissions, Permission.WRITE, keyspace)
              ? null
              : Permissions.denial(Permission.WRITE, "all keys of this keyspace");
      default -> permissions.has(Permission.ADMIN) ? null : Permissions.denial(Permission.ADMIN);
    };
  }

  /** The owner that a user's request must have. */
  public static int owner(Permissions permissions, int user, RevisionRequest request) {
    Permission permission =
        request.clause().kind() < RevisionClause.CREATE ? Permission.READ : Permission.WRITE;
    return hasAll(permissions, permission, request.keyspace()) ? request.owner() : user + 1;
  }

  /** All steps count, whichever branch will run. */
  private @Nullable String ofSteps(Permissions permissions, int keyspace, ByteRange steps) {
    String refusal = ofSome(permissions, Permission.READ, keyspace);
    for (int done = 0; refusal == null && step.setIn(steps, done); done += step.bytes()) {
      refusal =
          switch (step.kind()) {
            case RevisionClause.IF, RevisionClause.ELSE, RevisionClause.END, RevisionClause.TALLY ->
                null;
            case RevisionClause.PUT, RevisionClause.DELETE ->
                ofKeys(permissions, Permission.WRITE, keyspace, step);
            default -> ofKeys(permissions, Permission.READ, keyspace, step);
          };
    }
    return refusal;
  }

  private static @Nullable String ofKeys(
      Permissions permissions, Permission permission, int keyspace, RevisionClause keys) {
    return permissions.hasKeys(permission, keyspace, keys)
        ? null
        : Permissions.denial(permission, "these keys");
  }

  private static @Nullable String ofSome(
      Permissions permissions, Permission permission, int keyspace) {
    return permissions.hasSome(permission, keyspace)
        ? null
        : Permissions.denial(permission, "in this keyspace");
  }

  private static boolean hasAll(Permissions permissions, Permission permission, int keyspace) {
    return permissions.hasPrefix(permission, keyspace, NO_PREFIX, 0, 0);
  }
}
