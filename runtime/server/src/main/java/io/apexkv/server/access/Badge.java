package io.apexkv.server.access;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Rights;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Who the client of one connection is, and what it may do by the node's newest users. The cluster
 * key makes it a server. Else a login decides, else a certificate that names a user, else it is the
 * default user. For one thread at a time.
 */
public final class Badge {

  /** What a stranger is told. */
  public static final String NEEDS_LOGIN =
      "this cluster requires a login: a token, a password, or a user's certificate";

  /** No table has this user. */
  private static final int NOBODY = -1;

  /**
   * Delays the answer to a wrong secret. This paces clients that reconnect without backoff, each
   * time with a TLS handshake. It is well below their connect timeouts, so they learn the reason.
   */
  private static final Executor FAILURE_DELAY =
      CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS, Runnable::run);

  private record Login(int user, long secret, RemoteCaller caller) {}

  /**
   * What TLS has shown.
   *
   * @param isPrivate whether others can't read what it sends
   * @param needsLogin whether the node asks for a certificate, and it has shown none
   */
  public record Arrival(
      RemoteCaller caller, AuditEvent.Door door, boolean isPrivate, boolean needsLogin) {}

  private final Logins logins;
  private final Arrival arrival;

  /** What it is without a login. A certificate is looked up once, when the users are known. */
  private Login own;

  private boolean isOwnSettled;
  private Login login;
  private @Nullable Login announced;

  // As of these users and this login.
  private @Nullable KnownUsers seen;
  private @Nullable Rights rights;

  public Badge(Logins logins, Arrival arrival) {
    this.logins = logins;
    this.arrival = arrival;
    boolean isServer = arrival.caller().name().equals(RemoteCaller.CLUSTER_KEY);
    int user = isServer ? Principal.SERVER : arrival.needsLogin() ? NOBODY : Principal.DEFAULT_USER;
    own = new Login(user, 0, arrival.caller());
    login = own;
  }

  /** Null while the node does not know its users. */
  @SuppressWarnings("ReferenceEquality")
  public @Nullable Rights rights() {
    KnownUsers known = logins.known();
    if (known != seen) {
      if (known.isSure() && !isOwnSettled) {
        settle(known);
      }
      UserTable table = login.user() == Principal.SERVER ? UserTable.OPEN : known.table();
      rights = table == null ? null : table.rightsOf(principal(false));
      seen = known;
    }
    return rights;
  }

  private void settle(KnownUsers known) {
    isOwnSettled = true;
    for (Secret secret : Secrets.ofSubject(arrival.caller().name())) {
      UserRow user = known.owners().get(secret);
      if (user != null && login.user() == Principal.DEFAULT_USER) {
        own = loginOf(user, secret);
        login = own;
      }
    }
  }

  private Login loginOf(UserRow user, Secret secret) {
    return new Login(
        user.id(), secret.id(), RemoteCaller.ofUser(arrival.caller().address(), user.name()));
  }

  /** Whether it may do nothing but log in. */
  public boolean isStranger() {
    Rights now = rights();
    return login.user() == NOBODY || (isAnonymous() && now != null && now.isEmpty());
  }

  /** Whether it is not known to be any user but the default one. */
  public boolean isAnonymous() {
    return login.user() <= Principal.DEFAULT_USER;
  }

  /** For the kernel. */
  public Principal principal(boolean isTranslated) {
    int place =
        1 + Math.floorMod(Mix.mix64(arrival.caller().address().hashCode()), Principal.SERVER);
    return new Principal(login.user(), login.secret(), place, isTranslated);
  }

  /** With its user's name. */
  public RemoteCaller caller() {
    return login.caller();
  }

  public KnownUsers known() {
    return logins.known();
  }

  /** Whether it has become somebody else since this was last asked. The audit log hears of that. */
  @SuppressWarnings("ReferenceEquality") // so the usual request compares nothing
  public boolean takeChange() {
    boolean isStranger = isStranger();
    if (login == announced || login.equals(announced)) {
      return false;
    }
    announced = login;
    if (!isStranger) {
      logins.audit.login(login.caller(), arrival.door());
      if (login.user() != Principal.SERVER) {
        logins.counter(isAnonymous() ? Logins.Way.ANONYMOUS : Logins.Way.USER).increment();
      }
    }
    return true;
  }

  /** Tells the audit log that a request was not allowed. */
  public void refused(String reason) {
    logins.audit.refusal(login.caller(), arrival.door(), reason);
  }

  /** Forgets the last login. */
  public void logOut() {
    become(own);
  }

  private void become(Login next) {
    if (!next.equals(login)) {
      login = next;
      seen = null;
    }
  }

  /**
   * Begins a login.
   *
   * @param name of the user; a token needs none
   */
  public Attempt logIn(String name, String secret) {
    KnownUsers known = logins.known();
    UserTable table = known.table();
    if (!arrival.isPrivate()) {
      return new Attempt(LoginRefusal.IN_PLAIN_TEXT);
    }
    if (table == null || !known.isSure()) {
      return new Attempt(LoginRefusal.TOO_EARLY);
    }
    if (!table.hasLogins()) {
      return new Attempt(LoginRefusal.NO_USERS);
    }
    boolean isNamed = !name.isEmpty() && !name.equals(UserTable.DEFAULT_NAME);
    if (secret.startsWith(Secrets.TOKEN_PREFIX)) {
      Secret token = Secrets.ofToken(secret);
      UserRow user = known.owners().get(token);
      boolean isRight = user != null && (!isNamed || user.name().equals(name));
      return new Attempt(
          CompletableFuture.completedFuture(isRight ? Optional.of(token) : Optional.empty()));
    }
    return isNamed && !secret.isEmpty() && secret.length() <= Secrets.MOST_BYTES
        ? checkPassword(name, table.userNamed(name), secret)
        : new Attempt(CompletableFuture.completedFuture(Optional.empty()));
  }

  /** An unknown user takes as long as a known one. */
  private Attempt checkPassword(String name, @Nullable UserRow user, String password) {
    List<Secret> stored =
        Stream.ofNullable(user)
            .flatMap(row -> row.secrets().stream())
            .filter(secret -> secret.kind() == Secret.Kind.PASSWORD)
            .toList();
    List<Secret> hashes = stored.isEmpty() ? List.of(Secrets.noPassword()) : stored.reversed();
    var match = logins.passwords.check(arrival.caller().address(), name, hashes, password);
    return match == null ? new Attempt(LoginRefusal.CROWDED) : new Attempt(match);
  }

  /** A login that may have to wait for the check of a password. */
  public final class Attempt {
    private final CompletableFuture<Optional<Secret>> match;
    private final LoginRefusal otherwise;

    private Attempt(CompletableFuture<Optional<Secret>> check) {
      match =
          check.thenCompose(
              found ->
                  found.isPresent()
                      ? check
                      : CompletableFuture.supplyAsync(() -> found, FAILURE_DELAY));
      otherwise = LoginRefusal.WRONG;
    }

    private Attempt(LoginRefusal refusal) {
      match = CompletableFuture.completedFuture(Optional.empty());
      otherwise = refusal;
    }

    public boolean isDone() {
      return match.isDone();
    }

    /**
     * Waits for it, and makes the client that user. The secret may have been removed meanwhile.
     *
     * @return null if it has succeeded; else the client stays who it was
     */
    public @Nullable LoginRefusal finish() {
      Secret secret = match.join().orElse(null);
      UserRow user = secret != null ? logins.known().owners().get(secret) : null;
      if (user != null && secret != null) {
        become(loginOf(user, secret));
        return null;
      }
      logins.counter(Logins.Way.REFUSED).increment();
      refused(otherwise.sentence());
      return otherwise;
    }
  }

  /** Why it can't get in even by a login; empty if it may. */
  public Optional<String> refusal() {
    return arrival.needsLogin() && logins.known().lacksLogins()
        ? Optional.of(ErrorWord.sentence(ErrorCause.CERTIFICATE_REQUIRED.message()))
        : Optional.empty();
  }
}
