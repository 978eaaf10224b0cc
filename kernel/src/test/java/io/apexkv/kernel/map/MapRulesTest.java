package io.apexkv.kernel.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.map.MapChange.Join;
import io.apexkv.kernel.map.MapChange.Leave;
import io.apexkv.kernel.map.MapChange.Relabel;
import io.apexkv.kernel.map.MapChange.Replace;
import io.apexkv.kernel.map.MapChange.SetPolicy;
import io.apexkv.kernel.map.MapChange.Stay;
import io.apexkv.kernel.map.ServerRow.State;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which changes of the map are granted. Each one that is granted is also repeated. */
class MapRulesTest {

  private final Map<Integer, Liveness> liveness = new HashMap<>();
  private ClusterMap map =
      ClusterMap.ofFounders(
          List.of(new Member(1, "h:1"), new Member(2, "h:2"), new Member(3, "h:3")), 2);

  private MapRules.Verdict apply(MapChange change) {
    return MapRules.apply(map, change, id -> liveness.getOrDefault(id, Liveness.READY));
  }

  private void granted(MapChange change) {
    assertEquals("", apply(change).refusal());
    map = apply(change).map();
    assertEquals("", apply(change).refusal());
    assertSame(map, apply(change).map());
  }

  private void refused(MapChange change, String words) {
    assertTrue(apply(change).refusal().contains(words), change + ": " + apply(change).refusal());
    assertSame(map, apply(change).map());
  }

  private List<State> states() {
    return map.servers().stream().map(ServerRow::state).toList();
  }

  @Test
  void twoServersCanSwapTheirAddresses() {
    refused(new MapChange.Move(1, "0.0.0.0:1"), "nobody can connect");
    refused(new MapChange.Move(9, "h:9"), "no server 9");
    granted(new MapChange.Move(1, "h:2"));
    granted(new MapChange.Move(2, "h:1"));
    granted(new MapChange.Move(3, "h:3"));
    assertTrue(map.isAsFounded());
    granted(new MapChange.Relabel(1, "a", 150));
    granted(new MapChange.Move(3, "h:3"));
    assertEquals(
        List.of("h:2 true", "h:1 true", "h:3 false"),
        map.servers().stream().map(row -> row.address() + " " + row.hasMoved()).toList());
  }

  @Test
  void whatCanNeverWorkIsRefused() {
    refused(new Join("0.0.0.0:7004", "", 150, 4), "nobody can connect");
    List<Row> alone = List.of(Row.voter(2, 2), Row.learner(3, 3));
    map = map.with(new Assignment(2, alone, new Configuration(9, alone), Assignment.Reason.COPIES));
    liveness.putAll(Map.of(2, Liveness.DEAD, 3, Liveness.DEAD));
    refused(new MapChange.Replace(2), "partition 2 has no majority without the lost servers [2]");
    granted(new MapChange.Replace(3));
    refused(
        new MapChange.Replace(2), "partition 1 has no majority without the lost servers [2, 3]");
  }

  @Test
  void everyReplicaThatMayHaveTheBestLogOutlivesARefounding() {
    granted(join(4));
    granted(join(5));
    List<Row> reported =
        List.of(Row.voter(1, 1), Row.voter(2, 2), Row.voter(3, 3), Row.learner(4, 65_536));
    List<Row> target = List.of(Row.voter(1, 65_537), Row.voter(2, 2), Row.voter(3, 3));
    map =
        map.with(
            new Assignment(1, target, new Configuration(9, reported), Assignment.Reason.SHARE));
    liveness.putAll(Map.of(2, Liveness.DEAD, 3, Liveness.DEAD));
    map = apply(new MapChange.GiveUp(List.of(2, 3), List.of())).map();
    assertEquals(List.of(Row.voter(1, 1), Row.learner(4, 65_536)), map.assignment(1).target());
  }

  private static Join join(int port) {
    return new Join("h:" + port, "", 150, port);
  }

  @Test
  void aServerThatJoinsGetsTheNextIdAndLearnsTheMap() {
    granted(new Join("[fe80::1%eth0]:7004", "rack-1", 300, 9));
    assertEquals(
        new ServerRow(4, "[fe80::1%eth0]:7004", "rack-1", 300, State.MEMBER, 9), map.server(4));
    assertEquals(Row.learner(4, 4), map.assignment(0).target().getLast());
    map = map.without(4);
    granted(join(5));
    assertEquals(5, map.servers().getLast().id());
  }

