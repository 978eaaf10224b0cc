package io.apexkv.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapRules;
import io.apexkv.kernel.map.ServerRow;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuorumRiskTest {

  @Test
  void oneHostOrAnEvenSpreadIsNoRisk() {
    assertEquals("", warnings(founders("127.0.0.1", "127.0.0.1", "localhost")));
    assertEquals("", warnings(founders("a", "b", "c", "a", "b")));
    assertEquals("", warnings(inZone(founders("a", "b", "c"), 1, 2, 3)));
  }

  @Test
  void twoHostsNeedAThird() {
    ClusterMap map = founders("a", "a", "b");
    assertEquals(
        "warning: if host a (nodes 1 and 2) fails, 2 of 2 partitions and the cluster map will have"
            + " no quorum; add a server on a third host",
        warnings(map));
    assertEquals(
        "{'kind':'host','name':'a','nodes':[1,2],'groups':[0,1,2],'keyspaces':[]}"
            .replace('\'', '"'),
        QuorumRisk.in(ExampleViews.of(map)).getFirst().facts().json());
  }

  @Test
  void aHostInsideAReportedZoneIsNotRepeated() {
    String warnings = warnings(inZone(founders("a", "a", "b"), 1, 2));
    assertTrue(warnings.matches("warning: if zone z .* third zone"), warnings);
  }

  @Test
  void theAdviceNamesWhatPlacementLacks() {
    ClusterMap half = founders("a", "a", "b", "c");
    assertTrue(warnings(half).contains("add a server outside this host"));
    ClusterMap spare =
        founders("a", "a", "b").with(new ServerRow(4, "c:4", "", 150, ServerRow.State.MEMBER, 1));
    assertTrue(warnings(spare).contains("wait for rebalancing"));
    assertTrue(warnings(inZone(spare, 3, 4)).endsWith("third zone"));
    assertTrue(warnings(inZone(spare, 1)).contains("server set ID --zone"));
  }

  @Test
  void aKeyspaceNeedsItsReadAndWriteQuorums() {
    assertEquals("", keyspaceWarnings(2, 2, 1, 2, 3));
    assertEquals("", keyspaceWarnings(1, 3, 1, 2, 3));

    assertEquals("", keyspaceWarnings(3, 3, 1, 2, 3, 4, 5));
    assertTrue(keyspaceWarnings(2, 2, 1, 2, 4).contains("wait for rebalancing"));
    assertEquals(
        "warning: if host a (nodes 1 and 4) fails, keyspace carts will have no quorum; add a server"
            + " in a new zone",
        keyspaceWarnings(2, 3, 1, 2, 3, 4));
  }

  private static String keyspaceWarnings(int read, int write, Integer... servers) {
    var settings = new KeyspaceSettings("carts", servers.length, read, write, false, 1000);
    var copies = Collections.nCopies(Keyspace.PARTITIONS, List.of(servers));
    Keyspace keyspace = Keyspace.unplaced(1, settings).placed(copies, copies);
    return warnings(founders("a", "b", "c", "a", "b").with(KeyspaceTable.NONE.with(keyspace)));
  }

  private static ClusterMap founders(String... hosts) {
    List<Member> members =
        IntStream.rangeClosed(1, hosts.length)
            .mapToObj(id -> new Member(id, hosts[id - 1] + ":" + id))
            .toList();
    return ClusterMap.ofFounders(members, 2);
  }

  private static ClusterMap inZone(ClusterMap map, int... servers) {
    ClusterMap changed = map;
    for (int id : servers) {
      changed =
          MapRules.apply(changed, new MapChange.Relabel(id, "z", 150), _ -> Liveness.READY).map();
    }
    return changed;
  }

  private static String warnings(ClusterMap map) {
    ClusterView view = ExampleViews.of(map);
    return String.join(
        "\n", QuorumRisk.in(view).stream().map(risk -> risk.warning(view, "")).toList());
  }
}
