package io.apexkv.cli.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.tls.Certificates;
import io.apexkv.server.tls.CertificatePolicy;
import io.apexkv.server.tls.NodeCertificate;
import io.apexkv.server.tls.PeerPolicy;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsContexts;
import io.apexkv.server.tls.TlsIdentity;
import io.apexkv.server.tls.TlsMode;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TLS between servers with certificates of a CA, in memory. */
class PeerCertificatesTest {
  private final Instant expiry = Instant.now().plus(Duration.ofDays(1));
  private final TlsIdentity ca = Certificates.ca(expiry);
  private ServerTls server = tlsOf(Certificates.ofNode(ca, List.of("a.invalid"), expiry));
  private String callerName = "";

  private ServerTls tlsOf(TlsIdentity identity) {
    return new ServerTls(
        new NodeCertificate(identity, List.of(ca.certificate())),
        PeerPolicy.DEFAULT,
        TlsMode.REQUIRE);
  }

  /** A node's certificate that may also be presented by a caller. */
  private TlsIdentity peerOf(TlsIdentity issuer, String host) throws Exception {
    TlsIdentity node = Certificates.ofNode(issuer, List.of(host), expiry);
    var signed =
        new JcaX509v3CertificateBuilder(node.certificate())
            .removeExtension(Extension.extendedKeyUsage)
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuer.key()));
    return new TlsIdentity(
        node.key(), List.of(new JcaX509CertificateConverter().getCertificate(signed)));
  }

  private boolean isPeer(SSLEngine client) throws SSLException {
    SSLEngine accepting = server.accepting(InetAddress.ofLiteral("203.0.113.2"));
    for (int round = 0; round < 10; round++) {
      transfer(client, accepting);
      transfer(accepting, client);
    }
    assertEquals(
        server.peerRejection(accepting.getSession()),
        server.clientRejection(accepting.getSession()));
    callerName = server.caller(InetAddress.getLoopbackAddress(), accepting.getSession()).name();
    return server.peerRejection(accepting.getSession()).isEmpty();
  }

  private static void transfer(SSLEngine from, SSLEngine to) throws SSLException {
    ByteBuffer wire = ByteBuffer.allocate(1 << 16);
    from.wrap(ByteBuffer.allocate(0), wire);
    to.unwrap(wire.flip(), ByteBuffer.allocate(1 << 16));
    for (Runnable task = to.getDelegatedTask(); task != null; task = to.getDelegatedTask()) {
      task.run();
    }
  }

  @Test
  void bothSidesNeedTheCaAndTheDialledHostMustMatch() throws Exception {
    ServerTls peer = tlsOf(peerOf(ca, "203.0.113.2"));
    ServerTls foreign = tlsOf(peerOf(Certificates.ca(expiry), "203.0.113.2"));
    assertTrue(isPeer(peer.dialling("a.invalid")));
    assertThrows(SSLException.class, () -> isPeer(peer.dialling("b.invalid")));
    assertThrows(SSLException.class, () -> isPeer(foreign.dialling("a.invalid")));
  }

  @Test
  void aClientsCertificateOrAnotherHostsIsRefused() throws Exception {
    for (TlsIdentity caller :
        List.of(Certificates.ofClient(ca, "app", expiry), peerOf(ca, "203.0.113.3"))) {
      assertThrows(SSLException.class, () -> isPeer(tlsOf(caller).dialling("a.invalid")));
    }
  }

  /** Whether a handshake succeeds in both directions. */
  private boolean connects(ServerTls caller, String host) {
    try {
      return isPeer(caller.dialling(host));
    } catch (SSLException refused) {
      return false;
    }
  }

  private ServerTls tlsOf(
      TlsIdentity serving,
      TlsIdentity dialling,
      CertificatePolicy policy,
      TlsIdentity... clientCas) {
    List<X509Certificate> cas = Stream.of(clientCas).map(TlsIdentity::certificate).toList();
    return new ServerTls(
        new NodeCertificate(serving, List.of(ca.certificate()), dialling),
        new PeerPolicy(policy, true, () -> cas),
        TlsMode.REQUIRE);
  }

  @ParameterizedTest
  @CsvSource({
    "etcd_1, etcd_1, true",
    "etcd_1, etcd_2, false",
    "ETCD_1.net_a, etcd_1.net_a., true",
    "*.svc, etcd_1.svc, true",
    "*.svc, a.b.svc, false",
    "*.svc, svc, false",
    "2001:db8::1, 2001:db8:0:0::1, true",
    "2001:db8::1, 2001:db8::2, false",
    "*.0.2.1, 192.0.2.1, false",
    "192.0.2.1, ApexKV node, false"
  })
  void aDialledHostMatchesAsInGo(String name, String host, boolean matches) throws Exception {
    server = tlsOf(Certificates.ofNode(ca, List.of(name), expiry));
    assertEquals(matches, connects(tlsOf(peerOf(ca, "203.0.113.2")), host));
  }

  @Test
  void allowedNamesApplyInBothDirections() throws Exception {
    TlsIdentity own = peerOf(ca, "a.invalid");
    TlsIdentity peer = peerOf(ca, "203.0.113.2");
    for (boolean isAllowed : List.of(true, false)) {
      for (CertificatePolicy policy :
          List.of(
              new CertificatePolicy(List.of("x", isAllowed ? "ApexKV node" : "y"), List.of(), null),
              new CertificatePolicy(
                  List.of(),
                  isAllowed ? List.of("a.invalid", "203.0.113.2") : List.of("x"),
                  null))) {
        server = tlsOf(own);
        assertEquals(isAllowed, connects(tlsOf(peer, peer, policy), "a.invalid"));
        server = tlsOf(own, own, policy);
        assertEquals(isAllowed, connects(tlsOf(peer), "a.invalid"));
        assertEquals(isAllowed, connects(tlsOf(own), "a.invalid"), "a shared certificate");
      }
    }
  }

  @Test
  void aRevocationAppliesToTheNextHandshakeInBothDirections() throws Exception {
    List<X509Certificate> revoked = new ArrayList<>();
    CertificatePolicy policy =
        new CertificatePolicy(
            List.of(),
            List.of(),
            chain -> {
              if (!Collections.disjoint(chain, revoked)) {
                throw new CertificateException("revoked");
              }
            });
    TlsIdentity own = peerOf(ca, "a.invalid");
    TlsIdentity peer = peerOf(ca, "203.0.113.2");
    server = tlsOf(own, own, policy);
    ServerTls caller = tlsOf(peer, peer, policy);
    revoked.add(ca.certificate()); // as if a revoked certificate had its serial number
    assertTrue(connects(caller, "a.invalid"));
    revoked.clear();
    for (TlsIdentity each : List.of(own, peer)) {
      revoked.add(each.certificate());
      assertFalse(connects(caller, "a.invalid"));
      revoked.clear();
    }
  }

  @Test
  void aSeparateCertificateIsAPeersOnlyIfItCanBeToldFromAClients() throws Exception {
    TlsIdentity own = peerOf(ca, "a.invalid");
    TlsIdentity out = Certificates.ofClient(ca, "a", expiry);
    ServerTls b = tlsOf(Certificates.ofClient(ca, "b", expiry));
    server = tlsOf(own, out, CertificatePolicy.ANY, Certificates.ca(expiry));
    assertTrue(connects(b, "a.invalid"), "clients have another CA");

    server = tlsOf(own, out, CertificatePolicy.ANY, ca);
    assertFalse(connects(b, "a.invalid"));
    assertTrue(connects(tlsOf(Certificates.ofClient(ca, "a", expiry)), "a.invalid"));

    server = tlsOf(own, out, new CertificatePolicy(List.of("b"), List.of(), null), ca);
    assertTrue(connects(b, "a.invalid"));
    assertFalse(connects(tlsOf(Certificates.ofClient(ca, "app", expiry)), "a.invalid"));
  }

  @Test
  void generatedCertificatesEncryptButProveNothing() throws Exception {
    List<ServerTls> both = new ArrayList<>();
    for (String host : List.of("a", "b")) {
      var own = new NodeCertificate(Certificates.selfSigned(List.of(host), expiry), List.of());
      both.add(new ServerTls(own, PeerPolicy.DEFAULT, TlsMode.REQUIRE));
    }
    server = both.getFirst();
    assertTrue(connects(both.getLast(), "a.invalid"));
    assertEquals("", callerName);
    assertFalse(server.requiresAuthentication());
    assertTrue(server.peerRejection(null).isPresent());
  }

  @Test
  void aCallerWithoutACertificateIsNoPeer() throws SSLException {
    SSLEngine anonymous = TlsContexts.ofClient(List.of(ca.certificate()), null).createSSLEngine();
    anonymous.setUseClientMode(true);
    assertFalse(isPeer(anonymous));
    assertTrue(server.peerRejection(null).isPresent());
    assertTrue(server.requiresAuthentication());
  }
}
