package io.apexkv.admin.tls;

import io.apexkv.client.credentials.PemFile;
import io.apexkv.server.tls.TlsIdentity;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** Generates key pairs and X.509 certificates. The JDK has no public API to issue certificates. */
@SuppressWarnings("JavaUtilDate") // the library's type
public final class Certificates {

  /** How far certificates are backdated, to tolerate clock skew. */
  private static final Duration SKEW = Duration.ofDays(1);

  private static final int SERIAL_BITS = 127;

  /** Adds extensions. */
  private interface Purpose {
    void describe(X509v3CertificateBuilder certificate) throws IOException;
  }

  private Certificates() {}

  /** Creates a CA. Its name is random, so that an old and a new CA can share a bundle. */
  public static TlsIdentity ca(Instant notAfter) {
    KeyPair pair = newPair();
    X500Name name = name("ApexKV authority " + serial().toString(16).substring(0, 8));
    return signed(
        pair.getPrivate(),
        pair.getPrivate(),
        new X509v3CertificateBuilder(
            name, serial(), notBefore(notAfter), Date.from(notAfter), name, info(pair)),
        certificate ->
            certificate
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign))
                .addExtension(
                    Extension.subjectKeyIdentifier,
                    false,
                    extensions().createSubjectKeyIdentifier(info(pair))));
  }

  /** Issues a server-only certificate for these host names and IP addresses. */
  public static TlsIdentity ofNode(TlsIdentity ca, List<String> hosts, Instant notAfter) {
    return issued(
        ca,
        "ApexKV node",
        notAfter,
        certificate -> {
          use(certificate, KeyPurposeId.id_kp_serverAuth);
          certificate.addExtension(Extension.subjectAlternativeName, false, names(hosts));
        });
  }

  /** Creates a self-signed certificate for these hosts, which can issue no other. */
  public static TlsIdentity selfSigned(List<String> hosts, Instant notAfter) {
    KeyPair pair = newPair();
    X500Name name = name("ApexKV member " + serial().toString(16).substring(0, 8));
    return signed(
        pair.getPrivate(),
        pair.getPrivate(),
        new X509v3CertificateBuilder(
            name, serial(), notBefore(notAfter), Date.from(notAfter), name, info(pair)),
        certificate ->
            certificate.addExtension(Extension.subjectAlternativeName, false, names(hosts)));
  }

  public static TlsIdentity ofClient(TlsIdentity ca, String name, Instant notAfter) {
    return issued(
        ca, name, notAfter, certificate -> use(certificate, KeyPurposeId.id_kp_clientAuth));
  }

  private static TlsIdentity issued(
      TlsIdentity ca, String name, Instant notAfter, Purpose purpose) {
    KeyPair pair = newPair();
    X500Name issuer = X500Name.getInstance(ca.certificate().getSubjectX500Principal().getEncoded());
    return signed(
        pair.getPrivate(),
        ca.key(),
        new X509v3CertificateBuilder(
            issuer, serial(), notBefore(notAfter), Date.from(notAfter), name(name), info(pair)),
        certificate -> {
          purpose.describe(certificate);
          certificate.addExtension(
              Extension.authorityKeyIdentifier,
              false,
              extensions().createAuthorityKeyIdentifier(ca.certificate().getPublicKey()));
        });
  }

  private static TlsIdentity signed(
      PrivateKey own, PrivateKey signer, X509v3CertificateBuilder certificate, Purpose purpose) {
    try {
      purpose.describe(certificate);
      var signed =
          certificate.build(
              new JcaContentSignerBuilder(PemFile.signatureAlgorithm(signer)).build(signer));
      return new TlsIdentity(
          own, List.of(new JcaX509CertificateConverter().getCertificate(signed)));
    } catch (GeneralSecurityException | IOException | OperatorCreationException impossible) {
      throw new IllegalStateException("a certificate could not be made", impossible);
    }
  }

  private static void use(X509v3CertificateBuilder certificate, KeyPurposeId purpose)
      throws IOException {
    certificate
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
        .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purpose));
  }

  /** Whether a certificate can be for this host. */
  public static boolean isHost(String host) {
    return IPAddress.isValid(host)
        || (host.matches("(\\*\\.)?([A-Za-z0-9-]{1,63}\\.)*[A-Za-z0-9-]{1,63}")
            && !host.matches("[0-9.]+"));
  }

  private static GeneralNames names(List<String> hosts) {
    return new GeneralNames(
        hosts.stream()
            .map(
                host ->
                    new GeneralName(
                        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                        host))
            .toArray(GeneralName[]::new));
  }

  private static X500Name name(String common) {
    return new X500NameBuilder().addRDN(BCStyle.CN, common).build();
  }

  private static Date notBefore(Instant notAfter) {
    Instant now = Instant.now();
    return Date.from((notAfter.isBefore(now) ? notAfter : now).minus(SKEW));
  }

  private static BigInteger serial() {
    return new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS - 1);
  }

  private static SubjectPublicKeyInfo info(KeyPair pair) {
    return SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded());
  }

  private static JcaX509ExtensionUtils extensions() {
    try {
      return new JcaX509ExtensionUtils();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java has SHA-1", impossible);
    }
  }

  private static KeyPair newPair() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java has P-256", impossible);
    }
  }
}
