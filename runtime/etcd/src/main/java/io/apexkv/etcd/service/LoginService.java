package io.apexkv.etcd.service;

import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserRules;
import io.apexkv.server.access.Secrets;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * etcd's Authenticate RPC. Clients use one token at all endpoints, which share no state. So the
 * token is derived from the password, and the user table has its digest, like that of any other
 * token.
 */
final class LoginService {

  private static final Status NOT_ENABLED =
      EtcdErrors.error(Status.FAILED_PRECONDITION, "authentication is not enabled");
  private static final Status FAILED =
      EtcdErrors.invalid("authentication failed, invalid user ID or password");
  private static final int MAX_PENDING = 32;
  private static final int MAX_CACHED = 4096;

  private final Executor worker;
  private final Semaphore pending = new Semaphore(MAX_PENDING);

  /** Derived tokens, right or wrong, by a digest of the attempt. The most recent comes last. */
  private final SequencedMap<Secret, CompletableFuture<String>> tokens = new LinkedHashMap<>();

  private final ServiceContext served;

  LoginService(ServiceContext served) {
    this.served = served;
    worker = served.scheduler.newWorker("etcd-login");
  }

  /** The credentials to store for a password; none for an empty one. This is slow. */
  static List<Secret> secretsOf(String password) {
    if (password.isEmpty()) {
      return List.of();
    }
    EtcdErrors.require(password.length() <= Secrets.MAX_BYTES, EtcdErrors.TOO_LARGE);
    Secret stored = Secrets.ofPassword(password, Secrets.PASSWORD_ROUNDS);
    return List.of(stored, Secrets.ofToken(Secrets.tokenOf(stored, password)));
  }

  void authenticate(AuthenticateRequest request, EtcdCall<AuthenticateResponse> call) {
    EtcdErrors.require(served.users().isEnabled(), NOT_ENABLED);
    String name = request.getName();
    String password = request.getPassword();
    EtcdErrors.require(
        UserRules.isName(name) && !password.isEmpty() && password.length() <= Secrets.MAX_BYTES,
        FAILED);
    call.after(
        derive(name, password),
        token -> {
          EtcdErrors.require(storedSecrets(name).contains(Secrets.ofToken(token)), FAILED);
          call.answer(
              AuthenticateResponse.newBuilder().setHeader(call.header(0)).setToken(token).build());
        });
  }

  /** Takes equally long for an unknown user. */
  private CompletableFuture<String> derive(String name, String password) {
    Secret stored =
        storedSecrets(name).stream()
            .filter(each -> each.kind() == Secret.Kind.PASSWORD)
            .findFirst()
            .orElseGet(Secrets::noPassword);
    Secret attempt = Secrets.ofToken(String.join(" ", name, stored.text(), password));
    CompletableFuture<String> token = tokens.get(attempt);
    if (token == null) {
      EtcdErrors.require(pending.tryAcquire(), EtcdErrors.TOO_MANY_REQUESTS);
      token =
          CompletableFuture.supplyAsync(() -> Secrets.tokenOf(stored, password), worker)
              .whenComplete((_, _) -> pending.release());
    }
    var _ = tokens.putLast(attempt, token);
    if (tokens.size() > MAX_CACHED) {
      tokens.pollFirstEntry();
    }
    return token;
  }

  private List<Secret> storedSecrets(String name) {
    UserRow user = served.users().findUser(name);
    return user == null ? List.of() : user.secrets();
  }
}
