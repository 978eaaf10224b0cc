package io.apexkv.etcd.service;

import com.google.common.base.CaseFormat;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.users.RevisionAuthorizer;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.server.access.Secrets;
import io.grpc.Status;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Authorizes the etcd requests of one certificate or token under one user table. etcd's users get
 * etcd's rules, and the cluster's own users get the same checks as at the nodes.
 */
final class CallerAuthorizer {

  /** The first common name of an RFC 2253 subject. */
  private static final Pattern COMMON_NAME =
      Pattern.compile("(?:(?:[^\\\\,+]|\\\\.)*+[,+])*?CN=((?:[^\\\\,+]|\\\\.)*+)");

  private static final Status UNINVITED =
      Status.PERMISSION_DENIED.withDescription(
          "apexkv: anonymous clients beyond loopback need an endpoint with --allow-plain-text");

  private final RevisionAuthorizer checker = new RevisionAuthorizer();
  private final int keyspace;
  private final UserRow user;
  private final boolean isStrict;
  private final boolean isRoot;
  private final boolean mustLogIn;
  private final boolean hasInvalidToken;

  /** The error for a caller without access. */
  private final Status denial;

  private final Permissions permissions;

  /** Null if the caller is one of the cluster's own users. */
  private final @Nullable EtcdPermissions etcdPermissions;

  private final boolean mayAccessKeyspace;
  private final boolean mayMonitor;

  CallerAuthorizer(EtcdUsers users, EtcdCaller caller, AuthSettings settings) {
    this(users, caller, settings, userOf(users, caller, settings));
  }

  /**
   * @param known the caller's user; null if its credentials name none
   */
  CallerAuthorizer(
      EtcdUsers users, EtcdCaller caller, AuthSettings settings, @Nullable UserRow known) {
    isStrict = settings.isStrict();
    keyspace = users.keyspace();
    user =
        known != null ? known : Objects.requireNonNull(users.table().user(Principal.DEFAULT_USER));
    mustLogIn = known == null && users.isEnabled();
    hasInvalidToken = mustLogIn && !caller.token().isEmpty();
    boolean isUninvited = known == null && caller.needsLogin();
    Permissions granted = isUninvited ? Permissions.NONE : users.table().permissionsOf(user);
    permissions = mustLogIn ? Permissions.NONE : granted;
    boolean hasName = settings.logsInByCommonName() && !caller.subject().isEmpty();
    denial =
        mustLogIn
            ? loginError(caller, hasName)
            : isUninvited ? UNINVITED : EtcdErrors.PERMISSION_DENIED;
    isRoot = permissions.has(Permission.ADMIN) || (known != null && users.isRoot(known));
    if (mustLogIn) {
      etcdPermissions = new EtcdPermissions(List.of());
      // For etcd, any common name that counts is a user, if only one without roles.
      boolean isCertified = caller.token().isEmpty() && hasName;
      mayAccessKeyspace = !isStrict && isCertified && granted.has(Permission.MONITOR);
    } else if (users.owns(user.name())) {
      etcdPermissions = users.permissionsOf(user);
      mayAccessKeyspace = true;
    } else {
      etcdPermissions = null;
      mayAccessKeyspace = wouldAllow(calls -> calls.status(ignoreResult()));
    }
    mayMonitor = mayAccessKeyspace || granted.has(Permission.MONITOR);
  }

  private static Status loginError(EtcdCaller caller, boolean hasName) {
    if (!caller.token().isEmpty()) {
      return EtcdErrors.INVALID_TOKEN;
    }
    return hasName ? EtcdErrors.PERMISSION_DENIED : EtcdErrors.NO_USER_NAME;
  }

  /** A callback that ignores the result. */
  static <T> HistoryCallback<T> ignoreResult() {
    return HistoryCallback.of(_ -> {}, _ -> {});
  }

  Permissions permissions() {
    return permissions;
  }

  UserRow user() {
    return user;
  }

  Status denial() {
    return denial;
  }

