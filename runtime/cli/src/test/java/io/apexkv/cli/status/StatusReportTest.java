package io.apexkv.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.health.CertificateSurvey;
import io.apexkv.admin.health.ClusterLag;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.HistorySurvey;
import io.apexkv.admin.health.NodeView;
import io.apexkv.admin.health.RepairStatus;
import io.apexkv.admin.health.StatusReport;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.TxnReport;
import io.apexkv.server.node.ExampleDescriptions;
import io.apexkv.server.tls.CertificateExpiry;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StatusReportTest {

  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

  /** Node 1 leads, node 2 is level with it, and node 3 has applied so many entries. */
  private static ClusterView cluster(long commit, long applied, boolean inDoubt) {
    List<NodeView> nodes = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      var role = node == 1 ? ClusterDescription.Role.LEADER : ClusterDescription.Role.FOLLOWER;
      long index = node == 3 ? applied : commit;
      var group =
          new GroupStatus(1, role, 1, 4, index, index, index, false, false, node == 3 && inDoubt);
      nodes.add(
          new NodeView(
              node,
              "n:" + node,
              null,
              new NodeProbe.Answer.Described(ExampleDescriptions.of(node, List.of(group)))));
    }
    return ExampleViews.of(nodes);
  }

  private static StatusReport report(ClusterView view, CertificateSurvey certificates) {
    List<Integer> lagging =
        new ClusterLag().watch(view, same -> same, Duration.ofMillis(1)).lagging();
    return new StatusReport(
        view,
        view.surveyKeyspaces(ClusterView::client),
        RepairStatus.NONE,
        lagging,
        certificates,
        new HistorySurvey(List.of(), List.of()),
        false);
  }

  private static List<String> remarks(StatusReport report) {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    return new StatusRemarks(report.view(), true, "", new Screen(nowhere, nowhere, false, false))
        .all(report);
  }

  @Test
  void aNodeThatStaysBehindDegradesTheCluster() {
    StatusReport report =
        report(cluster(400_000, 34_643, false), new CertificateSurvey(Map.of(), Instant.EPOCH));
    assertFalse(report.health().isHealthy());
    assertEquals(
        "node 3 is 365,357 entries behind: wait for it before you stop another node",
        remarks(report).get(1));
    String json = StatusJson.of(report);
    assertTrue(json.startsWith("{\"health\":\"degraded\""), json);
    assertTrue(json.contains("\"behind\":365357,\"lagging\":true"), json);
  }

  @Test
  void blockedKeysDegradeTheClusterAndNameTheirCoordinator() {
    var row =
        new TxnReport.Blocked(2, 1, 5, 7000, List.of(ByteBuffer.wrap(new byte[] {'k', '\n'})));
    var scrubs = new RepairReport.Scrubs(0, false, 0, 0, RepairReport.Scrubs.NEVER);
    RepairReport well = new RepairReport(0, 0, List.of(), scrubs, List.of(), false);
    RepairReport node = well.with(new TxnReport(0, 0, List.of(row)));
    StatusReport report =
        StatusReports.of(
            cluster(9, 9, false),
            new RepairStatus(new TreeMap<>(Map.of(1, node, 2, well, 3, well))));
    assertEquals(
        List.of(
            "degraded: 3 of 3 nodes serving; unfinished transactions block some keys",
            "blocked for 7s: 5 keys of partition 2 (\"k\\n\", ...); the transaction coordinator is"
                + " partition 1"),
        remarks(report).subList(0, 2));
    assertTrue(report.blockedKeys().remarks(List.of(1L), "").getFirst().endsWith("has no leader"));
    String json = StatusJson.of(report).replace('"', '\'');
    assertTrue(json.contains("'coordinator':1,'keys':5,'ageMillis':7000,'sample':[{'key':"), json);
  }

  @Test
  void aReplicaInDoubtHasNotCaughtUp() {
    assertFalse(
        report(cluster(9, 9, true), new CertificateSurvey(Map.of(), Instant.EPOCH))
            .health()
            .isHealthy());
  }

  @Test
  void everyCertificateWarnsButOnlyAnExpiredServerChainIsUnhealthy() {
    for (CertificateExpiry.Kind kind : CertificateExpiry.Kind.values()) {
      assertEquals(List.of("healthy: 3 of 3 nodes serving"), remarks(expiring(kind, 15)));
      assertTrue(expiring(kind, 13).health().isHealthy());
      assertTrue(remarks(expiring(kind, 13)).get(1).contains("'CN=a\\n' on node 2 expires in 13d"));
      assertEquals(kind.label().startsWith("client"), expiring(kind, -1).health().isHealthy());
    }
  }

  private static StatusReport expiring(CertificateExpiry.Kind kind, int days) {
    var certificate = new CertificateExpiry(kind, NOW.plus(Duration.ofDays(days)), "CN=a\n", "");
    return report(
        cluster(9, 9, false), new CertificateSurvey(Map.of(certificate, List.of(2)), NOW));
  }

  @Test
  void aBrokenLinkDegradesTheClusterAndIsNamedOnce() {
    var scrubs = new RepairReport.Scrubs(0, false, 0, 0, RepairReport.Scrubs.NEVER);
    var nodes = new TreeMap<Integer, RepairReport>();
    for (int node = 1; node <= 2; node++) {
      nodes.put(
          node,
          new RepairReport(0, 0, List.of(), scrubs, List.of(), false)
              .withBrokenLinks(List.of(new RepairReport.BrokenLink(3 - node, 3))));
    }
    StatusReport report = StatusReports.of(cluster(9, 9, false), new RepairStatus(nodes));
    assertTrue(remarks(report).getFirst().startsWith("degraded"));
    assertEquals(
        List.of(
            "the link between nodes 1 and 2 is broken, so node 3 relays: check their network and"
                + " logs"),
        report.repairs().problems("node"));
    assertTrue(StatusJson.of(report).contains("\"brokenLinks\":[{\"peer\":2,\"relay\":3}]"));
  }
}
