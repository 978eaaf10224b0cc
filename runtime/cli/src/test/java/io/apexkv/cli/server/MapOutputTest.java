package io.apexkv.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.client.core.NodeMetrics;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.MapRules;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.kernel.wire.Placement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What {@code apex ring} and {@code apex server} say of a map. */
class MapOutputTest {

  private ClusterMap map =
      ClusterMap.ofFounders(
          List.of(new Member(1, "h:1"), new Member(2, "h:2"), new Member(3, "h:3")), 4);
  private List<Opinion> opinions = List.of();
  private Map<Integer, Integer> levels = Map.of();
  private @Nullable KeyspaceReport keyspaces;

  private void change(MapChange change) {
    map = MapRules.apply(map, change, server -> Liveness.SILENT).map();
  }

  /** These servers answer, and are connected. The first of each target leads; server 4 lags. */
  private Census census(Integer... servers) {
    List<Census.Voice> voices = new ArrayList<>();
    Map<Integer, KeyspaceReport> reports = new TreeMap<>();
    for (int server : servers) {
      List<GroupStatus> groups = new ArrayList<>();
      for (Assignment partition : map.partitions()) {
        int leader = partition.target().getFirst().server();
        Role role = leader == server ? Role.LEADER : Role.FOLLOWER;
        long at = server == 4 ? 61 : 100;
        groups.add(
            new GroupStatus(partition.group(), role, leader, 1, at, at, at, false, false, false));
      }
      ClusterDescription description =
          new ClusterDescription(
              ClusterDescription.State.SERVING,
              ClusterDescription.Durability.DURABLE,
              server,
              0,
              1,
              1,
              0,
              0,
              0,
              0,
              new NodeMetrics(0, 0, 0, 0),
              "O_DIRECT",
              Placement.dealt(4),
              List.of(),
              groups);
      MapReport report =
          new MapReport(5, 1, List.of(servers), map, opinions, levels.getOrDefault(server, 0));
      voices.add(new Census.Voice("h:" + server, description, report));
      if (keyspaces != null) {
        reports.put(server, keyspaces);
      }
    }
    return new Census(voices, reports);
  }

  @Test
  void aServerThatLeavesWaitsForItsCopiesAndHints() {
    change(new MapChange.Join("h:4", "b", 150, 4));
    List<List<Integer>> old = Collections.nCopies(Keyspace.PARTITIONS, List.of(4));
    List<List<Integer>> next = Collections.nCopies(Keyspace.PARTITIONS, List.of(2));
    KeyspaceSettings settings = new KeyspaceSettings("carts", 1, 1, 1, true, 60_000);
    map = map.with(KeyspaceTable.NONE.with(Keyspace.unplaced(1, settings).placed(old, next)));
    map = MapRules.apply(map, new MapChange.Leave(4), server -> Liveness.READY).map();
    Holding.Steps steps = new Holding.Steps(true, false, false, 0, 0);
    Holding holding = new Holding(1, 1, steps, 0, 0, 0, 3, 0, List.of());
    keyspaces = new KeyspaceReport(0, 0, List.of(holding), KeyspaceReport.Counts.NONE, List.of());

    assertEquals(
        List.of(
            "Keyspace carts moves copies to server 2.",
            "Server 4 leaves when it has delivered 3 hints to their copies."),
        new Outlook(census(1, 2, 3, 4)).sentences());
    assertEquals(
        List.of(
            "Server 4 does not answer, and may have hints of sloppy writes. Start it, or give them"
                + " up with 'server replace 4'."),
        new Outlook(census(1, 2, 3)).obstacles());
  }

  @Test
  void theRingShowsSharesAndARunningMoveWithItsReason() {
    assertTrue(new Outlook(census(1, 2, 3)).isAtRest());
    change(new MapChange.Join("h:4", "b", 150, 4));
    List<Row> founders = map.assignment(3).reported().rows();
    List<Row> reported = new ArrayList<>(founders);
    reported.add(Row.learner(4, 65_536));
    List<Row> target = List.of(founders.get(0), Row.voter(4, 65_536), founders.get(2));
    map =
        map.with(
            new Assignment(3, target, new Configuration(9, reported), Assignment.Reason.SHARE));
    Census census = census(1, 2, 3, 4);
    RingTable ring = new RingTable(census);
    assertEquals(
        List.of(
            "SERVER  ZONE  POINTS  SHARE  REPLICAS   LEADS",
            "     1           150   25 %    4 of 3  1 of 1",
            "     2           150   25 %    4 of 3  2 of 2",
            "     3           150   25 %    4 of 3  1 of 1",
            "     4  b        150   25 %    1 of 3  0 of 0"),
        ring.table().lines(false));
    assertEquals(
        List.of("server 2   L  v  -  L", "server 3   v  L  v  v", "server 4   .  .  +  ."),
        ring.picture(false).subList(2, 5));
    assertEquals(
        List.of(
            "Partition 3 moves from server 2 to server 4, because the servers' shares were uneven:"
                + " copying, at entry 61 of 100."),
        new Outlook(census).sentences());
    assertTrue(ring.facts().json().contains("\"atRest\":false"));
    assertEquals(4 * 150 + 4, ring.points().rowCount());
  }

