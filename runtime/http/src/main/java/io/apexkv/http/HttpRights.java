package io.apexkv.http;

import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Right;
import io.apexkv.kernel.users.Rights;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.server.access.Badge;
import io.apexkv.server.access.LoginRefusal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out who sends a request, and judges it. HTTP reaches the kernel through one client that has
 * the node's own rights, so each endpoint must ask here before it uses that client.
 */
final class HttpRights {

  private static final Pattern CREDENTIALS = Pattern.compile("(?i)(Bearer|Basic) +(\\S+)");

  /** No keyspace has this id. */
  private static final int NO_KEYSPACE = Integer.MAX_VALUE;

  private final HttpCall call;
  private final Badge badge;

  private HttpRights(HttpCall call, Badge badge) {
    this.call = call;
    this.badge = badge;
  }

  /** Logs a request in. A cluster without users ignores the header, which may be a proxy's. */
  static HttpRights of(HttpCall call) throws HttpRefusal {
    Badge badge = call.connection().requireAdmission();
    HttpRights rights = new HttpRights(call, badge);
    String header = call.header("Authorization");
    UserTable table = badge.known().table();
    if (header == null || (table != null && !table.hasLogins())) {
      badge.logOut();
    } else {
      rights.logIn(header);
    }
    if (badge.takeChange()) {
      call.connection().identify(badge.caller());
    }
    if (badge.isStranger()) {
      badge.refused(Badge.NEEDS_LOGIN);
      throw rights.challenge(Badge.NEEDS_LOGIN);
    }
    return rights;
  }

  private void logIn(String header) throws HttpRefusal {
    String[] nameAndSecret = nameAndSecret(header);
    if (nameAndSecret.length != 2) {
      throw challenge("the header Authorization is neither Bearer nor Basic");
    }
    LoginRefusal refusal = badge.logIn(nameAndSecret[0], nameAndSecret[1]).finish();
    if (refusal != null) {
      throw refusal.isTemporary() ? notNow(refusal) : challenge(refusal.sentence());
    }
  }

  /** Has another length than 2 if the header is invalid. */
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

  /** A browser then asks for a name and a secret, and sends them with each request. */
  private HttpRefusal challenge(String sentence) {
    call.setHeader(
        "WWW-Authenticate", "Basic realm=\"ApexKV\", charset=\"UTF-8\", Bearer realm=\"ApexKV\"");
    return new HttpRefusal(
        401,
        "REFUSED",
        "You are not let in: " + sentence + ". Send Authorization: Bearer and a token, or Basic.");
  }

  private static HttpRefusal notNow(LoginRefusal why) {
    return HttpRefusal.told(
        503,
        (why == LoginRefusal.CROWDED ? "BUSY: " : "RECOVERING: ") + why.sentence(),
        "Nothing was changed.");
  }

  /** For a page about the node or the cluster. */
  void requireMonitor() throws HttpRefusal {
    require(rights -> rights.has(Right.MONITOR), Rights.lack(Right.MONITOR));
  }

  /** For a key in the keyspace that the request names. */
  void requireKey(Right right, byte[] key) throws HttpRefusal {
    int keyspace = keyspace();
    requireSure(
        rights -> rights.hasKey(right, keyspace, ByteBuffer.wrap(key), 0, key.length),
        Rights.lack(right, "this key"));
  }

  /** For a list in that keyspace. */
  void requireRange(byte[] prefix, byte[] from, byte[] to) throws HttpRefusal {
    int keyspace = keyspace();
    requireSure(
        rights -> rights.isUnlimited() || rights.hasRange(keyspace, ScanRange.of(prefix, from, to)),
        Rights.lack(Right.READ, "all keys of this list; give it one of its prefixes"));
  }

  /** For a watch, also before each of its events. */
  void requirePrefix(byte[] prefix) throws HttpRefusal {
    requireSure(
        rights ->
            rights.hasPrefix(
                Right.READ, Grant.DEFAULT_KEYSPACE, ByteBuffer.wrap(prefix), 0, prefix.length),
        Rights.lack(Right.READ, "all keys of this watch"));
  }

  private int keyspace() throws HttpRefusal {
    Optional<String> name = QueryString.quorumKeyspace(call);
    if (name.isEmpty()) {
      return Grant.DEFAULT_KEYSPACE;
    }
    Keyspace named = badge.known().keyspaces().named(name.get());
    return named == null ? NO_KEYSPACE : named.id();
  }

  /** Other nodes serve keys while this one starts, so an older table of users would count. */
  private void requireSure(Predicate<Rights> allows, String lack) throws HttpRefusal {
    if (!badge.known().isSure()) {
      throw notNow(LoginRefusal.TOO_EARLY);
    }
    require(allows, lack);
  }

  private void require(Predicate<Rights> allows, String lack) throws HttpRefusal {
    Rights rights = badge.rights();
    if (rights == null) {
      throw notNow(LoginRefusal.TOO_EARLY);
    }
    if (!allows.test(rights)) {
      String sentence = ErrorCause.NOT_ALLOWED.detail(lack);
      badge.refused(sentence);
      throw badge.isAnonymous()
          ? challenge(sentence)
          : HttpRefusal.told(403, lack, "An admin can grant that.");
    }
  }
}
