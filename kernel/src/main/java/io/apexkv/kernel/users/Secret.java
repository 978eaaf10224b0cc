package io.apexkv.kernel.users;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A user's stored credential. Only hosts interpret its text.
 *
 * @param text the digest of a token or password, or the common name of a certificate
 */
public record Secret(Kind kind, String text) {

  /** The type of credential. The ordinals are part of the format. */
  public enum Kind {
    TOKEN,
    PASSWORD,
    CERTIFICATE
  }

  /** Whether this is a password's hash in etcd's format. */
  public boolean isBcrypt() {
    return kind == Kind.PASSWORD && text.startsWith("$2");
  }

  /** Distinguishes this secret from the user's other secrets, including later ones. */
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
