package io.apexkv.server.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Verifies certificate chains by the rules of Go, and so of etcd. Unlike the JDK's trust manager,
 * these ignore the leaf's key usage bits and Netscape type, and check the trusted CA too: its
 * dates, constraints and extended key usage.
 */
final class CertificateChains {

  /** An extended key usage (RFC 5280, 4.2.1.12). */
  enum Usage {
    SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
    CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

    private final String label;
    private final String oid;

    Usage(String label, String oid) {
      this.label = label;
      this.oid = oid;
    }
  }

  private static final String ANY_USAGE = "2.5.29.37.0";
  private static final String NAME_CONSTRAINTS = "2.5.29.30";
  private static final int KEY_CERT_SIGN = 5;

  private CertificateChains() {}

  /**
   * Returns the path from the leaf to a trusted certificate, both included.
   *
   * @param presented the leaf, and then other certificates in any order
   */
  static List<X509Certificate> verify(
      List<X509Certificate> presented, List<X509Certificate> trusted, Usage usage)
      throws CertificateException {
    X509Certificate leaf = presented.getFirst();
    leaf.checkValidity();
    if (trusted.contains(leaf)) {
      return checked(List.of(leaf), usage);
    }
    GeneralSecurityException failure = null;
    for (X509Certificate ca : trusted) { // several may fit, as during a CA's renewal
      var name = ca.getSubjectX500Principal();
      if (presented.stream().anyMatch(each -> each.getIssuerX500Principal().equals(name))) {
        try {
          return checked(pathTo(ca, presented), usage);
        } catch (GeneralSecurityException invalid) {
          failure = invalid;
        }
      }
    }
    throw new CertificateException(
        "the certificate of '%s' is not trusted: %s"
            .formatted(
                leaf.getSubjectX500Principal(),
                failure == null ? "its CA is unknown" : failure.getMessage()),
        failure);
  }

  static boolean isValid(
      List<X509Certificate> presented, List<X509Certificate> trusted, Usage usage) {
    try {
      verify(presented, trusted, usage);
      return true;
    } catch (CertificateException invalid) {
      return false;
    }
  }

  private static List<X509Certificate> pathTo(X509Certificate ca, List<X509Certificate> presented)
      throws GeneralSecurityException {
    X509CertSelector leaf = new X509CertSelector();
    leaf.setCertificate(presented.getFirst());
    var parameters = new PKIXBuilderParameters(Set.of(anchorOf(ca)), leaf);
    parameters.setRevocationEnabled(false);
    parameters.addCertStore(
        CertStore.getInstance("Collection", new CollectionCertStoreParameters(presented)));
    var built = (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(parameters);
    List<X509Certificate> path = new ArrayList<>();
    built.getCertPath().getCertificates().forEach(each -> path.add((X509Certificate) each));

    boolean[] bits = ca.getKeyUsage();
    if (path.isEmpty()
        || (ca.getVersion() >= 3 && ca.getBasicConstraints() < path.size() - 1)
        || (bits != null && !bits[KEY_CERT_SIGN])) {
      throw new CertificateException("'" + ca.getSubjectX500Principal() + "' may not issue it");
    }
    ca.checkValidity();
    checkNameConstraints(ca, path.getFirst());
    path.add(ca);
    return path;
  }

  /** The JDK takes a version 1 certificate only if its dates cover those of the one it issued. */
  private static TrustAnchor anchorOf(X509Certificate ca) {
    return ca.getVersion() >= 3
        ? new TrustAnchor(ca, null)
        : new TrustAnchor(ca.getSubjectX500Principal(), ca.getPublicKey(), null);
  }

  /** The JDK applies only the constraints of intermediate CAs. */
  private static void checkNameConstraints(X509Certificate ca, X509Certificate leaf)
      throws CertificateException {
    byte[] octets = ca.getExtensionValue(NAME_CONSTRAINTS);
    if (octets == null || CertificateNames.hostsOf(leaf).isEmpty()) {
      return;
    }
    int headerBytes = 2 + (octets[1] < 0 ? octets[1] & 0x7f : 0); // of the DER octet string
    X509CertSelector constraints = new X509CertSelector();
    try {
      constraints.setNameConstraints(Arrays.copyOfRange(octets, headerBytes, octets.length));
    } catch (IOException damaged) {
      throw new CertificateException("its CA has invalid name constraints", damaged);
    }
    if (!constraints.match(leaf)) {
      throw new CertificateException("its names violate the constraints of its CA");
    }
  }

  private static List<X509Certificate> checked(List<X509Certificate> path, Usage usage)
      throws CertificateException {
    for (X509Certificate each : path) {
      List<String> usages = each.getExtendedKeyUsage();
      if (usages != null && !usages.contains(usage.oid) && !usages.contains(ANY_USAGE)) {
        throw new CertificateException(
            "'%s' lacks the extended key usage %s"
                .formatted(each.getSubjectX500Principal(), usage.label));
      }
    }
    return path;
  }
}
