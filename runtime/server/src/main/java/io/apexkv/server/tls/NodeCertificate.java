package io.apexkv.server.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A node's client-facing certificate, key and trusted CAs, as loaded from its PEM files.
 *
 * @param clientCas the CAs of client certificates; empty if clients need no certificate
 * @param dialling what the node presents when it connects to a peer that checks certificates
 */
public record NodeCertificate(
    TlsIdentity identity, List<X509Certificate> clientCas, TlsIdentity dialling) {

  public NodeCertificate {
    clientCas = List.copyOf(clientCas);
  }

  public NodeCertificate(TlsIdentity identity, List<X509Certificate> clientCas) {
    this(identity, clientCas, identity);
  }

  /** The earliest expiry in the certificate chains. */
  public Instant expiry() {
    return Stream.concat(identity.chain().stream(), dialling.chain().stream())
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }
}
