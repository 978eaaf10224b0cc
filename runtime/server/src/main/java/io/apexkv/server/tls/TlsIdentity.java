package io.apexkv.server.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * What one side of a connection shows and proves.
 *
 * @param chain the key's certificate, and then those of intermediate authorities
 */
public record TlsIdentity(PrivateKey key, List<X509Certificate> chain) {

  public TlsIdentity {
    chain = List.copyOf(chain);
  }

  /** The key's own certificate. */
  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /** Leaves the key out. */
  @Override
  public String toString() {
    return certificate().getSubjectX500Principal().getName();
  }
}
