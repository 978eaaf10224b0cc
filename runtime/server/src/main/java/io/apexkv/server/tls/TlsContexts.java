package io.apexkv.server.tls;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Builds {@link SSLContext}s from in-memory keys and certificates. */
public final class TlsContexts {

  /** The only supported TLS version. */
  public static final String PROTOCOL = "TLSv1.3";

  private TlsContexts() {}

  /**
   * Builds a client context.
   *
   * @param trustedCas empty for the JVM's default CAs
   * @param identity null if the client has no certificate
   */
  public static SSLContext ofClient(
      List<X509Certificate> trustedCas, @Nullable TlsIdentity identity) {
    return of(presenting(identity), trustingServers(trustedCas));
  }

  static SSLContext of(KeyManager keys, TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance(PROTOCOL);
      context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java has " + PROTOCOL, impossible);
    }
  }

  /** Presents a client certificate, or none for null. */
  public static KeyManager presenting(@Nullable TlsIdentity identity) {
    return new SniKeyManager(identity, null);
  }

  /** Trusts the servers of these CAs, or of the platform's if the list is empty. */
  public static X509TrustManager trustingServers(List<X509Certificate> trustedCas) {
    return new TolerantTrustManager(trustedCas);
  }

  static X509TrustManager trusting(List<X509Certificate> trustedCas) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (X509Certificate ca : trustedCas) {
        store.setCertificateEntry(Integer.toString(store.size()), ca);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(trustedCas.isEmpty() ? null : store);
      return (X509TrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException("every Java has PKIX and PKCS12", impossible);
    }
  }
}
