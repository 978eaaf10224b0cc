package io.apexkv.sim.feature.users;

import static io.apexkv.sim.feature.users.TenantRequests.anyKey;
import static io.apexkv.sim.feature.users.TenantRequests.bytes;
import static io.apexkv.sim.feature.users.TenantRequests.payload;
import static io.apexkv.sim.feature.users.TenantRequests.strings;

import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.Transaction.Clause;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.kernel.wire.WatchFrames;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.feature.users.AclModel.UserPermissions;
import io.apexkv.sim.feature.users.TenantRequests.Category;
import io.apexkv.sim.feature.users.TenantRequests.TenantRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;

/** Generates the commands, clauses and options that {@link TenantRequests} leaves out. */
final class UncommonTenantRequests {
  /** The clauses for which a read permission suffices. */
  private static final List<ClauseKind> READING_CLAUSES =
      List.of(
          ClauseKind.ABSENT,
          ClauseKind.VALUE,
          ClauseKind.VERSION,
          ClauseKind.PRESENT,
          ClauseKind.FENCE,
          ClauseKind.GET,
          ClauseKind.TTL);

  private static final List<Integer> SESSION_OPERATIONS =
      List.of(
          ClientCommand.PUT,
          ClientCommand.DEL,
          ClientCommand.CAS,
          ClientCommand.TXN,
          ClientCommand.HISTORY_WRITE);

  private static final long NO_SUCH_SESSION = 1;

  private final Prng prng;
  private final AuthorizationChecker checker;
  private final TenantRequests common;
  private final long group;

  UncommonTenantRequests(Prng prng, AuthorizationChecker checker, long group) {
    this.prng = prng;
    this.checker = checker;
    this.group = group;
    common = new TenantRequests(prng, checker, group);
  }

  TenantRequest next() {
    TenantRequest request = withoutSession();
    return SESSION_OPERATIONS.contains(request.command()) && prng.chance(1, 4)
        ? inUnknownSession(request)
        : request;
  }

  private TenantRequest inUnknownSession(TenantRequest request) {
    long target = request.command() == ClientCommand.HISTORY_WRITE ? RevisionKeys.GROUP : group;
    ByteBuffer payload = payload().putLong(target).putLong(NO_SUCH_SESSION).putLong(1).putLong(1);
    payload.put((byte) request.command()).put(request.payload());
    return new TenantRequest(
        request.description() + " in a session",
        ClientCommand.COMMAND,
        0,
        bytes(payload),
        request.isAllowed(),
        Category.UNKNOWN_SESSION);
  }

  private TenantRequest withoutSession() {
    if (checker.keyspace != 0 && prng.chance(1, 3)) {
      return new TenantMvccRequests(prng, checker).uncommon();
    }
    return switch ((int) prng.below(12)) {
      case 0 -> common.write();
      case 1 -> scan(group);
      case 2 -> watchOfKey();
      case 3, 4 -> inKeyspace();
      case 5 -> onForeignObject();
      case 6 -> aboutNode();
      default -> anyClause();
    };
  }

  /** A transaction with a clause of any kind, in either branch. */
  private TenantRequest anyClause() {
    ClauseKind kind = oneOf(List.of(ClauseKind.values()));
    String key = anyKey(prng);
    String other = prng.chance(1, 2) ? key : anyKey(prng);
    boolean joinsLease = kind == ClauseKind.PUT_LEASED;
    int section = kind.compares() ? Clauses.IF : oneOf(List.of(Clauses.THEN, Clauses.ELSE));
    List<Clause> clauses =
        List.of(
            clause(Clauses.IF, joinsLease ? ClauseKind.LEASE : ClauseKind.PRESENT, other),
            clause(section, kind, key));
    return new TenantRequest(
        "IF " + other + " " + kind + " " + key,
        ClientCommand.TXN,
        0,
        RawFrames.clauses(clauses).array(),
        user ->
            (joinsLease ? user.mayWrite(other) : user.mayRead(other))
                && (READING_CLAUSES.contains(kind) ? user.mayRead(key) : user.mayWrite(key)));
  }

