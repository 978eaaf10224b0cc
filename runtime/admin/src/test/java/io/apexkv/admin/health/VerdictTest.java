package io.apexkv.admin.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.TxnReport;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.server.node.ExampleDescriptions;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How each report changes the verdict on a cluster whose Raft group is healthy. */
class VerdictTest {

  private static final RepairReport WELL =
      new RepairReport(
          0,
          0,
          List.of(),
          new RepairReport.Scrubs(0, false, 0, 0, RepairReport.Scrubs.NEVER),
          List.of(),
          false);

  private static StatusReport report(RepairReport ofFirst, List<Keyspace> keyspaces) {
    return report(Map.of(1, ofFirst, 2, WELL, 3, WELL), keyspaces);
  }

  private static StatusReport report(Map<Integer, RepairReport> repairs, List<Keyspace> keyspaces) {
    GroupStatus level = new GroupStatus(1, Role.FOLLOWER, 1, 4, 9, 9, 9, false, false, false);
    return new StatusReport(
        ClusterLagTest.cluster(9, ExampleDescriptions.of(3, List.of(level))),
        new KeyspaceSurvey(keyspaces, Map.of()),
        new RepairStatus(new TreeMap<>(repairs)),
        List.of(),
        new CertificateSurvey(Map.of(), Instant.EPOCH),
        new HistorySurvey(List.of(), List.of()),
        false);
  }

  @Test
  void aHealthyClusterHasNoProblems() {
    assertEquals("healthy", report(WELL, List.of()).health().word());
    assertEquals(List.of(), report(WELL, List.of()).problems("", false));
  }

  @Test
  void aNodeWithoutAReportMayHideDamage() {
    StatusReport report = report(Map.of(1, WELL, 3, WELL), List.of());
    assertEquals("degraded", report.health().word());
    assertEquals(
        List.of("node 2 has not reported on its disk in time: ask again"),
        report.problems("", false));
  }

  @Test
  void aBrokenLinkDegradesTheCluster() {
    StatusReport report =
        report(WELL.withBrokenLinks(List.of(new RepairReport.BrokenLink(2, 3))), List.of());
    assertEquals("degraded", report.health().word());
    assertEquals(
        List.of(
            "the link between nodes 1 and 2 is broken, so node 3 relays: check their network and"
                + " logs"),
        report.problems("", false));
  }

  @Test
  void blockedKeysDegradeTheClusterButAreNotNamed() {
    var row = new TxnReport.Blocked(2, 1, 1, 7000, List.of(ByteBuffer.wrap(new byte[] {'k'})));
    StatusReport report = report(WELL.with(new TxnReport(0, 0, List.of(row))), List.of());
    assertEquals("degraded", report.health().word());
    assertEquals("unfinished transactions block some keys", report.effectOnClients());
    assertEquals(List.of(), report.problems("", false));
  }

  @Test
  void aKeyspaceWithoutAQuorumMakesTheClusterUnavailable() {
    Keyspace carts = Keyspace.unplaced(1, new KeyspaceSettings("carts", 3, 2, 2, false, 1000));
    assertEquals("unavailable", report(WELL, List.of(carts)).health().word());
  }
}
