package io.apexkv.http;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.access.LoginFailure;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Authenticates and authorizes an HTTP request. The {@link KeyClients} have the node's own
 * permissions, so each endpoint must check here before it uses them.
 */
final class HttpAuthorizer {

  private static final Pattern CREDENTIALS = Pattern.compile("(?i)(Bearer|Basic) +(\\S+)");

  /** No keyspace has this id. */
  private static final int NO_KEYSPACE = Integer.MAX_VALUE;

  private final HttpCall call;
  private final AuthContext authContext;

  // The request's check of its keys.
  private Predicate<Permissions> allowsKeys = _ -> false;
  private String keysDenial = "";

  private HttpAuthorizer(HttpCall call, AuthContext authContext) {
    this.call = call;
    this.authContext = authContext;
  }

  /**
   * Logs a request in. Until a cluster gets users, it ignores the header, which may be a proxy's.
   */
  static HttpAuthorizer of(HttpCall call) throws HttpRefusal {
    AuthContext authContext = call.connection().requireAdmission();
    HttpAuthorizer authorizer = new HttpAuthorizer(call, authContext);
    String header = call.header("Authorization");
    UserTable table = authContext.known().table();
    if (header == null || (table != null && table.highestUser() == Principal.DEFAULT_USER)) {
      authContext.logOut();
    } else {
      authorizer.logIn(header);
    }
    if (authContext.takeChange()) {
      call.connection().identify(authContext.caller());
    }
    if (authContext.mustAuthenticate()) {
      authContext.auditDenial(AuthContext.NEEDS_LOGIN);
      throw authorizer.challenge(authContext.loginRequest());
    }
    return authorizer;
  }

  private void logIn(String header) throws HttpRefusal {
    String[] nameAndSecret = nameAndSecret(header);
    if (nameAndSecret.length != 2) {
      throw challenge("the header Authorization is neither Bearer nor Basic");
    }
    LoginFailure refusal = authContext.logIn(nameAndSecret[0], nameAndSecret[1]).finish();
    if (refusal != null) {
      throw refusal.isTemporary() ? unavailable(refusal) : challenge(refusal.message());
    }
  }

  /** Parses the Authorization header. The result's length is not 2 if the header is invalid. */
  private static String[] nameAndSecret(String header) {
    Matcher parts = CREDENTIALS.matcher(header.strip());
    if (!parts.matches()) {
      return new String[0];
    }
    if (parts.group(1).equalsIgnoreCase("Bearer")) {
      return new String[] {"", parts.group(2)};
    }
    try {
      return new String(Base64.getDecoder().decode(parts.group(2)), StandardCharsets.UTF_8)
          .split(":", 2);
    } catch (IllegalArgumentException noBase64) {
      return new String[0];
    }
  }

  /**
   * A 401 challenge. A browser then prompts for credentials, and sends them with each request, so a
   * connection that would expose them gets none.
   */
  private HttpRefusal challenge(String message) {
    if (!authContext.isPrivate()) {
      return new HttpRefusal(
          403, "REFUSED", "You are not let in: " + message + ". Use https:// to log in.");
    }
    call.setHeader(
        "WWW-Authenticate", "Basic realm=\"ApexKV\", charset=\"UTF-8\", Bearer realm=\"ApexKV\"");
    return new HttpRefusal(
        401,
        "REFUSED",
        "You are not let in: " + message + ". Send Authorization: Bearer and a token, or Basic.");
  }

  private static HttpRefusal unavailable(LoginFailure why) {
    return HttpRefusal.told(
        503,
        (why == LoginFailure.CROWDED ? "BUSY: " : "RECOVERING: ") + why.message(),
        "Nothing was changed.");
  }

  /** Authorizes a status page about the node or the cluster. */
  void requireMonitor() throws HttpRefusal {
    require(granted -> granted.has(Permission.MONITOR), Permissions.denial(Permission.MONITOR));
  }

  /** Authorizes access to a key in the request's keyspace. */
  void requireKey(Permission permission, byte[] key) throws HttpRefusal {
    int keyspace = keyspace();
    requireWithCurrentUsers(
        granted -> granted.hasKey(permission, keyspace, ByteBuffer.wrap(key), 0, key.length),
        Permissions.denial(permission, "this key"));
  }

  /** Authorizes a range scan in the request's keyspace. */
  void requireRange(byte[] prefix, byte[] from, byte[] to) throws HttpRefusal {
    int keyspace = keyspace();
    requireWithCurrentUsers(
        granted ->
            granted.isUnlimited()
                || granted.hasRange(Permission.READ, keyspace, ScanRange.of(prefix, from, to)),
        Permissions.denial(Permission.READ, "all keys of this list; give it one of its prefixes"));
  }

  /** Authorizes a range deletion. Like a library's, it needs to read and to write. */
  void requireDeletion(ScanRange range) throws HttpRefusal {
    requireWithCurrentUsers(
        granted ->
            granted.isUnlimited()
                || (granted.hasRange(Permission.READ, Grant.DEFAULT_KEYSPACE, range)
                    && granted.hasRange(Permission.WRITE, Grant.DEFAULT_KEYSPACE, range)),
        Permissions.denial(Permission.WRITE, "all keys of this range, which it must also read"));
  }

  /** Authorizes a watch. */
  void requirePrefix(byte[] prefix) throws HttpRefusal {
    requireWithCurrentUsers(
        granted ->
            granted.hasPrefix(
                Permission.READ, Grant.DEFAULT_KEYSPACE, ByteBuffer.wrap(prefix), 0, prefix.length),
        Permissions.denial(Permission.READ, "all keys of this watch"));
  }

  private int keyspace() throws HttpRefusal {
    Optional<String> name = QueryString.quorumKeyspace(call);
    if (name.isEmpty()) {
      return Grant.DEFAULT_KEYSPACE;
    }
    Keyspace named = authContext.known().keyspaces().named(name.get());
    return named == null ? NO_KEYSPACE : named.id();
  }

  private void requireWithCurrentUsers(Predicate<Permissions> allows, String denial)
      throws HttpRefusal {
    allowsKeys = allows;
    keysDenial = denial;
    requireAgain();
  }

  /**
   * Authorizes the request's keys with the users that this node has now. Other nodes serve keys
   * while this one starts or is fenced, so a stale user table must not authorize them.
   */
  void requireAgain() throws HttpRefusal {
    if (!authContext.known().isCurrent()) {
      throw unavailable(LoginFailure.TOO_EARLY);
    }
    require(allowsKeys, keysDenial);
  }

  private void require(Predicate<Permissions> allows, String denial) throws HttpRefusal {
    Permissions granted = authContext.permissions();
    if (granted == null) {
      throw unavailable(LoginFailure.TOO_EARLY);
    }
    if (!allows.test(granted)) {
      String message = ErrorCause.NOT_ALLOWED.detail(denial);
      authContext.auditDenial(message);
      throw authContext.isAnonymous()
          ? challenge(message)
          : HttpRefusal.told(403, denial, "An admin can grant that.");
    }
  }
}