  @Test
  void whatIsNoAddressZoneWeightOrTokenIsRefused() {
    for (String address :
        List.of(
            "",
            "h",
            ":1",
            "h:",
            "h:0",
            "h:01",
            "h:65536",
            "h:1x",
            "a b:1",
            "::1:1",
            "[]:1",
            "é:1",
            "h:99999999999",
            "h".repeat(254) + ":1")) {
      refused(new Join(address, "", 150, 9), "expected host:port");
    }
    for (String zone : List.of("a b", "é", "\n", "z".repeat(33))) {
      refused(new Join("h:4", zone, 150, 9), "the zone is invalid");
      refused(new Relabel(1, zone, 150), "the zone is invalid");
    }
    refused(new Join("h:4", "", 0, 9), "expected 1 to 1500 virtual nodes");
    refused(new Relabel(1, "", 1501), "expected 1 to 1500 virtual nodes");
    refused(new Join("h:4", "", 150, 0), "token");
    granted(new Relabel(1, "z".repeat(32), 1500));
  }

  @Test
  void serversAndTheirIdsAreLimited() {
    for (int port = 4; port <= Config.MAX_SERVERS; port++) {
      granted(join(port));
    }
    refused(join(99), "remove one first");
    map = map.without(4).with(new ServerRow(65_535, "x:1", "", 1, State.LOST, 0)).without(65_535);
    refused(join(99), "used up");
  }

  @Test
  void onlyAServerThatDoesNotAnswerCanBeReplacedAndThenItsAddressIsFree() {
    refused(new Replace(2), "use 'apex server leave 2'");
    liveness.put(2, Liveness.SILENT);
    refused(join(2), "server 2 has the address h:2");
    granted(new Replace(2));
    granted(new Leave(2));
    refused(new Stay(2), "declared lost");
    granted(join(2));
    assertEquals(List.of(State.MEMBER, State.LOST, State.MEMBER, State.MEMBER), states());
  }

  @Test
  void aLeaveThatCouldNotEndIsRefused() {
    refused(new Leave(1), "needs 3 copies, but without server 1 there are 2 live members");
    granted(join(4));
    liveness.put(4, Liveness.DEAD);
    refused(new Leave(1), "2 live members");
    granted(new SetPolicy(new Policy(1, 100)));
    granted(new Leave(1));
    granted(new Leave(2));
    refused(new Leave(3), "the last live member");
  }

  @Test
  void aServerWithoutReplicasMayLeaveThoughTheOthersAreTooFew() {
    granted(new SetPolicy(new Policy(5, 100)));
    granted(join(4));
    granted(new Leave(4));
  }

  @Test
  void aLeaveCanBeCancelledUntilGroupZeroLetsTheServerGo() {
    Assignment withoutIt = map.assignment(0);
    granted(join(4));
    granted(new Leave(4));
    granted(new Stay(4));
    assertEquals(State.MEMBER, states().getLast());
    granted(new Leave(4));
    map = map.with(withoutIt);
    refused(new Stay(4), "has left already");
  }

  @Test
  void aServerThatIsGoneStaysSoAndAnUnknownOneIsRefused() {
    map = map.without(3);
    granted(new Leave(3));
    granted(new Replace(3));
    refused(new Stay(3), "no server 3");
    refused(new Relabel(3, "", 1), "no server 3");
    refused(new Leave(0), "no server 0");
    refused(new Replace(4), "no server 4");
  }

  @Test
  void aPolicyHasBounds() {
    refused(new SetPolicy(new Policy(0, 100)), "1 to 9 copies");
    refused(new SetPolicy(new Policy(10, 100)), "1 to 9 copies");
    refused(new SetPolicy(new Policy(3, 99)), "from 100 ms to a year");
    refused(new SetPolicy(new Policy(3, Long.MAX_VALUE)), "from 100 ms to a year");
    granted(new SetPolicy(new Policy(9, Policy.MAX_DEAD_AFTER_MILLIS)));
  }

  @Test
  void crossPartitionTransactionsHaveTheirOwnChangeAndStayEnabled() {
    MapChange enable = new MapChange.EnableCrossPartitionTransactions();
    granted(new SetPolicy(map.policy().withCrossPartitionTransactions()));
    assertFalse(map.policy().crossPartitionTransactions());
    granted(enable);
    assertTrue(map.isAsFounded());
    granted(new SetPolicy(new Policy(5, 100)));
    assertTrue(map.policy().crossPartitionTransactions());
    ByteBuffer bytes = MapCodec.encode(map);
    assertEquals(map, MapCodec.decodeMap(bytes, 0, bytes.capacity()));
  }
}
