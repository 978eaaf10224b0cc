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

  /** Only holds the reloadable certificate. Its TLS modes apply to a node's ports, not here. */
  private final ServerTls renewed;

  private final boolean requiresClientCertificate;

  public EndpointTls(NodeFiles files) {
    renewed = new ServerTls(TlsMode.OFF, null, TlsMode.PREFER, files.read());
    requiresClientCertificate = files.clientAuthorities() != null;
    files.watch(renewed);
  }

  /** The context for the next handshake. Each certificate reload replaces it. */
  public SSLContext context() {
    return renewed.context();
  }

  /** The certificates on which the endpoint's clients depend. */
  public List<CertificateExpiry> certificates() {
    return renewed.certificates(Instant.now());
  }

  /** Whether a handshake must demand the client's certificate. */
  public boolean requiresClientCertificate() {
    return requiresClientCertificate;
  }

  /** The client certificate's subject. Empty without mutual TLS; null to reject the client. */
  public @Nullable String subjectOf(SSLSession session) {
    if (!requiresClientCertificate) {
      return "";
    }
    try {
      X509Certificate presented = (X509Certificate) session.getPeerCertificates()[0];
      presented.checkValidity(); // a resumed session has skipped the checks of a handshake
      return presented.getSubjectX500Principal().getName();
    } catch (SSLPeerUnverifiedException | CertificateException missingOrExpired) {
      return null;
    }
  }
}
