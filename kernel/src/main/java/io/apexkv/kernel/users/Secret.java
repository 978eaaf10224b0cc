package io.apexkv.kernel.users;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * What the cluster keeps of one way to log in. Only hosts understand its text.
 *
 * @param text the digest of a token or password, or the common name of a certificate
 */
public record Secret(Kind kind, String text) {

  /** The order is part of the format. */
  public enum Kind {
    TOKEN,
    PASSWORD,
    CERTIFICATE
  }

  /** Tells it from the other secrets of its user, also from later ones. */
  public long id() {
    ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    return Bytes.hash64(bytes, 0, bytes.capacity(), kind.ordinal());
  }

  /** A digest must not reach a log. */
  @Override
  public String toString() {
    return kind.name();
  }
}
