package io.apexkv.server.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/**
 * Which certificates of the peer CA a member accepts.
 *
 * @param checksAddresses whether a caller's alternative names must include its address
 * @param clientCas yields the CAs of the member's client port, whose certificates are not peers'
 */
public record PeerPolicy(
    CertificatePolicy certificates,
    boolean checksAddresses,
    Supplier<List<X509Certificate>> clientCas) {

  public static final PeerPolicy DEFAULT = new PeerPolicy(CertificatePolicy.ANY, true, List::of);
}