  @Test
  void aClusterIsNotAtRestBetweenTwoMoves() {
    change(new MapChange.Join("h:4", "", 150, 4));
    Assignment mapGroup = map.assignment(0);
    map = map.with(mapGroup.withReported(new Configuration(2, mapGroup.target())));
    assertTrue(map.isSettled());
    assertFalse(new Outlook(census(1, 2, 3, 4)).isAtRest());
    assertTrue(new Outlook(census(1, 2, 3)).isAtRest(), "server 4 was never started");
    assertTrue(new Outlook(census(1, 2, 3)).silentNewcomer().isPresent());
    assertTrue(new Outlook(census(1, 2, 3, 4)).silentNewcomer().isEmpty());
  }

  @Test
  void theListSaysWhomAnUpgradeWaitsFor() {
    levels = Map.of(1, 5, 2, 4, 3, 5);
    assertEquals(
        Optional.of(
            "The cluster stays at level 4 until the newer program runs on servers 2 and 3, too,"
                + " without --hold-level."),
        new ServerTable(census(1, 2)).upgrade());
  }

  @Test
  void theListNamesServersThatAreTooOld() {
    levels = Map.of(1, 4, 2, 3, 3, 0);
    String text = new ServerTable(census(1, 2, 3)).upgrade().orElseThrow();
    assertTrue(text.contains("before 0.3.0") && text.contains("on servers 2 and 3,"), text);
    assertEquals(Optional.empty(), new ServerTable(census(1)).upgrade());
  }

  @Test
  void whatNoMoveWillMendIsSaid() {
    assertEquals(List.of(), new Outlook(census(1, 2, 3)).remarks());
    change(new MapChange.SetPolicy(new ClusterMap.Policy(5, 1_000)));
    assertEquals(
        List.of(
            "Copies are missing: each partition shall have 5, but the cluster has only 3 servers."),
        new Outlook(census(1, 2, 3)).remarks());
    map = ClusterMap.ofFounders(List.of(new Member(1, "h:1"), new Member(2, "h:2")), 1);
    change(new MapChange.SetPolicy(new ClusterMap.Policy(1, 1_000)));
    assertTrue(new Outlook(census(1, 2)).remarks().getFirst().startsWith("Not every server gets"));
  }

  @Test
  void theListShowsWhoIsMissedAndSuspected() {
    opinions = List.of(new Opinion(2, Opinion.State.DEAD, 9000, List.of(3)));
    ServerTable servers = new ServerTable(census(1, 3));
    assertEquals(
        List.of(
            "SERVER  STATE   ADDRESS  REPLICAS  LEADS  CONNECTED  MAP",
            "     1  member  h:1             4      1  not to 2   leads",
            "     2  member  h:2             4         no answer  votes",
            "     3  member  h:3             4      1  not to 2   votes"),
        servers.table().lines(false));
    assertEquals(
        List.of(
            "Gossip: server 2 has been suspected for 9s by server 3, and is dead to servers 1 and"
                + " 3."),
        servers.accusations().stream().map(Accusation::sentence).toList());
  }

  @Test
  void aLostServerOfThreeWaitsForASuccessor() {
    change(new MapChange.Replace(2));
    assertTrue(new Outlook(census(1, 3)).needsSuccessor(2));
    assertFalse(new Outlook(census(1, 3)).isAtRest());
    assertTrue(new Outlook(census(1)).obstacles().toString().contains("Most voters of partitions"));
    change(new MapChange.Join("h:2", "", 150, 4));
    assertEquals(
        List.of("Server 4 does not answer yet. Start it: replicas wait to move there."),
        new Outlook(census(1, 3)).obstacles());
    assertEquals(List.of(), new Outlook(census(1, 3, 4)).obstacles());
    assertFalse(new Outlook(census(1, 3, 4)).isAtRest());
  }

  @Test
  void timesAreReadAndWrittenWithTheirUnits() {
    for (String time : List.of("100ms", "90s", "5m", "36h", "7d")) {
      assertEquals(time, Millis.text(new Millis().convert(time)));
    }
    assertEquals(300_000, new Millis().convert("5m"));
  }

  @Test
  void wrongUseIsRefusedBeforeAnyNodeIsAsked() {
    for (String line :
        List.of(
            "server",
            "server leave",
            "server set 1",
            "server set 1 --virtual-nodes 0",
            "server policy --copies 10",
            "server policy --dead-after 30",
            "ring --points --why 1")) {
      assertEquals(ExitCodes.WRONG_USE, ApexRun.apex(line.split(" ")).exitCode(), line);
    }
  }

  @Test
  void eachCommandOfServerHasHelpWithExamplesAndExitCodes() {
    for (String command : List.of("list", "leave", "replace", "set", "policy")) {
      String help = ApexRun.apex("server", command, "--help").out();
      assertTrue(help.contains("Examples:") && help.contains("Exit codes:"), help);
    }
  }
}
