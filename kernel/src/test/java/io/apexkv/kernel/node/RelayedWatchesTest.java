package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static io.apexkv.kernel.node.MiniWatch.NOW;
import static io.apexkv.kernel.node.MiniWatch.PLENTY;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.PeerFrame;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches at a node that lacks the replica or the history. */
@Tag("full")
final class RelayedWatchesTest extends OneGroupFixture {
  private static final String LONG = "v".repeat(4_000);

  private MiniServer relay = addServerWithoutReplica();
  private long connections = 100;

  RelayedWatchesTest() {
    super(new MiniCluster(3, 1, WatchesTest.LIMITS));
  }

  private MiniServer addServerWithoutReplica() {
    MiniOperator operator = new MiniOperator(cluster);
    operator.join(1);
    operator.settle(1);
    use(cluster);
    client = new MiniClient(cluster, leader, 99);
    for (MiniServer server : cluster.servers) {
      if (server.kernel.view(1).replica() == 0) {
        return server;
      }
    }
    throw new AssertionError("three copies are on four servers");
  }

  private MiniWatch watch(String key, long after, int credit) {
    return new MiniWatch(cluster, relay, ++connections, key, after, credit);
  }

  private long put(String key, String value) {
    client.write(key, value);
    return leader.kernel.view(1).appliedIndex();
  }

  private static long watchesOf(MiniServer server) {
    Map<String, Long> held = new HashMap<>();
    server.kernel.forEachHeldResource(held::put);
    return held.getOrDefault("watches", -1L);
  }

  @Test
  void aNodeWithoutAReplicaPassesOnChangesAndProgress() {
    put("a", "0");
    MiniWatch watch = watch("a*", NOW, PLENTY);
    assertEquals("", watch.news());
    put("a", "1");
    put("b", "2");
    put("ab", "3");
    assertEquals("a=1<0; ab=3", watch.news());
    long last = put("b", "4");
    cluster.run(10_000);
    watch.more(0);
    assertEquals("", watch.news());
    assertEquals(last, watch.complete);
  }

  @Test
  void aLongChangeComesInPiecesWithinTheCreditAfterAnyPause() {
    MiniWatch watch = watch("a", NOW, 1_000);
    watch.news();
    put("a", LONG);
    put("a", LONG);
    cluster.run(10_000);
    assertEquals("", watch.news());
    assertEquals(1_000, watch.receivedBytes);
    watch.more(PLENTY);
    assertEquals("a=" + LONG + "; a=" + LONG + "<" + LONG, watch.news());
  }

  @Test
  void manyWatchesGetAChangeThatIsTooMuchForTheWayBack() {
    MiniWatch[] watches = new MiniWatch[100];
    for (int i = 0; i < watches.length; i++) {
      watches[i] = watch("a", NOW, PLENTY);
    }
    cluster.run(100);
    put("a", LONG);
    for (MiniWatch watch : watches) {
      assertEquals("a=" + LONG, watch.news());
    }
  }

  @Test
  void aLockWaiterHearsOnlyOfItsTurn() {
    long[] tokens = new long[3];
    for (int i = 0; i < tokens.length; i++) {
      run("LOCK l #60000");
      tokens[i] = leader.kernel.view(1).appliedIndex();
    }
    MiniWatch last =
        new MiniWatch(cluster, relay, ++connections, MiniWatch.ofTicket("l", tokens[2]));
    last.news();
    run("UNLOCK l #" + tokens[0]);
    assertEquals("", last.news());
    run("UNLOCK l #" + tokens[1]);
    assertBegins("l=", last.news());
  }

  @Test
  void aNewLeaderEndsTheWatchAndHasTheHistoryForTheNext() {
    MiniWatch watch = watch("a*", NOW, PLENTY);
    watch.news();
    long seen = put("a", "1");
    assertEquals("a=1", watch.news());
    cluster.isolate(leader);
    leader = cluster.electAnother(1, leader);
    client = new MiniClient(cluster, leader, 98);
    put("a", "2");
    cluster.run(1_000);
    assertBegins("BUSY: group 1 has no leader that serves this watch", watch.news());
    assertEquals("a=2<1", watch("a*", seen, PLENTY).news());
  }

