package io.apexkv.server.net;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret that the servers of a cluster share. The first key seals datagrams. Both open them, so
 * that a key can be changed while the cluster runs. A {@link PeerHandshake} proves either.
 */
public final class ClusterKeys {

  private static final int KEY_BYTES = 32;
  private static final int MOST_KEYS = 2;

  /** A key of zeros, which protects nothing. It is only for loopback addresses. */
  public static final ClusterKeys NONE = new ClusterKeys(List.of(key(new byte[KEY_BYTES])));

  private final List<SecretKey> keys;

  private ClusterKeys(List<SecretKey> keys) {
    this.keys = List.copyOf(keys);
  }

  /**
   * Reads the text of a key file: one or two lines of 64 hexadecimal digits.
   *
   * @throws IllegalArgumentException saying what is wrong, without showing the text
   */
  public static ClusterKeys parse(String text) {
    List<SecretKey> keys = new ArrayList<>();
    for (String line : text.lines().map(String::strip).filter(one -> !one.isEmpty()).toList()) {
      if (!line.matches("\\p{XDigit}{64}")) {
        throw new IllegalArgumentException(
            "key " + (keys.size() + 1) + " is not a line of 64 hexadecimal digits");
      }
      keys.add(key(HexFormat.of().parseHex(line)));
    }
    if (keys.isEmpty() || keys.size() > MOST_KEYS) {
      throw new IllegalArgumentException("it has " + keys.size() + " keys, expected 1 or 2");
    }
    return new ClusterKeys(keys);
  }

  /** The text of a key file with one new random key. */
  public static String generate() {
    byte[] bytes = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes) + "\n";
  }

  private static SecretKey key(byte[] bytes) {
    return new SecretKeySpec(bytes, DatagramSeal.DERIVATION);
  }

  /** Whether these are real keys, and not {@link #NONE}. */
  public boolean isSecret() {
    return !keys.equals(NONE.keys);
  }

  /**
   * For each key, a secret of 32 bytes that serves one other purpose (HKDF, RFC 5869).
   *
   * @throws IllegalArgumentException if a key is zeros, which everybody knows
   */
  public List<byte[]> derive(String purpose) {
    if (keys.contains(NONE.keys.getFirst())) {
      throw new IllegalArgumentException("a key of zeros is no secret");
    }
    return keys.stream().map(key -> derive(key, purpose)).toList();
  }

  private static byte[] derive(SecretKey key, String purpose) {
    byte[] info = purpose.getBytes(StandardCharsets.US_ASCII);
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(HKDFParameterSpec.ofExtract().addIKM(key).thenExpand(info, KEY_BYTES));
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java has HKDF", impossible);
    }
  }

  List<SecretKey> all() {
    return keys;
  }
}
