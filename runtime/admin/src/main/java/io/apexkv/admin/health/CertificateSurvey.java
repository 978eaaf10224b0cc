package io.apexkv.admin.health;

import io.apexkv.console.shell.Printable;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.server.tls.CertificateExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The certificates on which a cluster's clients depend.
 *
 * @param nodes for each certificate, the nodes that have reported it
 */
public record CertificateSurvey(Map<CertificateExpiry, List<Integer>> nodes, Instant now) {

  private static final int MAX_WARNINGS = 8;

  /** Whether no TLS client can connect to some node or etcd endpoint. */
  boolean locksOutClients() {
    return nodes.keySet().stream().anyMatch(each -> each.locksOutAllClients(now));
  }

  /** A remark for each certificate that needs renewal, the most urgent first. */
  List<String> warnings() {
    List<CertificateExpiry> due = byUrgency().filter(each -> each.needsRenewal(now)).toList();
    List<String> lines = new ArrayList<>();
    due.stream().limit(MAX_WARNINGS).map(this::warning).forEach(lines::add);
    if (due.size() > MAX_WARNINGS) {
      lines.add("and " + (due.size() - MAX_WARNINGS) + " more to renew: --json");
    }
    return lines;
  }

  private String warning(CertificateExpiry certificate) {
    String place =
        certificate.endpoint().isEmpty()
            ? Amounts.numbered("node", nodesOf(certificate))
            : "etcd endpoint " + certificate.endpoint();
    String span = Amounts.span(Duration.between(now, certificate.notAfter()).abs());
    return Printable.of(
        "the %s '%s' on %s %s (%s): renew it; see docs/guides/tls.md"
            .formatted(
                certificate.kind().description(),
                certificate.subject(),
                place,
                certificate.isExpired(now) ? "expired " + span + " ago" : "expires in " + span,
                certificate.notAfter()));
  }

  public List<Facts> facts() {
    return byUrgency()
        .map(
            each ->
                new Facts()
                    .add("kind", each.kind().label())
                    .add("subject", each.subject())
                    .add("notAfter", each.notAfter())
                    .add("expired", each.isExpired(now))
                    .add("nodes", nodesOf(each))
                    .add("etcdEndpoint", each.endpoint()))
        .toList();
  }

  private List<Integer> nodesOf(CertificateExpiry certificate) {
    return nodes.getOrDefault(certificate, List.of());
  }

  private Stream<CertificateExpiry> byUrgency() {
    return nodes.keySet().stream()
        .sorted(
            Comparator.comparing((CertificateExpiry each) -> !each.locksOutAllClients(now))
                .thenComparing(CertificateExpiry::notAfter));
  }
}
