package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.users.RevisionAuthorizer;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.server.access.Secrets;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Authorizes the etcd requests of one client certificate, using the same checks as the nodes. */
final class CallerAuthorizer {

  private final RevisionAuthorizer checker = new RevisionAuthorizer();
  private final int keyspace;
  private final int user;
  private final Permissions permissions;
  private final boolean mayAccessKeyspace;

  CallerAuthorizer(UserTable users, String subject, int keyspace) {
    UserRow row = userOf(users, subject);
    this.keyspace = keyspace;
    user = row.id();
    permissions = users.permissionsOf(row);
    mayAccessKeyspace = wouldAllow(calls -> calls.status(ignoreResult()));
  }

  /** A callback that ignores the result. */
  static <T> HistoryCallback<T> ignoreResult() {
    return HistoryCallback.of(_ -> {}, _ -> {});
  }

  Permissions permissions() {
    return permissions;
  }

  /** Whether the caller may see the keyspace's revision, which nearly every response reveals. */
  boolean mayAccessKeyspace() {
    return mayAccessKeyspace;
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
    payload.putInt(RevisionRequest.OWNER_AT, RevisionAuthorizer.owner(permissions, user, parsed));
    return checker.refusal(permissions, parsed) == null;
  }

  /** Authorizes the request of a call without sending it. */
  private boolean wouldAllow(Consumer<HistoryCalls> call) {
    List<ClientRequest> captured = new ArrayList<>();
    call.accept(new HistoryCalls((request, _) -> captured.add(request), keyspace));
    return !captured.isEmpty() && allows(captured.getFirst());
  }

  private static UserRow userOf(UserTable users, String subject) {
    for (Secret secret : Secrets.ofSubject(subject)) {
      for (UserRow user : users.users()) {
        if (user.secrets().contains(secret)) {
          return user;
        }
      }
    }
    return Objects.requireNonNull(users.user(Principal.DEFAULT_USER));
  }
}
