package io.apexkv.server.meter;

import io.apexkv.server.tls.CertificateExpiry;
import io.apexkv.server.tls.ServerTls;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The certificates that etcd endpoints have reported to this node. Endpoints are not in the
 * cluster's map and have no metrics, so the nodes publish these dates for them. Thread-safe.
 */
public final class EndpointCertificates {

  /** How often an endpoint reports. A node forgets an endpoint that misses three reports. */
  public static final Duration REPORT_INTERVAL = Duration.ofSeconds(20);

  private static final int MAX_ENDPOINTS = 32;
  private static final int MAX_CERTIFICATES = 48;

  private record Report(Instant received, List<CertificateExpiry> certificates) {}

  private final SequencedMap<String, Report> reports = new LinkedHashMap<>();

  /** Replaces the last report of an endpoint. */
  public synchronized void report(
      String endpoint, List<CertificateExpiry> certificates, Instant now) {
    List<CertificateExpiry> labelled =
        certificates.stream()
            .limit(MAX_CERTIFICATES)
            .map(
                each ->
                    new CertificateExpiry(each.kind(), each.notAfter(), each.subject(), endpoint))
            .toList();
    reports.putLast(endpoint, new Report(now, labelled));
    if (reports.size() > MAX_ENDPOINTS) {
      reports.pollFirstEntry();
    }
  }

  /** The node's own certificates, followed by those of the endpoints that are running. */
  public synchronized List<CertificateExpiry> withOwn(ServerTls own, Instant now) {
    Instant cutoff = now.minus(REPORT_INTERVAL.multipliedBy(3));
    reports.values().removeIf(report -> report.received().isBefore(cutoff));
    List<CertificateExpiry> all = new ArrayList<>(own.certificates(now));
    reports.values().forEach(report -> all.addAll(report.certificates()));
    return all;
  }
}
