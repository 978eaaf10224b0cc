package io.apexkv.etcd.service;

import io.apexkv.etcd.link.ClusterAccess;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.Status;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's Authenticate RPC. Clients use one token at all endpoints, which share no state. So the
 * token is derived from the password, and the user table has its digest, like that of any other
 * token. A hash that was made elsewhere gets that digest at its first login.
 */
final class LoginService {

  private static final Logger LOG = LoggerFactory.getLogger(LoginService.class);
  private static final Status NOT_ENABLED =
      EtcdErrors.error(Status.FAILED_PRECONDITION, "authentication is not enabled");
  private static final Status FAILED =
      EtcdErrors.invalid("authentication failed, invalid user ID or password");
  private static final Status NO_PASSWORD =
      Status.UNKNOWN.withDescription(
          "auth: authentication failed, password was given for no password user");
  private static final int MAX_PENDING = 256;
  private static final int MAX_CACHED = 4096;

  private final Executor worker;
  private final UserChangeBatcher userChanges;
  private final Semaphore pending = new Semaphore(MAX_PENDING);

  /** Derived tokens, right or wrong, by a digest of the attempt. The most recent comes last. */
  private final SequencedMap<Secret, CompletableFuture<String>> tokens = new LinkedHashMap<>();

  /** The old hashes whose replacement is in flight. */
  private final Set<Secret> rehashing = new HashSet<>();

  private final ServiceContext served;
  private final ClusterAccess link;
  private final ExpiringTokens expiring;

  /** Completes when the rehashes that have begun are over. */
  private CompletableFuture<Void> rehashes = CompletableFuture.completedFuture(null);

  LoginService(ServiceContext served, ClusterAccess link, ExpiringTokens expiring) {
    this.expiring = expiring;
    this.served = served;
    this.link = link;
    worker = served.scheduler.newWorker("etcd-login");
    Executor writer = served.scheduler.newWorker("etcd-tokens");
    userChanges = new UserChangeBatcher(change -> link.changeUsers(change, writer));
  }

  /** A password's hash, and the digest of its token. This is slow. */
  static List<Secret> withToken(Secret hash, String password) {
    return List.of(hash, Secrets.ofToken(Secrets.tokenOf(hash, password)));
  }

  /** Delays a service until all logins so far have stored their bcrypt hashes. */
  <Q, R> BiConsumer<Q, EtcdCall<R>> afterRehash(BiConsumer<Q, EtcdCall<R>> service) {
    return (request, call) -> call.after(rehashes, _ -> service.accept(request, call));
  }

  void authenticate(AuthenticateRequest request, EtcdCall<AuthenticateResponse> call) {
    EtcdUsers users = served.users();
    EtcdErrors.require(users.isEnabled(), NOT_ENABLED);
    String password = request.getPassword();
    EtcdErrors.require(password.length() <= Secrets.MAX_BYTES, FAILED);
    UserRow user = users.findUser(request.getName());
    EtcdErrors.require(
        user == null || !user.secrets().isEmpty(), served.auth.isStrict() ? FAILED : NO_PASSWORD);
    call.after(
        derive(users, request.getName(), password),
        token -> {
          // The link's table, because the services may not have seen a new digest yet.
          UserRow now = users.with(link.leaderStatus().users()).findUser(request.getName());
          if (now == null || !now.secrets().contains(Secrets.ofToken(token))) {
            throw FAILED.asRuntimeException();
          }
          rehashIfOld(now, password);
          String issued = expiring.issue(now, token);
          AuthService.answer(
              call,
              header ->
                  AuthenticateResponse.newBuilder().setHeader(header).setToken(issued).build());
        });
  }

  /** Takes equally long for an unknown user. */
  private CompletableFuture<String> derive(EtcdUsers users, String name, String password) {
    UserRow user = users.findUser(name);
    List<Secret> secrets = user == null ? List.of() : user.secrets();
    Secret hash =
        secrets.stream()
            .filter(each -> each.kind() == Secret.Kind.PASSWORD)
            .min(Comparator.comparing(each -> !each.isBcrypt()))
            .orElseGet(() -> Secrets.noBcrypt(served.auth.bcryptCost()));
    // While a hash lacks its digest, a cached token may be one whose digest was removed.
    long version = secrets.size() == 1 ? served.leaderStatus().usersVersion() : 0;
    Secret attempt =
        Secrets.ofToken(
            String.join(
                " ", Secrets.ofToken(name).text(), hash.text(), Long.toString(version), password));
    CompletableFuture<String> token = tokens.get(attempt);
    if (token == null || token.isCompletedExceptionally()) {
      EtcdErrors.require(pending.tryAcquire(), EtcdErrors.TOO_MANY_REQUESTS);
      token =
          CompletableFuture.supplyAsync(() -> Secrets.tokenOf(hash, password), worker)
              .thenComposeAsync(
                  derived -> {
                    Secret digest = Secrets.ofToken(derived);
                    boolean isFirst =
                        !secrets.contains(digest)
                            && (hash.isBcrypt() || Secrets.isImported(hash))
                            && Secrets.isPassword(hash, password);
                    return isFirst && user != null
                        ? store(user.id(), hash, List.of(digest)).thenApply(_ -> derived)
                        : CompletableFuture.completedFuture(derived);
                  },
                  worker)
              .whenComplete((_, _) -> pending.release());
    }
    var _ = tokens.putLast(attempt, token);
    if (tokens.size() > MAX_CACHED) {
      tokens.pollFirstEntry();
    }
    return token;
  }

  /**
   * Adds a bcrypt hash to a password that has none. The old hash and token stay, so connections and
   * streams are not affected.
   */
  private void rehashIfOld(UserRow user, String password) {
    Secret old = user.secrets().getFirst();
    if (!Secrets.fitsBcrypt(password)
        || user.secrets().stream().anyMatch(Secret::isBcrypt)
        || !rehashing.add(old)) {
      return;
    }
    CompletableFuture<Void> done =
        CompletableFuture.supplyAsync(
                () -> withToken(Secrets.ofBcrypt(password, served.auth.bcryptCost()), password),
                worker)
            .thenCompose(added -> store(user.id(), old, added))
            .exceptionally(
                failed -> {
                  LOG.warn(
                      "the password of '{}' keeps its old hash: {}",
                      user.name(),
                      failed.getMessage());
                  return null;
                })
            .thenRunAsync(() -> rehashing.remove(old), served.scheduler);
    rehashes = CompletableFuture.allOf(rehashes, done);
  }

  /** Adds credentials to a user, unless its password has changed, or another login was faster. */
  private CompletableFuture<Void> store(int id, Secret password, List<Secret> added) {
    UnaryOperator<UserTable> change =
        table -> {
          UserRow user = table.user(id);
          return user == null
                  || !user.secrets().contains(password)
                  || user.secrets().containsAll(added)
                  || (!password.isBcrypt() && user.secrets().stream().anyMatch(Secret::isBcrypt))
              ? table
              : table.with(
                  user.withSecrets(
                      Stream.concat(user.secrets().stream(), added.stream()).toList()));
        };
    return userChanges
        .add(change)
        .thenAccept(isDone -> EtcdErrors.require(isDone, EtcdErrors.TIMEOUT));
  }
}