  private Clause clause(int section, ClauseKind kind, String key) {
    long number = kind.numberProblem(0) == null ? 0 : 1 + prng.below(200);
    String value = kind.hasValue() ? checker.newValue(key) : "";
    return new Clause(
        section,
        kind,
        key.getBytes(StandardCharsets.US_ASCII),
        number,
        value.getBytes(StandardCharsets.US_ASCII));
  }

  private TenantRequest scan(long target) {
    String prefix = oneOf(AclModel.PREFIXES);
    int options = oneOf(List.of(0, ScanRange.VALUES, ScanRange.VALUES | ScanRange.BACKWARDS));
    ByteBuffer payload = payload().putLong(target).put((byte) options).putInt(0);
    return new TenantRequest(
        "a scan of " + prefix,
        ClientCommand.SCAN,
        0,
        bytes(strings(payload, prefix, "", "")),
        user -> user.mayRead(prefix));
  }

  private TenantRequest watchOfKey() {
    String key = anyKey(prng);
    ByteBuffer payload = payload().putLong(group).putLong(0).putInt(1 << 16);
    strings(payload.put((byte) (WatchFrames.PREVIOUS | WatchFrames.FROM_NOW)), key);
    return new TenantRequest(
        "a watch of " + key,
        ClientCommand.WATCH,
        ClientFrame.FLAG_REDIRECT,
        bytes(payload),
        user -> user.mayRead(key));
  }

  /** Uses a nonexistent keyspace. Only users with the permission may learn that it is missing. */
  private TenantRequest inKeyspace() {
    TenantRequest write = common.write();
    TenantRequest operation = write.command() == ClientCommand.CAS ? scan(0) : write;
    ByteBuffer payload =
        strings(payload(), "none").put((byte) operation.command()).put(operation.payload());
    return new TenantRequest(
        operation.description() + " in a keyspace",
        ClientCommand.IN_KEYSPACE,
        0,
        bytes(payload),
        user -> operation.isAllowed().test(user.inOtherKeyspace()));
  }

  /** Joins the admin's lease through a key that is not its name, or reads a hidden key. */
  private TenantRequest onForeignObject() {
    if (prng.chance(1, 3)) {
      ByteBuffer payload =
          payload()
              .putInt(HiddenKeys.PREFIX_BYTES + 1)
              .put(HiddenKeys.prefix().slice(0, HiddenKeys.PREFIX_BYTES))
              .put((byte) '{');
      return new TenantRequest(
          "a read of a hidden key", ClientCommand.GET, 0, bytes(payload), UserPermissions::isAdmin);
    }
    String key = UserAdmin.LEASED_KEY;
    Transaction join = new Transaction().inLease(key, 0).delete(key);
    return new TenantRequest(
        "a write in the lease of " + key,
        ClientCommand.TXN,
        0,
        RawFrames.clauses(join.clauses()).array(),
        user -> user.mayWrite(key),
        Category.FOREIGN_LEASE);
  }

  TenantRequest closeForeign(long session) {
    return new TenantRequest(
        "the closing of a session",
        ClientCommand.CLOSE_SESSION,
        0,
        bytes(payload().putLong(group).putLong(session)),
        user -> user.mayReadAny() || user.mayMonitor(),
        Category.FOREIGN_SESSION);
  }

  private TenantRequest aboutNode() {
    return switch ((int) prng.below(5)) {
      case 0 -> malformed(UserPermissions::mayReadAny, ClientCommand.READ_INDEX);
      case 1, 2 ->
          malformed(
              UserPermissions::isAdmin,
              ClientCommand.SCRUB,
              ClientCommand.SALVAGE,
              ClientCommand.TXN_STEP);
      default ->
          malformed(
              UserPermissions::mayBackUp,
              ClientCommand.CAPTURE_CHANGES,
              ClientCommand.FETCH_CHANGES,
              ClientCommand.PAUSE_WRITES);
    };
  }

  /** Only an authorized user gets MALFORMED, and the command does nothing. */
  private TenantRequest malformed(Predicate<UserPermissions> isAllowed, Integer... commands) {
    int command = oneOf(List.of(commands));
    return new TenantRequest(
        "command " + command, command, 0, new byte[1], isAllowed, Category.ABOUT_NODE);
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get((int) prng.below(choices.size()));
  }
}
