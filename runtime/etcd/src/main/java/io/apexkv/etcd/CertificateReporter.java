package io.apexkv.etcd;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.meter.EndpointCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the expiry dates of an endpoint's certificates to the nodes, which publish them. */
final class CertificateReporter implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(CertificateReporter.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final @Nullable Thread thread;

  /** Starts to report, unless {@code tls} is null. */
  CertificateReporter(List<String> nodes, String url, @Nullable EndpointTls tls) {
    thread = tls == null ? null : Thread.startVirtualThread(() -> run(nodes, url, tls));
  }

  private static void run(List<String> nodes, String url, EndpointTls tls) {
    String name = hostName() + url.substring(url.lastIndexOf(':'));
    while (!Thread.currentThread().isInterrupted()) {
      for (String node : nodes) {
        try {
          AdminClient.of(node, TIMEOUT).reportEndpoint(name, tls.certificates());
        } catch (IOException failed) {
          LOG.debug("can't report the certificates to {}: {}", node, failed.toString());
        }
      }
      LockSupport.parkNanos(EndpointCertificates.REPORT_INTERVAL.toNanos());
    }
  }

  /** The bind address would not identify an endpoint: most listen on a wildcard or on loopback. */
  static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException unresolved) {
      return System.getenv().getOrDefault("HOSTNAME", "pid-" + ProcessHandle.current().pid());
    }
  }

  @Override
  public void close() {
    if (thread != null) {
      thread.interrupt();
    }
  }
}