  /** The denial of a watch. etcd's text is that of a Go error, which some clients compare. */
  String cancelReason() {
    String code = CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, denial.getCode().name());
    return (isStrict || etcdPermissions == null ? "" : "rpc error: code = " + code + " desc = ")
        + denial.getDescription();
  }

  /** Whether authentication is enabled, and the caller's credentials name no user. */
  boolean mustLogIn() {
    return mustLogIn;
  }

  /** Whether the caller is one of etcd's users, and has etcd's rules for leases and streams. */
  boolean isLikeEtcd() {
    return etcdPermissions != null && !mustLogIn && !isStrict;
  }

  /** Whether {@link LeaseAccess} applies. A certificate that names no user has it too. */
  boolean sharesLeases() {
    return etcdPermissions != null && !isStrict && !isRoot;
  }

  /** Whether the caller was anonymous, and authentication has been enabled since. */
  boolean isAskedToLogIn(CallerAuthorizer before) {
    return !isStrict
        && mustLogIn
        && !before.mustLogIn
        && before.user.id() == Principal.DEFAULT_USER;
  }

  /** Whether the caller has kept all permissions that it had. */
  boolean covers(CallerAuthorizer before) {
    return permissions.covers(before.permissions)
        && (before.etcdPermissions == null
            || (etcdPermissions == null
                ? mayWriteAllKeys()
                : etcdPermissions.covers(before.etcdPermissions)));
  }

  /** For a Txn or a stream of watches. etcd checks only the keys that these name. */
  void requireAdmission() {
    EtcdErrors.require(isStrict ? mayAccessKeyspace : mayMonitor, denial);
  }

  /** The caller must be allowed to see the revision, which nearly every response reveals. */
  void requireAccess() {
    EtcdErrors.require(mayAccessKeyspace, denial);
  }

  /** For metrics and the member list. Enabling authentication does not hide them. */
  void requireMonitor() {
    EtcdErrors.require(mayMonitor, denial);
  }

  /** The caller must be etcd's root, or an admin of the cluster. */
  void requireRoot() {
    EtcdErrors.require(isRoot, denial);
  }

  /** Whether the caller may both read and write all keys. */
  boolean mayWriteAllKeys() {
    return etcdPermissions == null
        ? wouldAllow(calls -> calls.compact(1, ignoreResult()))
        : mayAccess(Permission.READ, KeyInterval.all())
            && mayAccess(Permission.WRITE, KeyInterval.all());
  }

  boolean mayReadHashes() {
    return isRoot || permissions.has(Permission.BACKUP);
  }

  /** Requires steps without range comparisons, which would be sent first. */
  boolean mayRun(List<HistoryStep> steps) {
    return wouldAllow(
        calls -> calls.run(new HistoryStep.If(List.of(), steps, List.of()), ignoreResult()));
  }

  boolean mayWatch(KeyInterval keys) {
    return wouldAllow(calls -> calls.changes(keys, 1, true).next(0, ignoreResult()));
  }

  /** Whether the caller has etcd's rules, and these give it a permission on all of the keys. */
  boolean mayAccess(Permission permission, KeyInterval keys) {
    return etcdPermissions != null && etcdPermissions.allows(permission, keys);
  }

  /** The keys that etcd's rules do not let the caller write. */
  List<KeyInterval> unwritableKeys() {
    return etcdPermissions == null ? List.of(KeyInterval.all()) : etcdPermissions.unwritable();
  }

  /** Whether a request may be sent. It sets the request's owner, too. */
  boolean allows(ClientRequest request) {
    return allows(request.historyPayload());
  }

  /** For the payload of a request, which may have been sent by now. */
  boolean allows(ByteBuffer payload) {
    if (permissions.isUnlimited()) {
      return true;
    }
    RevisionRequest parsed = parse(payload);
    int owner = RevisionAuthorizer.owner(permissions, user.id(), parsed);
    payload.putInt(RevisionRequest.OWNER_AT, owner);
    return etcdPermissions == null
        ? checker.refusal(permissions, parsed) == null
        : allowsByEtcdRules(parsed.clause());
  }

  static RevisionRequest parse(ClientRequest request) {
    return parse(request.historyPayload());
  }

  private static RevisionRequest parse(ByteBuffer payload) {
    RevisionRequest parsed = new RevisionRequest();
    if (!parsed.set(payload, 0, payload.capacity())) {
      throw new IllegalArgumentException("the request is not one whole clause");
    }
    return parsed;
  }

  /** The keys of a lease are checked by {@link LeaseAccess}. */
  private boolean allowsByEtcdRules(RevisionClause clause) {
    return switch (clause.kind()) {
      case RevisionClause.STATUS,
          RevisionClause.GRANT,
          RevisionClause.RENEW,
          RevisionClause.REVOKE,
          RevisionClause.LEASE,
          RevisionClause.LEASES ->
          mayAccessKeyspace;
      case RevisionClause.COMPACT -> mayWriteAllKeys();
      case RevisionClause.TRANSACT, RevisionClause.COMPARE ->
          !hasInvalidToken && allowsSteps(clause.body());
      case RevisionClause.IF, RevisionClause.ELSE, RevisionClause.END, RevisionClause.TALLY -> true;
      case RevisionClause.PUT, RevisionClause.DELETE -> mayAccess(Permission.WRITE, keysOf(clause));
      case RevisionClause.RANGE, RevisionClause.CHANGES, RevisionClause.READ ->
          mayAccess(Permission.READ, keysOf(clause));
      default -> clause.compares() && mayAccess(Permission.READ, keysOf(clause));
    };
  }

  /** All steps count, whichever branch will run. */
  private boolean allowsSteps(ByteRange steps) {
    RevisionClause step = new RevisionClause();
    for (int done = 0; step.setIn(steps, done); done += step.bytes()) {
      if (!allowsByEtcdRules(step)) {
        return false;
      }
    }
    return true;
  }

  private static KeyInterval keysOf(RevisionClause clause) {
    return new KeyInterval(clause.key().toArray(), clause.end().toArray());
  }

  /** Authorizes the request of a call without sending it. */
  private boolean wouldAllow(Consumer<HistoryCalls> call) {
    List<ClientRequest> captured = new ArrayList<>();
    call.accept(new HistoryCalls((request, _) -> captured.add(request), keyspace));
    return !captured.isEmpty() && allows(captured.getFirst());
  }

  /**
   * A token outranks a certificate. While authentication is disabled, only the cluster's own tokens
   * count, and only if the caller would not be an admin without one. So an admin can always enable
   * it.
   */
  private static @Nullable UserRow userOf(
      EtcdUsers users, EtcdCaller caller, AuthSettings settings) {
    if (!caller.token().isEmpty()) {
      UserRow owner = ownerOf(Secrets.ofToken(caller.token()), users.table());
      boolean isOwn = owner != null && !EtcdNames.isStored(owner.name());
      if (users.isEnabled()
          || (isOwn && (caller.needsLogin() || !users.table().isDefaultAdmin()))) {
        return owner;
      }
    }
    boolean namesEtcdUser = users.isEnabled() && settings.logsInByCommonName();
    for (Secret commonName : Secrets.ofSubject(caller.subject())) {
      UserRow user = ownerOf(commonName, users.table());
      user = user == null && namesEtcdUser ? users.findUser(commonName.text()) : user;
      if (user != null) {
        return user;
      }
    }
    // A name of etcd's may have characters that the subject escapes.
    Matcher name = COMMON_NAME.matcher(caller.subject());
    return namesEtcdUser && name.lookingAt()
        ? users.findUser(name.group(1).replaceAll("\\\\(.)", "$1"))
        : null;
  }

  private static @Nullable UserRow ownerOf(Secret secret, UserTable table) {
    return table.users().stream()
        .filter(user -> user.secrets().contains(secret))
        .findAny()
        .orElse(null);
  }
}
