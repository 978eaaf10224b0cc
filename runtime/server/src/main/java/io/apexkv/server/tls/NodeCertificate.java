package io.apexkv.server.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * A node's client-facing certificate, key and trusted CAs, as loaded from its PEM files.
 *
 * @param clientCas the CAs of client certificates; empty if clients need no certificate
 */
public record NodeCertificate(TlsIdentity identity, List<X509Certificate> clientCas) {

  public NodeCertificate {
    clientCas = List.copyOf(clientCas);
  }

  /** The earliest expiry in the certificate chain. */
  public Instant expiry() {
    return identity.chain().stream()
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }
}
