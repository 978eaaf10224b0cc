package io.apexkv.server.tls;

import io.apexkv.server.tls.CertificateExpiry.Kind;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists the certificates on which a TLS port depends: those of its configuration, and those that
 * clients have presented. Thread-safe.
 *
 * <p>A connection can last for months, so a client certificate counts until its subject presents a
 * newer one. Clients may share a subject: if the older certificate appears again, it counts for
 * another day.
 */
final class CertificateInventory {

  /** Only the client certificates that expire first are tracked. */
  static final int MAX_CLIENT_CERTIFICATES = 256;

  private static final int MAX_LISTED_PER_SOURCE = 16;
  private static final Duration RETENTION = Duration.ofDays(1);
  private static final Comparator<CertificateExpiry> BY_DATE =
      Comparator.comparing(CertificateExpiry::notAfter);

  private final Map<CertificateExpiry, Instant> lastSeen = new HashMap<>();

  /** Records the verified chain of a client, without the root CA, which is configured. */
  void presented(X509Certificate[] chain, Instant now) {
    presented(CertificateExpiry.of(Kind.CLIENT, chain[0]), now);
    for (int i = 1; i < chain.length; i++) {
      if (!chain[i].getSubjectX500Principal().equals(chain[i].getIssuerX500Principal())) {
        presented(CertificateExpiry.of(Kind.CLIENT_CA, chain[i]), now);
      }
    }
  }

  synchronized void presented(CertificateExpiry certificate, Instant now) {
    if (lastSeen.put(certificate, now) == null) {
      lastSeen
          .keySet()
          .removeIf(old -> renews(certificate, old) || old.isExpired(now.minus(RETENTION)));
      if (lastSeen.size() > MAX_CLIENT_CERTIFICATES) {
        lastSeen.remove(Collections.max(lastSeen.keySet(), BY_DATE));
      }
    }
  }

  /** The client certificates that expire first. */
  synchronized List<CertificateExpiry> inUse(Instant now) {
    Instant cutoff = now.minus(RETENTION);
    return lastSeen.entrySet().stream()
        .sorted(Map.Entry.comparingByKey(BY_DATE))
        .filter(
            seen -> seen.getValue().isAfter(cutoff) || !isRenewed(seen.getKey(), lastSeen.keySet()))
        .map(Map.Entry::getKey)
        .filter(certificate -> !certificate.isExpired(cutoff))
        .limit(MAX_LISTED_PER_SOURCE)
        .toList();
  }

  /** All certificates, the earliest expiry first. */
  List<CertificateExpiry> list(NodeCertificate configured, Instant now) {
    List<X509Certificate> chain = configured.identity().chain();
    List<CertificateExpiry> all = new ArrayList<>();
    chain.forEach(
        each -> all.add(CertificateExpiry.of(all.isEmpty() ? Kind.SERVER : Kind.SERVER_CA, each)));
    List<CertificateExpiry> bundle = new ArrayList<>();
    for (X509Certificate ca : configured.clientCas()) {
      boolean issuedChain =
          ca.getSubjectX500Principal().equals(chain.getLast().getIssuerX500Principal());
      bundle.add(
          CertificateExpiry.of(
              issuedChain && isSignedBy(chain.getLast(), ca) ? Kind.SERVER_CA : Kind.CLIENT_CA,
              ca));
    }
    bundle.stream()
        .sorted(BY_DATE)
        .filter(ca -> !isRenewed(ca, bundle))
        .limit(MAX_LISTED_PER_SOURCE)
        .forEach(all::add);
    all.addAll(inUse(now));
    return all.stream().distinct().sorted(BY_DATE).toList();
  }

  /**
   * During a rotation, two CAs with different keys may have one name. The JDK caches the result.
   */
  private static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  private static boolean isRenewed(CertificateExpiry old, Collection<CertificateExpiry> others) {
    return others.stream().anyMatch(other -> renews(other, old));
  }

  private static boolean renews(CertificateExpiry newer, CertificateExpiry old) {
    return newer.kind() == old.kind()
        && newer.subject().equals(old.subject())
        && newer.notAfter().isAfter(old.notAfter());
  }
}
