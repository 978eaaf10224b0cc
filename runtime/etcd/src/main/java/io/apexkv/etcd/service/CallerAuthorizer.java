package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.users.RevisionAuthorizer;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.server.access.Secrets;
import io.grpc.Status;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Authorizes the etcd requests of one certificate or token, using the same checks as the nodes. */
final class CallerAuthorizer {

  private final RevisionAuthorizer checker = new RevisionAuthorizer();
  private final int keyspace;
  private final UserRow user;
  private final boolean isRoot;

  /** The error for a caller without access. */
  private final Status denial;

  private final Permissions permissions;
  private final boolean mayAccessKeyspace;
  private final boolean mayMonitor;

  CallerAuthorizer(EtcdUsers users, EtcdCaller caller) {
    UserRow known = userOf(users, caller);
    keyspace = users.keyspace();
    user =
        known != null ? known : Objects.requireNonNull(users.table().user(Principal.DEFAULT_USER));
    boolean mustLogIn = known == null && users.isEnabled();
    Permissions granted = users.table().permissionsOf(user);
    permissions = mustLogIn ? Permissions.NONE : granted;
    denial = mustLogIn ? loginError(caller) : EtcdErrors.PERMISSION_DENIED;
    isRoot = permissions.has(Permission.ADMIN) || (known != null && users.isRoot(known));
    mayAccessKeyspace = wouldAllow(calls -> calls.status(ignoreResult()));
    mayMonitor = mayAccessKeyspace || granted.has(Permission.MONITOR);
  }

  private static Status loginError(EtcdCaller caller) {
    if (!caller.token().isEmpty()) {
      return EtcdErrors.INVALID_TOKEN;
    }
    return caller.subject().isEmpty() ? EtcdErrors.NO_USER_NAME : EtcdErrors.PERMISSION_DENIED;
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

  boolean mayWriteAllKeys() {
    return wouldAllow(calls -> calls.compact(1, ignoreResult()));
  }

  boolean mayWatch(KeyInterval keys) {
    return wouldAllow(calls -> calls.changes(keys, 1, true).next(0, ignoreResult()));
  }

  /** Whether a request may be sent. It sets the request's owner, too. */
  boolean allows(ClientRequest request) {
    if (permissions.isUnlimited()) {
      return true;
    }
    ByteBuffer payload = request.historyPayload();
    RevisionRequest parsed = new RevisionRequest();
    if (!parsed.set(payload, 0, payload.capacity())) {
      throw new IllegalArgumentException("the request is not one whole clause");
    }
    payload.putInt(
        RevisionRequest.OWNER_AT, RevisionAuthorizer.owner(permissions, user.id(), parsed));
    return checker.refusal(permissions, parsed) == null;
  }

  /** Authorizes the request of a call without sending it. */
  private boolean wouldAllow(Consumer<HistoryCalls> call) {
    List<ClientRequest> captured = new ArrayList<>();
    call.accept(new HistoryCalls((request, _) -> captured.add(request), keyspace));
    return !captured.isEmpty() && allows(captured.getFirst());
  }

  /** A token outranks a certificate. Tokens count only while authentication is enabled. */
  private static @Nullable UserRow userOf(EtcdUsers users, EtcdCaller caller) {
    if (users.isEnabled() && !caller.token().isEmpty()) {
      return ownerOf(Secrets.ofToken(caller.token()), users.table());
    }
    for (Secret commonName : Secrets.ofSubject(caller.subject())) {
      UserRow user = ownerOf(commonName, users.table());
      user = user == null && users.isEnabled() ? users.findUser(commonName.text()) : user;
      if (user != null) {
        return user;
      }
    }
    return null;
  }

  private static @Nullable UserRow ownerOf(Secret secret, UserTable table) {
    return table.users().stream()
        .filter(user -> user.secrets().contains(secret))
        .findAny()
        .orElse(null);
  }
}
