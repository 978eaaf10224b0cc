package io.apexkv.etcd.copy;

import io.apexkv.client.history.KeyVersion;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** A count and an order-sensitive SHA-256 of keys with their values, revisions and leases. */
final class KeyDigest {

  private final MessageDigest digest = sha256();
  private long keys;

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException absent) {
      throw new IllegalStateException("every Java has SHA-256", absent);
    }
  }

  void add(KeyVersion version) {
    ByteBuffer numbers = ByteBuffer.allocate(5 * Long.BYTES);
    numbers.putLong(version.revision()).putLong(version.created()).putLong(version.writes());
    numbers.putLong(version.lease()).putInt(version.key().length).putInt(version.value().length);
    digest.update(numbers.array());
    digest.update(version.key());
    digest.update(version.value());
    keys++;
  }

  /** Adds data that is no key. */
  void add(byte[] other) {
    digest.update(other);
  }

  long keys() {
    return keys;
  }

  /** The hash in hexadecimal. Call it once. */
  String finish() {
    return HexFormat.of().formatHex(digest.digest());
  }
}