  @Test
  void aLostAnswerEndsTheWatchAndLeavesNothing() {
    MiniWatch watch = watch("a", NOW, PLENTY);
    watch.news();
    cluster.lose(PeerFrame.FORWARD_ANSWER);
    put("a", "1");
    cluster.run(10);
    cluster.healAll();
    put("a", "2");
    cluster.run(5_000);
    assertBegins("BUSY", watch.news());
    assertEquals(0, watchesOf(leader) + watchesOf(relay));
  }

  /** Changes the room on the way to the leader, as large requests in flight would. */
  private void addRoom(int bytes) {
    relay.kernel.sendSpace(cluster.now, leader.node, bytes);
  }

  @Test
  void aPollThatFindsNoRoomWaitsForTheNextRound() {
    MiniWatch watch = watch("a", NOW, PLENTY);
    watch.news();
    addRoom(-MiniCluster.CREDIT + 2_000);
    put("a", "1");
    assertEquals("a=1", watch.news());
    put("a", "2");
    assertEquals("", watch.news());
    addRoom(MiniCluster.CREDIT - 2_000);
    cluster.run(200);
    assertEquals("a=2<1", watch.news());
  }

  @Test
  void aPollThatWaitsForRoomEndsWithTheConnection() {
    MiniWatch watch = watch("a", NOW, PLENTY);
    watch.news();
    addRoom(-MiniCluster.CREDIT + 2_000);
    put("a", "1");
    assertEquals("a=1", watch.news());
    cluster.isolate(relay);
    cluster.disconnect(relay.node, leader.node);
    cluster.run(200);
    assertBegins("BUSY: group 1 has no leader that serves this watch", watch.news());
  }

  @Test
  void aSlowReaderLearnsThatTheHistoryIsGone() {
    MiniWatch watch = watch("a*", NOW, 0);
    watch.news();
    for (int i = 0; i < 100; i++) {
      put("a", LONG);
    }
    watch.more(PLENTY);
    cluster.run(500);
    assertBegins("BUSY", watch.news());
    assertBegins("GONE ", watch("a*", watch.complete, PLENTY).news());
  }

  @Test
  void aFeedEndsWithItsWatchOrWithItsNode() {
    MiniWatch ended = watch("a", NOW, PLENTY);
    watch("b", NOW, PLENTY).news();
    assertEquals(2, watchesOf(leader));
    ended.unwatch();
    assertEquals("OK", ended.news());
    assertEquals(1, watchesOf(leader));
    cluster.kill(relay);
    cluster.run(3_000);
    assertEquals(0, watchesOf(leader));
    leader.kernel.audit();
  }

  @Test
  void aFeedWaitsForAPollBehindASlowFrame() {
    watch("a", NOW, PLENTY).news();
    cluster.lose(PeerFrame.FORWARD);
    for (int millis = 0; millis < 3_000; millis++) {
      leader.kernel.receiving(cluster.now, relay.node, 500, MiniCluster.MILLI);
      cluster.step();
    }
    assertEquals(1, watchesOf(leader));
  }

  @Test
  void aReplicaWithoutTheHistoryAsksTheLeader() {
    use(new MiniCluster(3, 1));
    relay = cluster.follower(1);
    cluster.run(500);
    cluster.lose(PeerFrame.FORWARD); // the follower does not learn that the group is watched
    new MiniWatch(cluster, leader, ++connections, "b", NOW, PLENTY).news();
    long before = put("a", "1") - 1;
    cluster.assertEqualReplicas(1);
    cluster.healAll();
    assertEquals("a=1", watch("a*", before, PLENTY).news());
    assertEquals(2, watchesOf(leader));
  }

  @Test
  void belowItsLevelANodeRefuses() {
    use(RollingUpgradeTest.released(3, 1));
    relay = addServerWithoutReplica();
    assertBegins("BUSY: this node has no replica", watch("a", NOW, PLENTY).news());
  }
}
