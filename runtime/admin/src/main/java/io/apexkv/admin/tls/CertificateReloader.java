package io.apexkv.admin.tls;

import io.apexkv.client.credentials.Reloading;
import io.apexkv.console.command.UserMistake;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.tls.NodeCertificate;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Reloads a node's PEM files when they change. It compares contents, because many tools swap
 * symlinks or preserve modification times. Invalid files are not applied.
 */
public final class CertificateReloader {

  private static final Logger LOG = NodeLogger.of("io.apexkv.cli.tls.CertificateWatch");
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration WARNING_TIME = Duration.ofDays(14);
  private static final Duration WARNING_INTERVAL = Duration.ofHours(6);
  private final NodeFiles files;
  private final ServerTls tls;

  /** The files' checksums at the last poll, and at the last reload attempt. */
  private List<Long> seen = List.of();

  private List<Long> tried = List.of();

  /** When the new certificate in the files becomes valid, if that is in the future. */
  private Instant retryAt = Instant.MAX;

  private Instant warnAgainAt = Instant.MIN;

  public CertificateReloader(NodeFiles files, ServerTls tls) {
    this.files = files;
    this.tls = tls;
  }

  Thread start() {
    return Thread.ofPlatform()
        .daemon()
        .name("certificates")
        .start(
            () -> {
              while (!Thread.currentThread().isInterrupted()) {
                try {
                  poll(Instant.now());
                } catch (OutOfMemoryError ignored) {
                  // An application that embeds the node has filled the heap. Poll again.
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
              }
            });
  }

  /** Reloads once a change is stable for one poll: certificate and key are replaced separately. */
  public void poll(Instant now) {
    List<Long> present = Reloading.checksums(files.all());
    if (present.equals(seen) && (!present.equals(tried) || now.isAfter(retryAt))) {
      retryAt = Instant.MAX;
      tried = present;
      renew(now);
    }
    seen = present;
    Instant expiry = tls.expiry().orElseThrow();
    if (now.plus(WARNING_TIME).isAfter(expiry) && !now.isBefore(warnAgainAt)) {
      warnAgainAt = now.plus(WARNING_INTERVAL);
      LOG.warn(
          "the certificate in '{}' {} at {}; clients refuse it from then on",
          files.certificate(),
          now.isAfter(expiry) ? "expired" : "expires",
          expiry);
    }
  }

  private static Instant notBefore(TlsIdentity identity) {
    return identity.certificate().getNotBefore().toInstant();
  }

  private void renew(Instant now) {
    try {
      NodeCertificate read = files.read();
      Instant notBefore =
          Collections.max(List.of(notBefore(read.identity()), notBefore(read.dialling())));
      if (now.isBefore(notBefore)) {
        retryAt = notBefore;
        LOG.warn("the node keeps its certificate until the new one is valid, at {}", notBefore);
      } else if (read.expiry().isBefore(now)
          && read.expiry().isBefore(tls.expiry().orElseThrow())) {
        LOG.warn("the node keeps its certificate: the new one expired at {}", read.expiry());
      } else if (tls.renew(read)) {
        LOG.info(
            "the node has read its TLS files again; its certificate lasts until {}", read.expiry());
      }
    } catch (UserMistake invalid) {
      LOG.warn("the node keeps its certificate: {}", invalid.paragraph());
    }
  }
}
