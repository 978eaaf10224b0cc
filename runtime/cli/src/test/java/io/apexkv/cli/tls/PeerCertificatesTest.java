package io.apexkv.cli.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.tls.Certificates;
import io.apexkv.server.tls.NodeCertificate;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsContexts;
import io.apexkv.server.tls.TlsIdentity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

/** TLS between servers with certificates of a CA, in memory. */
class PeerCertificatesTest {
  private final Instant expiry = Instant.now().plus(Duration.ofDays(1));
  private final TlsIdentity ca = Certificates.ca(expiry);
  private final ServerTls server = tlsOf(Certificates.ofNode(ca, List.of("a.invalid"), expiry));

  private ServerTls tlsOf(TlsIdentity identity) {
    return new ServerTls(new NodeCertificate(identity, List.of(ca.certificate())));
  }

  private boolean isPeer(SSLEngine client) throws SSLException {
    SSLEngine accepting = server.accepting();
    for (int round = 0; round < 10; round++) {
      transfer(client, accepting);
      transfer(accepting, client);
    }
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
  void bothSidesNeedTheCaAndTheDialledHostMustMatch() throws SSLException {
    ServerTls peer = tlsOf(Certificates.ofClient(ca, "b", expiry));
    ServerTls foreign = tlsOf(Certificates.ofClient(Certificates.ca(expiry), "b", expiry));
    assertTrue(isPeer(peer.dialling("a.invalid")));
    assertThrows(SSLException.class, () -> isPeer(peer.dialling("b.invalid")));
    assertThrows(SSLException.class, () -> isPeer(foreign.dialling("a.invalid")));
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
