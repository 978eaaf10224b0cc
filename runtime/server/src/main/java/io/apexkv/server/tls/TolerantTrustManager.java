package io.apexkv.server.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts a server that passes the JDK's rules or Go's, so that a command reaches every member that
 * etcdctl would reach. Both verify the chain, the dates and the host.
 */
final class TolerantTrustManager extends X509ExtendedTrustManager {
  private final List<X509Certificate> cas;
  private final X509ExtendedTrustManager jdk;

  TolerantTrustManager(List<X509Certificate> cas) {
    this.cas = cas;
    jdk = (X509ExtendedTrustManager) TlsContexts.trusting(cas);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    jdk.checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    try {
      jdk.checkServerTrusted(chain, type, socket);
    } catch (CertificateException refusal) {
      checkAsGo(chain, ((SSLSocket) socket).getHandshakeSession(), refusal);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    try {
      jdk.checkServerTrusted(chain, type, engine);
    } catch (CertificateException refusal) {
      checkAsGo(chain, engine.getHandshakeSession(), refusal);
    }
  }

  private void checkAsGo(X509Certificate[] chain, SSLSession session, CertificateException refusal)
      throws CertificateException {
    String host = session.getPeerHost();
    if (host == null
        || !CertificateChains.isValid(List.of(chain), cas, CertificateChains.Usage.SERVER)) {
      throw refusal;
    }
    if (!CertificateNames.isFor(chain[0], host)) {
      try {
        jdk.checkServerTrusted(chain, "UNKNOWN"); // the key exchange's name in TLS 1.3
      } catch (CertificateException tolerated) { // the JDK's refusal names the wrong cause
        throw new CertificateException("the certificate has no alternative name for " + host);
      }
      throw refusal;
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("this side only connects");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return jdk.getAcceptedIssuers();
  }
}
