package io.apexkv.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.admin.health.RepairStatus;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.DiskUsage;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.LsmStats;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.RepairReport.OpenDamage;
import io.apexkv.kernel.RepairReport.Scrubs;
import io.apexkv.server.node.ExampleDescriptions;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What {@code status} says of damage. */
class RepairStatusTest {

  private static final Scrubs NEVER = new Scrubs(0, false, 0, 0, Scrubs.NEVER);
  private static final RepairReport INTACT =
      new RepairReport(0, 0, List.of(), NEVER, List.of(), false);
  private static final DamageLocation SEGMENT =
      new DamageLocation(DamagedPart.LOG, new FileId(FileId.Kind.WAL, 2));

  private static RepairReport damaged(boolean isStuck) {
    OpenDamage damage = new OpenDamage(SEGMENT, 0, 4096, 3_000, isStuck);
    return new RepairReport(1, 0, List.of(damage), NEVER, List.of(), false);
  }

  /** Three nodes; if none leads, the last two are in doubt. */
  private static ClusterView cluster(int leader) {
    List<NodeView> nodes = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      Role role = node == leader ? Role.LEADER : Role.FOLLOWER;
      GroupStatus group =
          new GroupStatus(1, role, leader, 4, 9, 9, 9, false, false, leader == 0 && node > 1);
      ClusterDescription told = ExampleDescriptions.of(node, List.of(group));
      nodes.add(new NodeView(node, "h:" + node, null, new NodeProbe.Answer.Described(told)));
    }
    return ExampleViews.of(nodes);
  }

  private static RepairStatus survey(RepairReport... reports) {
    TreeMap<Integer, RepairReport> byNode = new TreeMap<>();
    for (RepairReport report : reports) {
      byNode.put(byNode.size() + 1, report);
    }
    return new RepairStatus(byNode);
  }

  private static List<String> remarks(ClusterView view, RepairReport... reports) {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    RepairStatus all = survey(reports);
    view.serving().forEach(told -> all.reports().putIfAbsent(told.node(), INTACT));
    return new StatusRemarks(view, true, "", new Screen(nowhere, nowhere, false, false))
        .all(StatusReports.of(view, all));
  }

  @Test
  void anOpenDamageDegradesAClusterThatServes() {
    assertEquals(List.of("healthy: 3 of 3 nodes serving"), remarks(cluster(1), INTACT, INTACT));
    assertEquals(
        List.of(
            "degraded: 3 of 3 nodes serving; every key can still be read and written",
            "node 2 is repairing damage in its log (wal-0000000000000002), found 3s ago"),
        remarks(cluster(1), INTACT, damaged(false)));
  }

  @Test
  void keyRangesAreNamedAndOnlyLostOnesGetAdvice() {
    ByteBuffer from = ByteBuffer.wrap(new byte[] {'a', 0x1B});
    ByteBuffer open = ByteBuffer.allocate(0);
    RepairReport repairing =
        INTACT.withRanges(List.of(new CorruptRange(1, open, from, false, true)));
    assertEquals(
        List.of(
            "under repair: the keys from the start to before \"a\\x1b\" of partition 1, on node 1"),
        survey(repairing).problems("node"));

    RepairReport lost = INTACT.withRanges(List.of(new CorruptRange(1, from, open, true, true)));
    assertEquals(lost, RepairReport.decode(lost.encode()));
    assertEquals(
        List.of(
            "degraded: 3 of 3 nodes serving; some keys have no intact copy",
            "no intact copy: the keys from \"a\\x1b\" to the end of partition 1, on nodes 1 and 2",
            "partition 1 is blocked: a log entry needs a lost key",
            "'apex salvage' gives up only the keys that no replica can read; see"
                + " docs/guides/repair.md"),
        remarks(cluster(1), lost, lost));
  }

  @Test
  void aDiskThatHangsDegradesTheCluster() {
    assertEquals(
        List.of(
            "degraded: 3 of 3 nodes serving; every key can still be read and written",
            "the disk of node 2 hangs, so it stores no writes: check the device"),
        remarks(cluster(1), INTACT, new RepairReport(0, 0, List.of(), NEVER, List.of(), true)));
  }

  @Test
  void aSuperblockWaitsOnlyForRoom() {
    DamageLocation place = new DamageLocation(DamagedPart.SUPERBLOCK, null);
    OpenDamage damage = new OpenDamage(place, 0, 0, 3_000, true);
    assertEquals(
        List.of(
            "node 1 can't repair its superblock, found 3s ago: its disk is full. Free bytes or"
                + " inodes outside the data directory"),
        survey(new RepairReport(1, 0, List.of(damage), NEVER, List.of(), false)).problems("node"));
  }

  @Test
  void aGroupThatDamageStopsIsNamedWithTheWayOut() {
    List<String> remarks = remarks(cluster(0), INTACT, damaged(true), damaged(true));
    assertEquals(
        "damage stops group 1: too few nodes are up and intact; see ./apex explain",
        remarks.get(1));
    assertTrue(remarks.get(2).startsWith("node 2 can't repair its log"), remarks.get(2));
    assertTrue(remarks.get(2).contains("'apex refound' restores service"), remarks.get(2));
    assertEquals(4, remarks.size(), "their doubt is not that of a crash: " + remarks);
  }

  @Test
  void aCommandThatWaitedInVainNamesTheDamageAsStatusDoes() {
    RepairReport[] reports = {INTACT, damaged(true), damaged(true)};
    List<String> lines =
        survey(reports).timeoutDiagnosis(cluster(0), "").orElseThrow().lines().toList();
    assertEquals(
        remarks(cluster(0), reports).subList(1, 4),
        lines.stream().skip(1).map(String::strip).toList());
    assertTrue(survey(INTACT, INTACT, INTACT).timeoutDiagnosis(cluster(0), "").isEmpty());
  }

  @Test
  void repairsScrubsAndLaggingPeersAreTold() {
    Scrubs scrubs = new Scrubs(1, true, 40, 100, 7_200_000);
    assertEquals(
        List.of(
            "degraded: 3 of 3 nodes serving; every key can still be read and written",
            "node 3 can't keep up, although node 1 slows writes down for it: check its disk and"
                + " link",
            "node 1 has repaired 2 damages since its start; if that continues, check its disk",
            "last scrub: 2h0m ago (the next is at 40%) on node 1; none yet on nodes 2 and 3"),
        remarks(
            cluster(1),
            new RepairReport(2, 2, List.of(), scrubs, List.of(3), false),
            INTACT,
            INTACT));
  }

  @Test
  void theLeastKnownWritableSpaceIsShown() {
    assertEquals(
        List.of("disk space left for writes: 2 GiB on node 3"),
        survey(writable(4L << 30), INTACT, writable(2L << 30)).history("node"));
  }

  @Test
  void theFullestDiskShowsWhereItsSpaceIs() {
    RepairReport sent =
        writable(2L << 30).withDisk(new DiskUsage(1 << 20, 2 << 20, 3 << 20, 4 << 20, 5 << 20, 6));
    assertEquals(sent, RepairReport.decode(sent.encode()));
    assertEquals(
        "its disk has live data 1 MiB, garbage 2 MiB, log 3 MiB, snapshots 4 MiB, reserve 5 MiB",
        survey(writable(4L << 30), sent).history("node").getLast());
    String json = StatusJson.of(StatusReports.of(cluster(1), survey(sent)));
    assertTrue(json.contains("\"diskUsageBytes\":{\"live\":1048576,\"garbage\":2097152,"), json);
  }

  @Test
  void noUsageIsShownIfTheFullestNodeReportsNone() {
    RepairReport upgraded = writable(2L << 30).withDisk(new DiskUsage(1, 2, 3, 4, 5, 6));
    assertFalse(survey(writable(1L << 30), upgraded).showsDiskUsage());
    assertTrue(survey(writable(4L << 30), upgraded).showsDiskUsage());
  }

  private static RepairReport writable(long bytes) {
    return INTACT.with(new LsmStats(0, 0, 0, 0, 0, 0, 0, 0, 0, bytes));
  }

  @Test
  void programsGetEachDamage() {
    ClusterView view = cluster(1);
    String json = StatusJson.of(StatusReports.of(view, survey(damaged(true))));
    assertTrue(json.startsWith("{\"health\":\"degraded\""), json);
    String damages =
        "'damages':[{'part':'log','file':'wal-0000000000000002','offset':4096,'ageMillis':3000,"
            + "'stuck':true}]";
    assertTrue(json.contains(damages.replace('\'', '"')), json);
  }

  @Test
  void refoundIsAdvisedForSnapshotsButNotForTables() {
    for (DamagedPart part : List.of(DamagedPart.TABLE, DamagedPart.SNAPSHOT)) {
      OpenDamage damage = new OpenDamage(new DamageLocation(part, null), 1, 0, 3_000, true);
      RepairReport report = new RepairReport(1, 0, List.of(damage), NEVER, List.of(), false);
      String text = remarks(cluster(0), report, report, damaged(true)).toString();
      assertEquals(part == DamagedPart.TABLE, text.contains("keep all data directories"), text);
      assertEquals(part == DamagedPart.SNAPSHOT, text.contains("refound"), text);
      assertEquals(
          part == DamagedPart.TABLE, remarks(cluster(1), report).getFirst().endsWith("unreadable"));
    }
  }
}
