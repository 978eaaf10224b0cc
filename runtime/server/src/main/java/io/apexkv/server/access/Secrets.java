package io.apexkv.server.access;

import io.apexkv.kernel.users.Secret;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/** Creates and verifies stored credentials: token hashes, password hashes and certificate names. */
public final class Secrets {

  /** The prefix by which people and secret scanners recognize a token. */
  public static final String TOKEN_PREFIX = "apx_";

  /** As OWASP advises for PBKDF2 with SHA-256. It takes about a second. */
  public static final int PASSWORD_ROUNDS = 600_000;

  /** The maximum length of a password. */
  public static final int MAX_BYTES = 1024;

  /** etcd's default cost of bcrypt. It takes about a tenth of a second. */
  public static final int BCRYPT_COST = 10;

  /** bcrypt ignores the rest of a longer password. */
  private static final int MAX_BCRYPT_BYTES = 72;

  private static final int MAX_ROUNDS = 10 * PASSWORD_ROUNDS;
  private static final int TOKEN_BYTES = 32;
  private static final int SALT_BYTES = 16;
  private static final int DIGEST_BITS = 256;
  private static final HexFormat HEX = HexFormat.of();
  private static final Pattern PASSWORD =
      Pattern.compile("([1-9][0-9]{0,7}):((?:[0-9a-f]{2})+):[0-9a-f]+");

  /** A hash of {@link #ofPassword}, with a user's id if it was imported. */
  private static final Pattern OWN_HASH =
      Pattern.compile("([1-9][0-9]{0,7}:[0-9a-f]{32}:[0-9a-f]{64})(:[0-9]+)?");

  private static final Pattern BCRYPT =
      Pattern.compile("\\$2[aby]\\$(0[4-9]|[12][0-9]|3[01])\\$[./A-Za-z0-9]{53}");

  private Secrets() {}

  /** Generates a token. With 256 random bits, one round of SHA-256 is enough to protect it. */
  public static String newToken() {
    return TOKEN_PREFIX + HEX.formatHex(random(TOKEN_BYTES));
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new SecureRandom().nextBytes(bytes);
    return bytes;
  }

  public static Secret ofToken(String token) {
    return new Secret(Secret.Kind.TOKEN, sha256(token));
  }

  static String sha256(String text) {
    try {
      return HEX.formatHex(
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("every Java has SHA-256", missing);
    }
  }

  /** Hashes a password as {@code rounds:salt:digest}. */
  public static Secret ofPassword(String password, int rounds) {
    return new Secret(Secret.Kind.PASSWORD, pbkdf2(password, random(SALT_BYTES), rounds));
  }

  /** Whether bcrypt covers all of a password. */
  public static boolean fitsBcrypt(String password) {
    return password.getBytes(StandardCharsets.UTF_8).length <= MAX_BCRYPT_BYTES;
  }

  /** Hashes a password as etcd does. */
  public static Secret ofBcrypt(String password, int cost) {
    return new Secret(Secret.Kind.PASSWORD, bcrypt(password, random(SALT_BYTES), cost));
  }

  /**
   * The credential for a hash that was made elsewhere. Unless that is a result of {@link #hashOf},
   * it matches no password. The id keeps it unique, because users may share a hash.
   */
  public static Secret ofHash(String hash, int user) {
    Matcher parts = BCRYPT.matcher(hash);
    return new Secret(
        Secret.Kind.PASSWORD, (parts.lookingAt() ? parts.group() : ownHashOf(hash)) + ":" + user);
  }

  /** A password's hash for {@link #ofHash}, in etcd's format or in ours; empty if it has none. */
  public static String hashOf(Secret password) {
    return password.isBcrypt() ? bcryptOf(password) : ownHashOf(password.text());
  }

  /** Whether a credential is a hash in our format that came through {@link #ofHash}. */
  public static boolean isImported(Secret password) {
    Matcher parts = OWN_HASH.matcher(password.text());
    return parts.matches() && parts.group(2) != null;
  }

  private static String ownHashOf(String text) {
    Matcher parts = OWN_HASH.matcher(text);
    return parts.matches() ? parts.group(1) : "";
  }

  /** A credential's bcrypt hash; empty if it has none. */
  private static String bcryptOf(Secret secret) {
    Matcher parts = BCRYPT.matcher(secret.text());
    return secret.isBcrypt() && parts.lookingAt() ? parts.group() : "";
  }

  /** Takes as long as hashing the password did. */
  public static boolean isPassword(Secret secret, String password) {
    String hash = bcryptOf(secret);
    if (!hash.isEmpty()) {
      return OpenBSDBCrypt.checkPassword(hash, password.getBytes(StandardCharsets.UTF_8));
    }
    String text = isImported(secret) ? hashOf(secret) : secret.text();
    Matcher parts = PASSWORD.matcher(text);
    if (!parts.matches() || Integer.parseInt(parts.group(1)) > MAX_ROUNDS) {
      return false;
    }
    return areEqual(
        text, pbkdf2(password, HEX.parseHex(parts.group(2)), Integer.parseInt(parts.group(1))));
  }

  /**
   * Derives a token from a password, salted with that password's stored hash. The stored hash does
   * not reveal the token. Takes as long as hashing the password did.
   */
  public static String tokenOf(Secret stored, String password) {
    byte[] salt = HEX.parseHex(sha256(stored.text()));
    Matcher parts = BCRYPT.matcher(stored.text());
    return TOKEN_PREFIX
        + sha256(
            parts.lookingAt()
                ? bcrypt(
                    password, Arrays.copyOf(salt, SALT_BYTES), Integer.parseInt(parts.group(1)))
                : pbkdf2(password, salt, PASSWORD_ROUNDS));
  }

  /** Like {@link #noPassword}, for bcrypt. */
  public static Secret noBcrypt(int cost) {
    return ofHash((cost < 10 ? "$2a$0" : "$2a$") + cost + "$" + ".".repeat(53), 0);
  }

  /** A dummy hash that matches no password, and takes as long to verify as a real hash. */
  public static Secret noPassword() {
    return new Secret(Secret.Kind.PASSWORD, PASSWORD_ROUNDS + ":00:00");
  }

  /** Compares in constant time. */
  static boolean areEqual(String one, String other) {
    return MessageDigest.isEqual(
        one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }

  private static String bcrypt(String password, byte[] salt, int cost) {
    return OpenBSDBCrypt.generate("2a", password.getBytes(StandardCharsets.UTF_8), salt, cost);
  }

  private static String pbkdf2(String password, byte[] salt, int rounds) {
    try {
      PBEKeySpec work = new PBEKeySpec(password.toCharArray(), salt, rounds, DIGEST_BITS);
      byte[] digest =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(work).getEncoded();
      return rounds + ":" + HEX.formatHex(salt) + ":" + HEX.formatHex(digest);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java lacks PBKDF2", missing);
    }
  }

  /** The credential for client certificates with this common name. */
  public static Secret ofCertificate(String commonName) {
    return new Secret(Secret.Kind.CERTIFICATE, commonName);
  }

  /** The credentials for the common names in an RFC 2253 subject. Skips names with escapes. */
  public static List<Secret> ofSubject(String subject) {
    return Stream.of(subject.split("(?<!\\\\),", -1))
        .filter(part -> part.startsWith("CN=") && !part.contains("\\"))
        .map(part -> ofCertificate(part.substring("CN=".length())))
        .toList();
  }
}
