package io.apexkv.etcd;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.etcd.gateway.PortPolicy;
import io.apexkv.kernel.base.Nullable;
import java.net.SocketAddress;

/**
 * A TCP or Unix socket that an endpoint listens on.
 *
 * @param option what the user must change if it can't be bound
 * @param tls null for plain text
 */
public record Listener(
    String option, SocketAddress address, @Nullable EndpointTls tls, PortPolicy policy) {

  /** A listener that serves everything. */
  public Listener(String option, SocketAddress address, @Nullable EndpointTls tls) {
    this(option, address, tls, PortPolicy.API);
  }

  /** Whether it serves keys, and only to the holders of a client certificate. */
  boolean demandsCertificates() {
    return tls != null && tls.requiresClientCertificate() && !policy.equals(PortPolicy.METRICS);
  }
}
