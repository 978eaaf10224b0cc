package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.users.RevisionRights;
import io.apexkv.kernel.users.Rights;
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

/** What the caller with one certificate may do. It judges requests with the code of the nodes. */
final class CallerPermit {

  private final RevisionRights judge = new RevisionRights();
  private final int keyspace;
  private final int user;
  private final Rights rights;
  private final boolean mayEnter;

  CallerPermit(UserTable users, String subject, int keyspace) {
    UserRow row = userOf(users, subject);
    this.keyspace = keyspace;
    user = row.id();
    rights = users.rightsOf(row);
    mayEnter = wouldAllow(calls -> calls.status(unheard()));
  }

  /** For a request whose end does not matter. */
  static <T> HistoryCallback<T> unheard() {
    return HistoryCallback.of(_ -> {}, _ -> {});
  }

  Rights rights() {
    return rights;
  }

  /** Whether it may know the keyspace's revision, which nearly every answer tells. */
  boolean mayEnter() {
    return mayEnter;
  }

  boolean mayWatch(KeyInterval keys) {
    return wouldAllow(calls -> calls.changes(keys, 1, true).next(0, unheard()));
  }

  /** Whether a request may be sent. It sets the request's owner, too. */
  boolean allows(ClientRequest request) {
    if (rights.isUnlimited()) {
      return true;
    }
    ByteBuffer payload = request.historyPayload();
    RevisionRequest parsed = new RevisionRequest();
    if (!parsed.set(payload, 0, payload.capacity())) {
      throw new IllegalArgumentException("the request is not one whole clause");
    }
    payload.putInt(RevisionRequest.OWNER_AT, RevisionRights.owner(rights, user, parsed));
    return judge.refusal(rights, parsed) == null;
  }

  /** Judges the request of a call without sending it. */
  private boolean wouldAllow(Consumer<HistoryCalls> call) {
    List<ClientRequest> made = new ArrayList<>();
    call.accept(new HistoryCalls((request, _) -> made.add(request), keyspace));
    return !made.isEmpty() && allows(made.getFirst());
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
