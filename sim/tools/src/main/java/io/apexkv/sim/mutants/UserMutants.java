package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of permissions and quotas. Most resemble a published bug in etcd, Redis or Consul. */
final class UserMutants {

  private static final String KERNEL = "io.apexkv.kernel.";
  private static final String AUTHORIZER = KERNEL + "commands.Authorizer";
  private static final String PERMISSIONS = KERNEL + "users.Permissions";

  static final List<Mutant> ALL =
      List.of(
          new Mutant(
              260,
              "last-clause-unchecked",
              "The last clause of a transaction is not judged.",
              "All clauses count, whichever branch runs (users.md, Permissions).",
              List.of(
                  new Edit(
                      AUTHORIZER,
                      "refusal == null && i < clauses.count();",
                      "refusal == null && i < clauses.count() - 1;")),
              Set.of(),
              Checker.AUTHORIZED),
          new Mutant(
              261,
              "comparison-unchecked",
              "A comparison needs no right, so a user can guess values.",
              "A comparison needs the right to read (users.md, Permissions).",
              List.of(
                  new Edit(
                      AUTHORIZER,
                      "reachesLease |=",
                      "refusal = kind == ClauseKind.ABSENT ? null : refusal; reachesLease |=")),
              Set.of(),
              Checker.AUTHORIZED),
          new Mutant(
              262,
              "one-command-unchecked",
              "GET_ITEM needs no right.",
              "A user reads only keys of its grants (users.md, Permissions).",
              List.of(
                  new Edit(
                      AUTHORIZER,
                      "if (command == ClientCommand.PING) {",
                      "if (command == ClientCommand.PING || command == ClientCommand.GET_ITEM) {")),
              Set.of(),
              Checker.NO_LEAK),
          new Mutant(
              263,
              "watch-unchecked",
              "Whoever may read anything may watch everything.",
              "A watch must lie within one grant (users.md, Permissions).",
              List.of(
                  new Edit(
                      AUTHORIZER,
                      "permissions.hasPrefix(Permission.READ, Grant.DEFAULT_KEYSPACE, frame, key,"
                          + " end - key)",
                      "permissions.has(Permission.READ)")),
              Set.of(),
              Checker.AUTHORIZED),
          new Mutant(
              264,
              "scan-judged-by-first-key",
              "A scan that begins within a grant may continue beyond it.",
              "A scan must lie within one grant (users.md, Permissions).",
              List.of(new Edit(PERMISSIONS, "&& beginsWithin && endsWithin", "&& beginsWithin")),
              Set.of(),
              Checker.NO_LEAK),
          new Mutant(
              265,
              "right-to-shorter-prefix",
              "A grant also counts for the beginning of its prefix.",
              "A key must have the whole prefix of a grant (users.md, Permissions).",
              List.of(
                  new Edit(
                      PERMISSIONS,
                      "int bytes = lowers[i].capacity();",
                      "int bytes = Math.min(length, lowers[i].capacity());")),
              Set.of(),
              Checker.AUTHORIZED),
          new Mutant(
              266,
              "lease-by-any-key",
              "A limited user reaches a lease through any of its keys, and so changes keys of"
                  + " others.",
              "A limited user needs the lease's name (users.md, Permissions).",
              List.of(
                  new Edit(
                      KERNEL + "state.DraftLeases",
                      "(flags & EntryCodec.NAMES_LEASES) != 0",
                      "false")),
              Set.of(),
              Checker.AUTHORIZED),
          new Mutant(
              267,
              "open-after-restart",
              "A restarted node serves everybody until it has read its users.",
              "A node that had users serves nobody without them (users.md, When changes take"
                  + " effect).",
              List.of(
                  new Edit(
                      KERNEL + "replica.UserService",
                      "isAwaited = hadUsers;",
                      "isAwaited = false;")),
              Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS),
              Checker.REVOKED),
          new Mutant(
              268,
              "session-of-anybody",
              "A user gets the kept results of the session of another.",
              "A session belongs to its user (users.md, Permissions).",
              List.of(new Edit(AUTHORIZER, "who.owns(frame.getLong(id))", "true")),
              Set.of(),
              Checker.NO_LEAK),
          new Mutant(
              269,
              "watch-outlives-grant",
              "A connection that loses a right stays open, with its watches.",
              "A connection that loses a right ends (users.md, When changes take effect).",
              List.of(
                  new Edit(
                      KERNEL + "commands.ConnectionPermissions",
                      "if (permissions.covers(connection.permissions)) {",
                      "if (true) {")),
              Set.of(),
              Checker.REVOKED),
          new Mutant(
              270,
              "no-share-of-sessions",
              "One user may take all sessions of a group.",
              "One caller leaves sessions to others (limits.md, Quotas).",
              List.of(new Edit(KERNEL + "replica.NewSessions", "return id != 0", "return false")),
              Set.of(),
              Checker.QUOTAS));

  private UserMutants() {}
}
