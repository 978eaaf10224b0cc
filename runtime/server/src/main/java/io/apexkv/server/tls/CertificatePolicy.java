package io.apexkv.server.tls;

import io.apexkv.kernel.base.Nullable;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * etcd's restrictions on certificates that have a valid chain.
 *
 * @param commonNames the allowed common names; empty for all
 * @param hosts a certificate must be for one of these hosts; empty for all
 * @param revocations null without a revocation list
 */
public record CertificatePolicy(
    List<String> commonNames, List<String> hosts, @Nullable Revocations revocations) {

  public static final CertificatePolicy ANY = new CertificatePolicy(List.of(), List.of(), null);

  /** A certificate revocation list (CRL), which may change at any time. */
  public interface Revocations {
    /** Throws if one of the certificates is revoked, or if the list is unavailable. */
    void check(List<X509Certificate> certificates) throws CertificateException;
  }

  boolean restrictsNames() {
    return !commonNames.isEmpty() || !hosts.isEmpty();
  }

  void checkNames(X509Certificate leaf) throws CertificateException {
    boolean isForHost = hosts.isEmpty();
    for (String host : hosts) {
      isForHost |= CertificateNames.isFor(leaf, host);
    }
    if (!isForHost
        || !(commonNames.isEmpty() || commonNames.contains(CertificateNames.commonNameOf(leaf)))) {
      throw new CertificateException(
          "the certificate of '" + leaf.getSubjectX500Principal() + "' has no allowed name");
    }
  }

  /** Not for the trusted CA, which may have the serial number of a certificate that it issued. */
  void checkRevocation(List<X509Certificate> presented) throws CertificateException {
    if (revocations != null) {
      revocations.check(presented);
    }
  }
}
