package io.apexkv.etcd.service;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Lets tokens expire without shared state. A client gets its permanent token only in encrypted
 * form, with the time of the login. The key comes from the user's password hash, so all endpoints
 * can decrypt it. As in etcd, each use extends a token's life at that endpoint. Thread-safe.
 */
final class ExpiringTokens {

  /** The user's id, the nonce, and the ciphertext. */
  private static final Pattern TOKEN =
      Pattern.compile("ttl\\.(\\d{1,9})\\.([0-9a-f]{24})\\.([\\w-]+)");

  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  /** A token that is evicted counts from its login again. */
  private static final int MAX_REMEMBERED = 16_384;

  private record Use(String permanent, long millis) {}

  /** The latest use of each token. The most recent comes last. */
  private final SequencedMap<String, Use> uses = new LinkedHashMap<>();

  private final long ttlMillis;
  private final Supplier<UserTable> users;
  private final LongSupplier wallMillis;

  /**
   * @param ttl zero if no token expires here
   */
  ExpiringTokens(Duration ttl, Supplier<UserTable> users, LongSupplier wallMillis) {
    ttlMillis = ttl.toMillis();
    this.users = users;
    this.wallMillis = wallMillis;
  }

  /** The token for a client that has logged in. */
  String issue(UserRow user, String permanent) {
    if (ttlMillis == 0) {
      return permanent;
    }
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    byte[] plain = (wallMillis.getAsLong() + " " + permanent).getBytes(StandardCharsets.UTF_8);
    try {
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, user, nonce).doFinal(plain);
      return String.join(
          ".",
          "ttl",
          Integer.toString(user.id()),
          HexFormat.of().formatHex(nonce),
          Base64.getUrlEncoder().withoutPadding().encodeToString(sealed));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("every Java has AES-GCM", missing);
    }
  }

  /** Notes a use, and returns the caller with its permanent token, or with an invalid one. */
  EtcdCaller use(EtcdCaller caller) {
    String token = caller.token();
    if (token.startsWith("ttl.")) {
      return caller.withToken(permanentOf(token));
    }
    return ttlMillis > 0 && !token.isEmpty() && isOfEtcdUser(token)
        ? caller.withToken("expired")
        : caller;
  }

  private synchronized String permanentOf(String token) {
    long now = wallMillis.getAsLong();
    Use last = uses.containsKey(token) ? uses.remove(token) : decrypt(token);
    if (last == null || (ttlMillis > 0 && now - last.millis() > ttlMillis)) {
      return "expired";
    }
    uses.put(token, new Use(last.permanent(), now));
    if (uses.size() > MAX_REMEMBERED) {
      uses.pollFirstEntry();
    }
    return last.permanent();
  }

  private @Nullable Use decrypt(String token) {
    Matcher parts = TOKEN.matcher(token);
    UserRow user = parts.matches() ? users.get().user(Integer.parseInt(parts.group(1))) : null;
    if (user == null) {
      return null;
    }
    try {
      byte[] plain =
          cipher(Cipher.DECRYPT_MODE, user, HexFormat.of().parseHex(parts.group(2)))
              .doFinal(Base64.getUrlDecoder().decode(parts.group(3)));
      String[] fields = new String(plain, StandardCharsets.UTF_8).split(" ", 2);
      return new Use(fields[fields.length - 1], Long.parseLong(fields[0]));
    } catch (GeneralSecurityException | IllegalArgumentException invalid) {
      return null;
    }
  }

  private boolean isOfEtcdUser(String permanent) {
    Secret digest = Secrets.ofToken(permanent);
    return users.get().users().stream()
        .anyMatch(user -> EtcdNames.isStored(user.name()) && user.secrets().contains(digest));
  }

  /** The first hash is used, because a rehash keeps it. */
  private static Cipher cipher(int mode, UserRow user, byte[] nonce)
      throws GeneralSecurityException {
    Secret hash =
        user.secrets().stream()
            .filter(each -> each.kind() == Secret.Kind.PASSWORD)
            .findFirst()
            .orElseThrow(() -> new GeneralSecurityException("the user has no password"));
    byte[] key = HexFormat.of().parseHex(Secrets.ofToken("token key " + hash.text()).text());
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
    return cipher;
  }
}
