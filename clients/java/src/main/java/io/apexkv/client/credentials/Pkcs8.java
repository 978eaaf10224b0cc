package io.apexkv.client.credentials;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.util.Arrays;

/**
 * Converts PKCS #1 and SEC 1 private keys to PKCS #8 (RFC 5208), the only format that the JDK
 * reads. PKCS #8 is an envelope around those formats, so the key itself is not parsed here.
 */
final class Pkcs8 {

  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {0x02, 1, 0};

  /** Set in the first byte of a DER length if that byte counts the length's further bytes. */
  private static final int LONG_FORM = 0x80;

  private Pkcs8() {}

  /** Converts a key in any of the three formats. The public key supplies algorithm and curve. */
  static byte[] of(byte[] privateKey, PublicKey publicKey) {
    return isPkcs8(privateKey)
        ? privateKey
        : der(SEQUENCE, VERSION_0, algorithmIdentifier(publicKey), der(OCTET_STRING, privateKey));
  }

  /** All three formats begin with a version. Only in PKCS #8 does a sequence follow it. */
  private static boolean isPkcs8(byte[] key) {
    int lengthBytes = key.length > 1 && key[1] < 0 ? key[1] & (LONG_FORM - 1) : 0;
    int second = 2 + lengthBytes + VERSION_0.length;
    return second < key.length && key[second] == SEQUENCE;
  }

  /** The first field of a SubjectPublicKeyInfo (RFC 5280, 4.1). */
  private static byte[] algorithmIdentifier(PublicKey key) {
    byte[] encoded = key.getEncoded();
    ByteBuffer in = ByteBuffer.wrap(encoded);
    readHeader(in);
    int start = in.position();
    int length = readHeader(in);
    return Arrays.copyOfRange(encoded, start, in.position() + length);
  }

  /** Skips a tag, and returns the length of its content. */
  private static int readHeader(ByteBuffer in) {
    in.get();
    int first = Byte.toUnsignedInt(in.get());
    if (first < LONG_FORM) {
      return first;
    }
    byte[] length = new byte[first - LONG_FORM];
    in.get(length);
    return new BigInteger(1, length).intValue();
  }

  private static byte[] der(int tag, byte[]... fields) {
    int length = Arrays.stream(fields).mapToInt(field -> field.length).sum();
    int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length | 1) / Byte.SIZE;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length >= LONG_FORM) {
      out.write(LONG_FORM | lengthBytes);
    }
    for (int i = lengthBytes - 1; i >= 0; i--) {
      out.write(length >>> (i * Byte.SIZE));
    }
    Arrays.stream(fields).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
