package io.apexkv.server.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * The content of a node's PEM files.
 *
 * @param clientAuthorities they sign the certificates of clients; empty if clients need none
 */
public record NodeCertificate(TlsIdentity identity, List<X509Certificate> clientAuthorities) {

  public NodeCertificate {
    clientAuthorities = List.copyOf(clientAuthorities);
  }

  /** When the first certificate of the chain expires. */
  public Instant expiry() {
    return identity.chain().stream()
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }
}
