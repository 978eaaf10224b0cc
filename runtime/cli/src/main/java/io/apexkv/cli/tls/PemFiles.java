package io.apexkv.cli.tls;

import io.apexkv.cli.command.UserMistake;
import io.apexkv.server.tls.TlsIdentity;
import io.apexkv.sim.cli.shell.FileProblem;
import io.apexkv.sim.cli.shell.TextInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;

/**
 * Reads certificates and keys. Each method throws a {@link UserMistake} that names the option and
 * the file, and never shows a key.
 */
final class PemFiles {

  /**
   * A file, and the option that named it.
   *
   * @param option such as "--tls-cert"
   */
  record Named(String option, Path file) {

    UserMistake mistake(String why, String remedy) {
      return new UserMistake(option + " is '" + file + "', " + why + ".", remedy);
    }
  }

  private record Block(String label, String body) {}

  /** Enough for all public authorities. A wrong file may be endless. */
  private static final int MOST_CHARS = 4 << 20;

  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");

  /** By the algorithm of a key. */
  private static final Map<String, String> SIGNATURES =
      Map.of("EC", "SHA256withECDSA", "RSA", "SHA256withRSA", "EdDSA", "EdDSA");

  private static final String COPY_AGAIN = "Copy the file again.";

  private PemFiles() {}

  /** At least one. */
  static List<X509Certificate> certificates(Named named) {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks(named, "CERTIFICATE")) {
      try {
        var bytes = new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.body()));
        certificates.add(
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(bytes));
      } catch (GeneralSecurityException | IllegalArgumentException damaged) {
        throw named.mistake(
            "but its certificate " + (certificates.size() + 1) + " is damaged", COPY_AGAIN);
      }
    }
    return certificates;
  }

  /** A chain of certificates, and the key of its first one. */
  static TlsIdentity identity(Named certificate, Named key) {
    List<X509Certificate> chain = certificates(certificate);
    PublicKey open = chain.getFirst().getPublicKey();
    if (!SIGNATURES.containsKey(open.getAlgorithm())) {
      throw certificate.mistake(
          "which has a key of the type " + open.getAlgorithm(), "Use RSA, ECDSA or Ed25519.");
    }
    byte[] encoded = pkcs8(key);
    try {
      PrivateKey secret =
          KeyFactory.getInstance(open.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(encoded));
      if (arePair(secret, open)) {
        return new TlsIdentity(secret, chain);
      }
    } catch (GeneralSecurityException otherType) {
      // Then it is no key of this certificate either.
    }
    throw key.mistake(
        "which is not the key of the first certificate in '" + certificate.file() + "'",
        "Give files that belong together, and put intermediate authorities last.");
  }

  /** The algorithm with which a key of {@link #identity} signs. */
  static String signatureOf(PrivateKey key) {
    return key instanceof EdECKey edwards
        ? edwards.getParams().getName()
        : SIGNATURES.getOrDefault(key.getAlgorithm(), key.getAlgorithm());
  }

  private static boolean arePair(PrivateKey secret, PublicKey open)
      throws GeneralSecurityException {
    Signature signature = Signature.getInstance(signatureOf(secret));
    signature.initSign(secret);
    byte[] signed = signature.sign();
    signature.initVerify(open);
    return signature.verify(signed);
  }

  /** Tools also save keys in the older forms of RSA and of elliptic curves. */
  private static byte[] pkcs8(Named named) {
    Block block = blocks(named, "PRIVATE KEY").getFirst();
    if (block.label().startsWith("ENCRYPTED") || block.body().contains("ENCRYPTED")) {
      throw named.mistake(
          "which is encrypted", "Save it without a password: openssl pkey -in FILE -out NEW_FILE");
    }
    try {
      if (block.label().equals("PRIVATE KEY")) {
        return Base64.getMimeDecoder().decode(block.body());
      }
      String pem = "-----BEGIN %s-----\n%s\n-----END %1$s-----\n";
      var text = new StringReader(pem.formatted(block.label(), block.body().strip()));
      if (new PEMParser(text).readObject() instanceof PEMKeyPair pair) {
        return pair.getPrivateKeyInfo().getEncoded();
      }
    } catch (IOException | RuntimeException damaged) {
      // Said below.
    }
    throw named.mistake(
        "but its " + block.label() + " is damaged, or not made for TLS", COPY_AGAIN);
  }

  /** Those whose label ends like this, at least one. Text around them does not matter. */
  private static List<Block> blocks(Named named, String label) {
    String text = text(named);
    List<Block> all = new ArrayList<>();
    for (Matcher begin = BEGIN.matcher(text); begin.find(); ) {
      int end = text.indexOf("-----", begin.end());
      if (end < 0 || !text.startsWith("-----END " + begin.group(1), end)) {
        throw named.mistake("but its " + begin.group(1) + " is cut off", COPY_AGAIN);
      }
      all.add(new Block(begin.group(1), text.substring(begin.end(), end)));
    }
    List<Block> wanted = all.stream().filter(block -> block.label().endsWith(label)).toList();
    if (wanted.isEmpty()) {
      throw all.isEmpty()
          ? named.mistake(
              "which has no line -----BEGIN " + label + "-----",
              "Give a PEM file. openssl converts DER and PKCS #12 to that.")
          : named.mistake(
              "which has a " + all.getFirst().label() + ", but no " + label,
              "Check which file belongs to which option.");
    }
    return wanted;
  }

  private static String text(Named named) {
    try {
      return TextInput.read(named.file(), MOST_CHARS);
    } catch (TextInput.NotText other) {
      throw named.mistake("which is " + other.kind(), other.remedy());
    } catch (IOException refused) {
      throw named.mistake(
          "which can't be read: " + FileProblem.of(refused),
          "Check the path, and that you may read the file.");
    }
  }
}
