package io.apexkv.admin.tls;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.tls.CertificateExpiry;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsMode;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** The TLS of an etcd endpoint. For any thread. */
public final class EndpointTls {

  /** Only keeps the certificate: its modes are about a node's ports. */
  private final ServerTls renewed;

  private final boolean checksClients;

  public EndpointTls(NodeFiles files) {
    renewed = new ServerTls(TlsMode.OFF, null, TlsMode.PREFER, files.read());
    checksClients = files.clientAuthorities() != null;
    files.watch(renewed);
  }

  /** For the next handshake. It is another one after each renewal. */
  public SSLContext context() {
    return renewed.context();
  }

  /** The certificates on which the endpoint's clients depend. */
  public List<CertificateExpiry> certificates() {
    return renewed.certificates(Instant.now());
  }

  /** Whether a handshake must demand the client's certificate. */
  public boolean checksClients() {
    return checksClients;
  }

  /** Of a new connection's certificate. Empty if none is checked; null to refuse the caller. */
  public @Nullable String subjectOf(SSLSession session) {
    if (!checksClients) {
      return "";
    }
    try {
      X509Certificate shown = (X509Certificate) session.getPeerCertificates()[0];
      shown.checkValidity(); // a resumed session has skipped the checks of a handshake
      return shown.getSubjectX500Principal().getName();
    } catch (SSLPeerUnverifiedException | CertificateException missingOrExpired) {
      return null;
    }
  }
}
