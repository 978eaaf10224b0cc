package io.apexkv.client.credentials;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the certificates and the private key in a PEM file (RFC 7468). A key may be in PKCS #8,
 * PKCS #1 or SEC 1. Other blocks, text between blocks, and line endings are ignored.
 */
public final class PemFile {

  /** Enough for a bundle of all public CAs. A wrong file may be endless. */
  public static final int MAX_BYTES = 4 << 20;

  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");
  private static final String COPY_AGAIN = "Copy the file again.";
  private static final String KEY_TYPES = "Use RSA, Ed25519, or ECDSA with P-256, P-384 or P-521.";

  private record Block(String label, String body) {}

  private final String role;
  private final Path path;
  private final String text;

  /**
   * @param role how errors refer to the file, such as "--tls-cert" or "the key file"
   */
  public PemFile(String role, Path path, String text) {
    this.role = role;
    this.path = path;
    this.text = text;
  }

  /** The certificates in the order of the file; at least one. */
  public List<X509Certificate> certificates() throws PemException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks("CERTIFICATE")) {
      try {
        var bytes = new ByteArrayInputStream(decode(block));
        certificates.add(
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(bytes));
      } catch (GeneralSecurityException damaged) {
        throw invalid(
            "but its certificate " + (certificates.size() + 1) + " is damaged", COPY_AGAIN);
      }
    }
    return certificates;
  }

  /** The private key in this file, which must belong to the first certificate of the chain. */
  public PrivateKey privateKeyOf(PemFile chain) throws PemException {
    PublicKey publicKey = chain.certificates().get(0).getPublicKey();
    String type = publicKey.getAlgorithm();
    if (!(publicKey instanceof RSAKey
        || publicKey instanceof ECKey
        || publicKey instanceof EdECKey)) {
      throw chain.invalid("which has a key of the type " + type, KEY_TYPES);
    }
    PrivateKey key;
    try {
      key = KeyFactory.getInstance(type).generatePrivate(new PKCS8EncodedKeySpec(pkcs8(publicKey)));
    } catch (GeneralSecurityException otherType) {
      throw mismatch(chain);
    }
    if (!arePair(key, publicKey)) {
      throw mismatch(chain);
    }
    return key;
  }

  /** The name of the JDK's signature algorithm for a key of {@link #privateKeyOf}. */
  public static String signatureAlgorithm(PrivateKey key) {
    if (key instanceof EdECKey edwards) {
      return edwards.getParams().getName();
    }
    return key instanceof ECKey ? "SHA256withECDSA" : "SHA256withRSA";
  }

  private boolean arePair(PrivateKey key, PublicKey publicKey) throws PemException {
    if (key instanceof RSAKey rsa) { // includes RSA-PSS keys, which restrict how they sign
      return rsa.getModulus().equals(((RSAKey) publicKey).getModulus());
    }
    Signature signature;
    byte[] signed;
    try {
      signature = Signature.getInstance(signatureAlgorithm(key));
      signature.initSign(key);
      signed = signature.sign();
    } catch (GeneralSecurityException unsupported) {
      throw invalid("whose curve is unsupported, or differs from the certificate's", KEY_TYPES);
    }
    try {
      signature.initVerify(publicKey);
      return signature.verify(signed);
    } catch (GeneralSecurityException otherCurve) {
      return false;
    }
  }

  private byte[] pkcs8(PublicKey publicKey) throws PemException {
    Block block = blocks("PRIVATE KEY").get(0);
    if (block.label().startsWith("ENCRYPTED") || block.body().contains("DEK-Info:")) {
      throw invalid(
          "which is encrypted", "Save it without a password: openssl pkey -in FILE -out NEW_FILE");
    }
    return switch (block.label()) {
      // Some tools write the label of another format, and Go accepts that.
      case "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ECDSA PRIVATE KEY" ->
          Pkcs8.of(decode(block), publicKey);
      default ->
          throw invalid(
              "but its " + block.label() + " is not made for TLS",
              "Give a key in PKCS #8, PKCS #1 or SEC 1.");
    };
  }

  private byte[] decode(Block block) throws PemException {
    try {
      return Base64.getMimeDecoder().decode(block.body());
    } catch (IllegalArgumentException damaged) {
      throw invalid("but its " + block.label() + " is damaged", COPY_AGAIN);
    }
  }

  /** The blocks whose label ends with these words; at least one. */
  private List<Block> blocks(String label) throws PemException {
    List<Block> all = new ArrayList<>();
    for (Matcher begin = BEGIN.matcher(text); begin.find(); ) {
      int end = text.indexOf("-----", begin.end());
      if (end < 0 || !text.startsWith("-----END " + begin.group(1), end)) {
        throw invalid("but its " + begin.group(1) + " is cut off", COPY_AGAIN);
      }
      all.add(new Block(begin.group(1), text.substring(begin.end(), end)));
    }
    if (all.isEmpty()) {
      throw invalid(
          "which has no line -----BEGIN " + label + "-----",
          "Give a PEM file. openssl converts DER and PKCS #12 to that.");
    }
    List<Block> wanted = all.stream().filter(block -> block.label().endsWith(label)).toList();
    if (wanted.isEmpty()) {
      throw invalid(
          "which has a " + all.get(0).label() + ", but no " + label,
          "Check which file belongs to which option.");
    }
    return wanted;
  }

  private PemException mismatch(PemFile chain) {
    return invalid(
        "which is not the key of the first certificate in '" + chain.path + "'",
        "Give files that belong together, and put intermediate CAs last.");
  }

  private PemException invalid(String why, String remedy) {
    return new PemException(role + " is '" + path + "', " + why + ".", remedy);
  }
}
