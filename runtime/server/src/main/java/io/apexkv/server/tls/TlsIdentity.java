package io.apexkv.server.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A private key and its certificate chain.
 *
 * @param chain the leaf certificate, followed by any intermediate CAs
 */
public record TlsIdentity(PrivateKey key, List<X509Certificate> chain) {

  public TlsIdentity {
    chain = List.copyOf(chain);
  }

  /** The leaf certificate. */
  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /** The subject only, never the private key. */
  @Override
  public String toString() {
    return certificate().getSubjectX500Principal().getName();
  }
}
