package io.apexkv.server.access;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.Permissions;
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
 * The authenticated identity of one connection, and its permissions under the node's latest user
 * table. The cluster key identifies a server. Otherwise the precedence is: a login, a certificate
 * that names a user, the default user. Not thread-safe.
 */
public final class AuthContext {

  /** The error message for an unauthenticated client. */
  public static final String NEEDS_LOGIN =
      "this cluster requires a login: a token, a password, or a user's certificate";

  /** A user id that exists in no user table. */
  private static final int NOBODY = -1;

  /**
   * Delays the answer to a wrong secret. This paces clients that reconnect without backoff, each
   * time with a TLS handshake. It is well below their connect timeouts, so they learn the reason.
   */
  private static final Executor FAILURE_DELAY =
      CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS, Runnable::run);

  private record Login(int user, long secret, RemoteCaller caller) {}

  /**
   * What the transport has established about a connection.
   *
   * @param isPrivate whether the connection is safe from eavesdropping
   * @param needsLogin whether the node requires a client certificate, and none was presented
   * @param identifiesServers whether each connection of a server has its key or certificate
   */
  public record ConnectionInfo(
      RemoteCaller caller,
      AuditEvent.EntryPoint entryPoint,
      boolean isPrivate,
      boolean needsLogin,
      boolean identifiesServers) {}

  private final AuthState logins;
  private final ConnectionInfo connection;

  /**
   * Whether the caller is beyond loopback, has no certificate, and the node does not allow that.
   */
  private final boolean isUninvited;

  /**
   * The identity without a login. A certificate is resolved once, when the users are known, and
   * again while it has no permissions without a user.
   */
  private Login transportLogin;

  private boolean isCertificateResolved;
  private Login login;
  private @Nullable Login announced;

  /** Whether a member's login counts as a server's; see {@link AuthState#trustsMembers}. */
  private boolean isTrustedMember;

  // The permissions, cached for this user snapshot and the current login.
  private @Nullable UserSnapshot seen;
  private @Nullable Permissions permissions;

  public AuthContext(AuthState logins, ConnectionInfo connection) {
    this.logins = logins;
    this.connection = connection;
    boolean isServer = connection.caller().name().equals(RemoteCaller.CLUSTER_KEY);
    isUninvited =
        logins.remoteAnonymous() != AuthState.RemoteAnonymous.ALL
            && connection.caller().name().isEmpty()
            && !connection.caller().address().isLoopbackAddress();
    boolean needsLogin =
        connection.needsLogin()
            || (isUninvited && logins.remoteAnonymous() == AuthState.RemoteAnonymous.NONE);
    int user = isServer ? Principal.SERVER : needsLogin ? NOBODY : Principal.DEFAULT_USER;
    boolean isGuest = user == Principal.DEFAULT_USER && (isUninvited || logins.admitsOnlyMembers());
    transportLogin = new Login(user, isGuest ? Principal.GUEST.secret() : 0, connection.caller());
    login = transportLogin;
  }

  /** The client's permissions; null until the node has loaded its users. */
  @SuppressWarnings("ReferenceEquality")
  public @Nullable Permissions permissions() {
    if (isTrustedMember && !logins.trustsMembers()) {
      logOut();
      becomeMember();
    }
    if (logins.awaitsUsers() && isAnonymous() && !principal(false).isMember()) {
      return Permissions.NONE;
    }
    UserSnapshot known = logins.known();
    if (known != seen) {
      if (known.isCurrent() && (!isCertificateResolved || known.isDefaultOff())) {
        resolveCertificate(known);
      }
      UserTable table = login.user() == Principal.SERVER ? UserTable.OPEN : known.table();
      permissions = table == null ? null : table.permissionsOf(principal(false));
      if (isUninvited && table != null && wouldUseOpenPort(table)) {
        permissions = Permissions.NONE;
      }
      seen = known;
    }
    return permissions;
  }

  /** A closed port lets anonymous clients only monitor, as etcd does. */
  private boolean wouldUseOpenPort(UserTable table) {
    return isAnonymous() && !principal(false).isMember() && ClosedPort.of(table) == null;
  }

  /** The error message for a client that {@link #mustAuthenticate}. */
  public String loginRequest() {
    return isUninvited && !connection.needsLogin() && !logins.known().isDefaultOff()
        ? NEEDS_LOGIN
            + "; anonymous clients beyond loopback need a node with --allow-plain-text, or"
            + " APEX_ALLOW_PLAIN_TEXT=true"
        : NEEDS_LOGIN;
  }

  private void resolveCertificate(UserSnapshot known) {
    isCertificateResolved = true;
    for (Secret secret : Secrets.ofSubject(connection.caller().name())) {
      UserRow user = known.usersBySecret().get(secret);
      if (user != null && login.user() == Principal.DEFAULT_USER) {
        transportLogin = loginOf(user, secret);
        login = transportLogin;
      }
    }
  }

  private Login loginOf(UserRow user, Secret secret) {
    return new Login(
        user.id(), secret.id(), RemoteCaller.ofUser(connection.caller().address(), user.name()));
  }

  /** Whether the client may do nothing but log in. */
  public boolean mustAuthenticate() {
    Permissions now = permissions();
    return login.user() == NOBODY || (isAnonymous() && now != null && now.isEmpty());
  }

  /** Whether the client has not authenticated as a named user or a server. */
  public boolean isAnonymous() {
    return login.user() <= Principal.DEFAULT_USER;
  }

  /** Whether the client can send a secret without exposing it. */
  public boolean isPrivate() {
    return connection.isPrivate();
  }

  /** The identity in the kernel's representation. */
  public Principal principal(boolean isTranslated) {
    int addressHash =
        1 + Math.floorMod(Mix.mix64(connection.caller().address().hashCode()), Principal.SERVER);
    return new Principal(login.user(), login.secret(), addressHash, isTranslated);
  }

  /** The client's address and authenticated name. */
  public RemoteCaller caller() {
    return login.caller();
  }

  public UserSnapshot known() {
    return logins.known();
  }

  /** Whether the identity has changed since the last call. Records the login in the audit log. */
  @SuppressWarnings("ReferenceEquality") // so the usual request compares nothing
  public boolean takeChange() {
    boolean mustAuthenticate = mustAuthenticate();
    if (login == announced || login.equals(announced)) {
      return false;
    }
    announced = login;
    if (!mustAuthenticate && !principal(false).isMember()) { // it was recorded as anonymous
      logins.audit.login(login.caller(), connection.entryPoint());
      if (login.user() != Principal.SERVER) {
        logins
            .counter(isAnonymous() ? AuthState.LoginResult.ANONYMOUS : AuthState.LoginResult.USER)
            .increment();
      }
    }
    return true;
  }

  /** Records a denied request in the audit log. */
  public void auditDenial(String reason) {
    logins.audit.refusal(login.caller(), connection.entryPoint(), reason);
  }

  /**
   * Makes an anonymous client a {@link Principal#MEMBER}. Like a peer, it proves nothing, so this
   * has no effect where all servers prove themselves.
   */
  public void becomeMember() {
    if (login.user() == Principal.DEFAULT_USER && !connection.identifiesServers()) {
      become(
          logins.trustsMembers()
              ? new Login(Principal.SERVER, 0, login.caller())
              : new Login(Principal.DEFAULT_USER, Principal.MEMBER.secret(), login.caller()));
      isTrustedMember = login.user() == Principal.SERVER;
    }
  }

  /** Forgets the last login. */
  public void logOut() {
    become(transportLogin);
  }

  private void become(Login next) {
    if (!next.equals(login)) {
      login = next;
      seen = null;
      isTrustedMember = false;
    }
  }

  /**
   * Starts a login.
   *
   * @param given the user name; optional with a token
   */
  public Attempt logIn(String given, String secret) {
    if (logins.admitsOnlyMembers()) {
      return new Attempt(LoginFailure.NO_CERTIFICATE);
    }
    UserSnapshot known = logins.known();
    UserTable table = known.table();
    boolean isNamed = !given.isEmpty() && !given.equals(UserTable.DEFAULT_NAME);
    ClosedPort port = table != null && isNamed ? ClosedPort.of(table) : null;
    String name = table != null && port != null ? port.storedName(table, given) : given;
    // etcd takes passwords in plain text, and a closed port without TLS has no other way in.
    if (!connection.isPrivate() && (port == null || !EtcdNames.isStored(name))) {
      return new Attempt(LoginFailure.IN_PLAIN_TEXT);
    }
    if (table == null || !known.isCurrent()) {
      return new Attempt(LoginFailure.TOO_EARLY);
    }
    if (!table.hasLogins()) {
      return new Attempt(LoginFailure.NO_USERS);
    }
    if (secret.startsWith(Secrets.TOKEN_PREFIX)) {
      Secret token = Secrets.ofToken(secret);
      UserRow user = known.usersBySecret().get(token);
      if (user != null && EtcdNames.isStored(user.name())) {
        return new Attempt(LoginFailure.ETCD_TOKEN); // an endpoint has derived it from a password
      }
      boolean isValid = user != null && (!isNamed || user.name().equals(name));
      return new Attempt(
          CompletableFuture.completedFuture(isValid ? Optional.of(token) : Optional.empty()));
    }
    return isNamed && !secret.isEmpty() && secret.length() <= Secrets.MAX_BYTES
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
    var match = logins.passwords.check(connection.caller().address(), name, hashes, password);
    return match == null ? new Attempt(LoginFailure.CROWDED) : new Attempt(match);
  }

  /** A login that may have to wait for the check of a password. */
  public final class Attempt {
    private final CompletableFuture<Optional<Secret>> match;
    private final LoginFailure otherwise;

    private Attempt(CompletableFuture<Optional<Secret>> check) {
      match =
          check.thenCompose(
              found ->
                  found.isPresent()
                      ? check
                      : CompletableFuture.supplyAsync(() -> found, FAILURE_DELAY));
      otherwise = LoginFailure.WRONG;
    }

    private Attempt(LoginFailure refusal) {
      match = CompletableFuture.completedFuture(Optional.empty());
      otherwise = refusal;
    }

    public boolean isDone() {
      return match.isDone();
    }

    /**
     * Waits for the check, and switches to the user, unless the secret was removed meanwhile.
     *
     * @return null on success; after a failure the identity is unchanged
     */
    public @Nullable LoginFailure finish() {
      Secret secret = match.join().orElse(null);
      UserRow user = secret != null ? logins.known().usersBySecret().get(secret) : null;
      if (user != null && secret != null) {
        become(loginOf(user, secret));
        return null;
      }
      logins.counter(AuthState.LoginResult.REFUSED).increment();
      auditDenial(otherwise.message());
      return otherwise;
    }
  }

  /** Why not even a login can admit the client; empty if it can. */
  public Optional<String> refusal() {
    return connection.needsLogin() && logins.known().lacksLogins()
        ? Optional.of(ErrorWord.sentence(ErrorCause.CERTIFICATE_REQUIRED.message()))
        : Optional.empty();
  }
}
