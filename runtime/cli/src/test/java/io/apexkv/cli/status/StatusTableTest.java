package io.apexkv.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.console.text.Screen;
import io.apexkv.server.node.ExampleDescriptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusTableTest {

  private static final NodeProbe.Answer REFUSED = new NodeProbe.Answer.Refused();
  private static final int NARROW = 80;
  private static final int WIDE = 200;
  private static final String POD = "apexkv-0.apexkv-headless.a-namespace.svc.cluster.local:7001";

  @Test
  void whatMattersMostComesFirstAndFitsEightyColumns() {
    assertEquals(
        List.of(
            "NODE  STATE    ROLE      ADDRESS         LOG  BEHIND  GETS  PUTS  UP     TERM",
            "   1  serving  leader    127.0.0.1:7001   0%       1    10    20  1m15s     4",
            "   2  serving  follower  127.0.0.1:7002   0%       1    10    20  1m15s     4",
            "   3  down               127.0.0.1:7003",
            "",
            "degraded: 2 of 3 nodes serving; every key can still be read and written",
            "to start what is down: ./apex up"),
        print(degraded(), NARROW));
  }

  /** PUTS was left out once, as soon as the column UP grew. */
  @Test
  void requestsAreShownHoweverManyTheyAre() {
    long many = 123_456_789;
    List<String> lines =
        print(ExampleViews.of(List.of(view(1, ExampleDescriptions.busy(many)))), NARROW);
    assertTrue(lines.get(1).contains("  " + many + "  " + many), lines::toString);
  }

  @Test
  void aWideTerminalShowsMore() {
    List<String> lines = print(degraded(), WIDE);
    assertTrue(lines.get(0).endsWith("TERM  COMMIT  APPLIED  BUDGET  DISK"), lines::toString);
    assertTrue(lines.get(1).endsWith("4     100       99  8 GiB   O_DIRECT"), lines::toString);
  }

  @Test
  void noLineIsLongerThanTheTerminal() {
    for (int members : new int[] {1, 3, 5, 9}) {
      for (int groups : new int[] {1, 4, 64, 1024}) {
        for (String address :
            List.of("127.0.0.1:7001", POD, "[2001:db8:85a3::8a2e:370:7334]:7001")) {
          for (int down = 0; down <= members; down++) {
            assertFits(cluster(members, groups, down, address));
          }
        }
      }
    }
  }

  private static void assertFits(ClusterView view) {
    for (String line : print(view, NARROW)) {
      assertTrue(line.length() <= NARROW, () -> line.length() + ": " + line);
    }
  }

  /** Nodes of which some are down; each of the others leads some of the groups. */
  private static ClusterView cluster(int members, int groups, int down, String address) {
    int serving = members - down;
    List<NodeView> nodes = new ArrayList<>();
    for (int node = 1; node <= members; node++) {
      List<GroupStatus> replicas = new ArrayList<>();
      for (int group = 1; group <= groups; group++) {
        int leader = 2 * serving > members ? 1 + group % serving : 0;
        replicas.add(
            new GroupStatus(
                group,
                leader == node ? Role.LEADER : Role.FOLLOWER,
                leader,
                1_234,
                987_654_321,
                987_654_321 - 1_000L * node,
                987_654_321,
                false,
                false,
                false));
      }
      NodeProbe.Answer answer =
          node > serving
              ? new NodeProbe.Answer.Silent("no answer within 800 ms")
              : new NodeProbe.Answer.Described(ExampleDescriptions.of(node, replicas));
      nodes.add(new NodeView(node, address, null, answer));
    }
    return ExampleViews.of(nodes);
  }

  @Test
  void aLongAddressKeepsItsBeginningAndItsPort() {
    List<String> lines = print(cluster(3, 64, 0, POD), NARROW);
    assertTrue(lines.get(1).contains("leads 21 of 64  apexkv-0."), lines::toString);
    assertTrue(lines.get(1).endsWith("ocal:7001"), lines::toString);
  }

  @Test
  void thereAreNoEscapesWithoutColour() {
    assertFalse(String.join("\n", print(degraded(), WIDE)).contains("\u001b"));
    StringWriter out = new StringWriter();
    PrintWriter writer = new PrintWriter(out, true);
    Screen colourful = new Screen(writer, writer, false, true);
    new StatusTable(degraded(), true, colourful).print(StatusReports.of(degraded()));
    assertTrue(out.toString().contains("\u001b[31mdown"));
  }

  @Test
  void aFewGroupsHaveATableOfTheirOwn() {
    ClusterView view =
        ExampleViews.of(
            List.of(
                node(1, Role.LEADER, Role.FOLLOWER),
                node(2, Role.FOLLOWER, Role.LEADER),
                node(3, Role.FOLLOWER, Role.FOLLOWER)));
    List<String> lines = print(view, NARROW);
    assertTrue(lines.get(1).contains("leads 1 of 2"), lines::toString);
    assertEquals(
        List.of(
            "GROUP  LEADER  TERM  COMMIT  BEHIND",
            "    1  node 1     4     100  node 1 by 1, node 2 by 1, node 3 by 1",
            "    2  node 2     4     100  node 1 by 1, node 2 by 1, node 3 by 1"),
        lines.subList(5, 8));
    assertEquals("healthy: 3 of 3 nodes serving, 2 groups led", lines.getLast());
  }

  @Test
  void ofManyGroupsOnlyThoseInTroubleAreListed() {
    assertEquals(6, print(cluster(3, 64, 0, "h:1"), NARROW).size(), "three nodes and a verdict");
    List<String> lines = print(cluster(3, 64, 2, "h:1"), NARROW);
    assertTrue(lines.contains("and 56 more groups like these: --json"), lines::toString);
    assertTrue(
        lines.contains(
            "unavailable: 1 of 3 nodes serving; no leader with a majority in 64 of 64 groups"),
        lines::toString);
  }

  @Test
  void buffersAndAFullLogAreToldInWords() {
    ClusterDescription told =
        ExampleDescriptions.of(
            1,
            List.of(ExampleDescriptions.group(1, Role.LEADER, 1, 4)),
            "buffered writes and fdatasync (the file system refuses O_DIRECT)",
            8L << 30);
    List<String> lines = print(ExampleViews.of(List.of(view(1, told))), WIDE);
    assertTrue(lines.get(1).contains("100%"), lines::toString);
    assertTrue(lines.get(1).endsWith("buffered"), lines::toString);
    assertTrue(
        lines.contains(
            "node 1 writes with buffered writes and fdatasync (the file system refuses O_DIRECT)"),
        lines::toString);
    assertTrue(
        lines.stream().anyMatch(line -> line.contains("holds writes back at 8 GiB")),
        lines::toString);
  }

  @Test
  void aRoleOfALaterServerIsShownAsOther() {
    GroupStatus learner = ExampleDescriptions.group(1, Role.OTHER, 1, 4);
    List<String> lines =
        print(ExampleViews.of(List.of(view(2, ExampleDescriptions.of(2, List.of(learner))))), WIDE);
    assertTrue(lines.get(1).contains(" other "), lines::toString);
  }

  @Test
  void aLeaderWithoutMemoryForValuesIsNotCalledHealthy() {
    GroupStatus refusing = new GroupStatus(1, Role.LEADER, 1, 4, 100, 99, 101, false, true, false);
    ClusterView view =
        ExampleViews.of(
            List.of(
                view(1, ExampleDescriptions.of(1, List.of(refusing))),
                view(2, leading(Role.FOLLOWER, 9))));
    List<String> lines = print(view, WIDE);
    assertTrue(
        lines.contains("refusing new values: the memory is full; 2 of 2 nodes serving"),
        lines::toString);
    assertTrue(lines.getLast().contains("delete keys, or restart"), lines::toString);
    assertFalse(view.health().isHealthy());
    assertTrue(StatusJson.of(StatusReports.of(view)).startsWith("{\"health\":\"refusing-values\""));
  }

  @Test
  void nodesThatAreTooOldAreNamed() {
    List<NodeView> nodes = withFullDisks().nodes();
    String text =
        String.join(" ", print(new ClusterView(nodes, null, List.of(), 4, List.of(3)), WIDE));
    assertTrue(text.contains("before 0.3.0") && text.contains("runs on node 3"), text);
    assertFalse(String.join(" ", print(ExampleViews.of(nodes), WIDE)).contains("0.3.0"));
  }

  private static ClusterView withFullDisks(Integer... full) {
    List<NodeView> nodes = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      String mode = "O_DIRECT and O_DSYNC";
      nodes.add(
          view(
              node,
              ExampleDescriptions.of(
                  node,
                  List.of(
                      ExampleDescriptions.group(1, node == 1 ? Role.LEADER : Role.FOLLOWER, 1, 4)),
                  List.of(full).contains(node) ? "full (" + mode + ")" : mode,
                  0)));
    }
    return ExampleViews.of(nodes);
  }

  @Test
  void fullDisksAreNotCalledHealthy() {
    String verdict = "serving reads only: the disk is full; 3 of 3 nodes serving";
    for (ClusterView view : List.of(withFullDisks(1), withFullDisks(2, 3))) {
      assertTrue(print(view, WIDE).contains(verdict), () -> print(view, WIDE).toString());
      assertFalse(view.health().isHealthy());
      assertTrue(view.health().whole());
      assertTrue(StatusJson.of(StatusReports.of(view)).startsWith("{\"health\":\"read-only\""));
    }
    List<String> lines = print(withFullDisks(2, 3), WIDE);
    assertTrue(
        lines.getLast().startsWith("the disks of nodes 2 and 3 are full: delete keys"),
        lines::toString);

    ClusterView one = withFullDisks(3);
    assertFalse(one.health().isHealthy());
    assertTrue(
        print(one, WIDE)
            .contains("degraded: 3 of 3 nodes serving; every key can still be read and written"),
        () -> print(one, WIDE).toString());
  }

  @Test
  void aFullLogIsNotCalledHealthy() {
    ClusterView full =
        ExampleViews.of(
            List.of(
                view(1, leading(Role.LEADER, 8L << 30)),
                view(2, leading(Role.FOLLOWER, 9L << 30))));
    assertTrue(
        print(full, WIDE)
            .contains(
                "serving reads, and few writes or none: the log is full; 2 of 2 nodes serving"));
    assertFalse(full.health().isHealthy());
    assertTrue(full.health().whole());
    assertTrue(StatusJson.of(StatusReports.of(full)).startsWith("{\"health\":\"read-only\""));
    ClusterView half =
        ExampleViews.of(
            List.of(view(1, leading(Role.LEADER, 8L << 30)), view(2, leading(Role.FOLLOWER, 9))));
    assertFalse(half.health().isHealthy(), "the leader refuses writes");
    ClusterView other =
        ExampleViews.of(
            List.of(view(1, leading(Role.LEADER, 9)), view(2, leading(Role.FOLLOWER, 8L << 30))));
    assertTrue(other.health().isHealthy(), "a follower takes what the leader takes");
  }

  @Test
  void lessThanOnePercentIsSaidSo() {
    List<String> little = print(ExampleViews.of(List.of(view(1, leading(Role.LEADER, 9)))), WIDE);
    assertTrue(little.get(1).contains(" <1% "), little::toString);
    long percent = (8L << 30) / 100 + 1;
    List<String> more =
        print(ExampleViews.of(List.of(view(1, leading(Role.LEADER, percent)))), WIDE);
    assertTrue(more.get(1).contains("  2% "), more::toString);
  }

  private static ClusterDescription leading(Role role, long logBytes) {
    int node = role == Role.LEADER ? 1 : 2;
    return ExampleDescriptions.of(
        node, List.of(ExampleDescriptions.group(1, role, 1, 4)), "O_DIRECT and O_DSYNC", logBytes);
  }

  @Test
  void dataOnTmpfsGetsAWarning() {
    ClusterDescription told =
        ExampleDescriptions.of(
            1, List.of(ExampleDescriptions.group(1, Role.LEADER, 1, 4)), "O_DIRECT on tmpfs", 9);
    String text = String.join("\n", print(ExampleViews.of(List.of(view(1, told))), WIDE));
    assertTrue(text.contains("tmpfs holds the data of node 1: a reboot loses"), text);
  }

  @Test
  void aForeignNodeIsNotTakenForOurs() {
    ClusterDescription other = ExampleDescriptions.of(1, List.of());
    NodeView view = new NodeView(1, "127.0.0.1:7001", null, new NodeProbe.Answer.Foreign(other));
    assertEquals(NodeView.Condition.FOREIGN, view.condition());
    String text = String.join("\n", print(ExampleViews.of(List.of(view)), WIDE));
    assertTrue(text.contains("; node 1 of cluster 000000000000000000000000000000a9 does"), text);
  }

  @Test
  void aNodeBehindAForwardedPortIsJudgedByWhatItSaysAndNotByWhomWeCannotReach() {
    ClusterDescription told =
        ExampleDescriptions.of(1, List.of(ExampleDescriptions.group(1, Role.FOLLOWER, 2, 4)));
    NodeProbe.Answer unknown = new NodeProbe.Answer.Silent("db.internal: unknown host");
    ClusterView view =
        ExampleViews.of(
            List.of(
                new NodeView(1, "localhost:17001", null, new NodeProbe.Answer.Described(told)),
                new NodeView(2, "127.0.0.1:7002", null, unknown),
                new NodeView(3, "127.0.0.1:7003", null, unknown)));
    List<String> lines = print(view, WIDE);
    assertTrue(lines.get(1).contains("follower of 2  localhost:17001"), lines::toString);
    assertTrue(lines.get(1).endsWith("127.0.0.1:7001"), lines::toString);
    assertTrue(
        lines.contains("unclear: 1 of 3 nodes answers from here, and has a leader"),
        lines::toString);
    assertTrue(
        StatusJson.of(StatusReports.of(view)).contains("\"innerAddress\":\"127.0.0.1:7001\""));
  }

  @Test
  void jsonTellsTheSame() {
    String json = StatusJson.of(StatusReports.of(degraded()));
    assertTrue(json.startsWith("{\"health\":\"degraded\",\"members\":3,\"serving\":2,"), json);
    assertTrue(
        json.contains("{\"node\":3,\"address\":\"127.0.0.1:7003\",\"state\":\"down\"}"), json);
    assertTrue(json.contains("\"role\":\"leader\",\"leader\":1,\"term\":4,\"commit\":100"), json);
  }

  private static ClusterView degraded() {
    return ExampleViews.of(
        List.of(
            view(
                1,
                ExampleDescriptions.of(
                    1, List.of(ExampleDescriptions.group(1, Role.LEADER, 1, 4)))),
            view(
                2,
                ExampleDescriptions.of(
                    2, List.of(ExampleDescriptions.group(1, Role.FOLLOWER, 1, 4)))),
            new NodeView(3, "127.0.0.1:7003", null, REFUSED)));
  }

  private static NodeView node(int node, Role first, Role second) {
    return view(
        node,
        ExampleDescriptions.of(
            node,
            List.of(
                ExampleDescriptions.group(1, first, 1, 4),
                ExampleDescriptions.group(2, second, 2, 4))));
  }

  private static NodeView view(int node, ClusterDescription told) {
    return new NodeView(
        node, "127.0.0.1:" + (7000 + node), null, new NodeProbe.Answer.Described(told));
  }

  private static List<String> print(ClusterView view, int columns) {
    StringWriter out = new StringWriter();
    PrintWriter writer = new PrintWriter(out, true);
    Screen screen = new Screen(writer, writer, false, false);
    new StatusTable(view, true, "", screen, columns).print(StatusReports.of(view));
    return out.toString().lines().toList();
  }

  @Test
  void theFullestDiskIsNamedOnceThereAreSnapshots() {
    List<GroupStatus> groups = List.of(ExampleDescriptions.group(1, Role.LEADER, 1, 4));
    List<String> lines =
        print(
            ExampleViews.of(
                List.of(
                    view(1, ExampleDescriptions.of(1, groups, "O_DIRECT", 2L << 30)),
                    view(2, ExampleDescriptions.of(2, groups, "O_DIRECT", 4L << 30)))),
            NARROW);
    assertTrue(
        lines.contains("fullest disk: node 2, log 4 GiB of 8 GiB, snapshots 2 GiB"),
        lines::toString);
  }
}
