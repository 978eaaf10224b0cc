package io.apexkv.cli.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.tls.Certificates;
import io.apexkv.server.tls.NodeCertificate;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsContexts;
import io.apexkv.server.tls.TlsIdentity;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;

/** TLS between servers with certificates of a CA, in memory. */
class PeerCertificatesTest {
  private final Instant expiry = Instant.now().plus(Duration.ofDays(1));
  private final TlsIdentity ca = Certificates.ca(expiry);
  private final ServerTls server = tlsOf(Certificates.ofNode(ca, List.of("a.invalid"), expiry));

  private ServerTls tlsOf(TlsIdentity identity) {
    return new ServerTls(new NodeCertificate(identity, List.of(ca.certificate())), true);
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
    SSLEngine accepting = server.accepting(InetAddress.ofLiteral("192.0.2.2"));
    for (int round = 0; round < 10; round++) {
      transfer(client, accepting);
      transfer(accepting, client);
    }
    assertEquals(
        server.peerRejection(accepting.getSession()),
        server.clientRejection(accepting.getSession()));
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
    ServerTls peer = tlsOf(peerOf(ca, "192.0.2.2"));
    ServerTls foreign = tlsOf(peerOf(Certificates.ca(expiry), "192.0.2.2"));
    assertTrue(isPeer(peer.dialling("a.invalid")));
    assertThrows(SSLException.class, () -> isPeer(peer.dialling("b.invalid")));
    assertThrows(SSLException.class, () -> isPeer(foreign.dialling("a.invalid")));
  }

  @Test
  void aClientsCertificateOrAnotherHostsIsRefused() throws Exception {
    for (TlsIdentity caller :
        List.of(Certificates.ofClient(ca, "app", expiry), peerOf(ca, "192.0.2.3"))) {
      assertThrows(SSLException.class, () -> isPeer(tlsOf(caller).dialling("a.invalid")));
    }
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
