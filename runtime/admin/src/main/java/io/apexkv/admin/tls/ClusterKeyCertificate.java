package io.apexkv.admin.tls;

import io.apexkv.server.tls.PeerTlsIdentity;
import io.apexkv.server.tls.TlsIdentity;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.NamedParameterSpec;
import java.util.HexFormat;
import java.util.List;

/**
 * Derives a self-signed certificate from the cluster key, deterministically on every server. It
 * uses only the JDK, because an application that embeds a node may have any version of Bouncy
 * Castle. All fields have a fixed length, so the DER encoding (RFC 5280, 4.1) is a template.
 */
public final class ClusterKeyCertificate {
  /** The JDK's provider, even if the application prefers another. */
  private static final String PROVIDER = "SunEC";

  private static final HexFormat HEX = HexFormat.of();
  private static final String ED25519 = "300506032b6570";
  private static final String VERSION_3_SERIAL_1 = "a003020102020101";
  private static final String COMMON_NAME =
      "30253123302106035504030c1a" + hex(PeerTlsIdentity.NAME);
  private static final String ALWAYS_VALID =
      "3020170d" + hex("700101000000Z") + "180f" + hex("99991231235959Z");
  private static final String ALTERNATIVE_NAME =
      "a329302730250603551d11041e301c821a" + hex(PeerTlsIdentity.NAME);

  private ClusterKeyCertificate() {}

  /** The identity whose Ed25519 private key is these 32 bytes. */
  public static TlsIdentity of(byte[] secret) {
    try {
      KeyPair pair = keyPair(secret);
      String signed =
          "3081d6"
              + VERSION_3_SERIAL_1
              + ED25519
              + COMMON_NAME
              + ALWAYS_VALID
              + COMMON_NAME
              + HEX.formatHex(pair.getPublic().getEncoded())
              + ALTERNATIVE_NAME;
      Signature signer = Signature.getInstance("Ed25519", PROVIDER);
      signer.initSign(pair.getPrivate());
      signer.update(HEX.parseHex(signed));
      byte[] der =
          HEX.parseHex("30820123" + signed + ED25519 + "034100" + HEX.formatHex(signer.sign()));
      var certificate =
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(der));
      return new TlsIdentity(pair.getPrivate(), List.of((X509Certificate) certificate));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("a cluster key needs Ed25519 of " + PROVIDER, missing);
    }
  }

  /** Only the generator computes public keys. Its random bytes are the key (RFC 8032, 5.1.5). */
  private static KeyPair keyPair(byte[] secret) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519", PROVIDER);
    generator.initialize(
        NamedParameterSpec.ED25519,
        new SecureRandom() {
          @Override
          public void nextBytes(byte[] bytes) {
            System.arraycopy(secret, 0, bytes, 0, bytes.length);
          }
        });
    return generator.generateKeyPair();
  }

  private static String hex(String text) {
    return HEX.formatHex(text.getBytes(StandardCharsets.US_ASCII));
  }
}
