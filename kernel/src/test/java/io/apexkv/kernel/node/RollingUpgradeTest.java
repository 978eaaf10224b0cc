package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.PeerFrame;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole kernels, whose programs are exchanged one by one. */
final class RollingUpgradeTest {

  private static final int THIS = ClusterLevel.OLDEST;
  private static final int NEXT = THIS + 1;

  private MiniCluster cluster = released(3, 2);

  /** A cluster that the previous release has founded. */
  static MiniCluster released(int size, int groups) {
    MiniCluster founded = new MiniCluster(size, groups);
    for (MiniServer server : founded.servers) {
      server.level = THIS;
      founded.restart(server);
    }
    founded.run(1_000);
    return founded;
  }

  private void start(int node, int level) {
    cluster.server(node).level = level;
    cluster.restart(cluster.server(node));
    cluster.run(1_000);
  }

  private void upgradeAll() {
    for (int node = 1; node <= cluster.servers.length; node++) {
      start(node, NEXT);
    }
  }

  private void assertLevel(int level) {
    for (MiniServer server : cluster.servers) {
      assertEquals(level, server.kernel.map().level(), "node " + server.node);
    }
  }

  private void assertAllServe() {
    cluster.assertNobodyHalted();
    for (MiniServer server : cluster.servers) {
      MiniClient client = MiniClient.ordered(cluster, server, 1);
      for (int group = 1; group <= 2; group++) {
        String key = cluster.keyOf(group, "key");
        client.write(key, "from " + server.node);
        assertEquals("from " + server.node, client.read(key));
      }
    }
  }

  @Test
  void aNewClusterGetsTheLevelOfThisProgramWithoutAMissingFounder() {
    cluster = new MiniCluster(3, 2);
    cluster.kill(cluster.server(3));
    cluster.run(2_000);
    assertEquals(Compatibility.PROGRAM_LEVEL, cluster.server(1).kernel.map().level());
    assertEquals(Compatibility.PROGRAM_LEVEL, StrangerTest.superblock(cluster.server(1)).level());
  }

  private String countAll(int node) {
    MiniClient client = MiniClient.ordered(cluster, cluster.server(node), 9);
    return client.ask(ClientCommand.COUNT_ALL, new Payload());
  }

  /** Upgrades nodes 1 and 2, and returns one that does not lead group 0. */
  private MiniServer upgradeTwo() {
    start(1, NEXT);
    start(2, NEXT);
    cluster.electAll();
    MiniServer follower = cluster.server(cluster.elect(0).node == 1 ? 2 : 1);
    assertEquals(FeatureGate.SPAN_READS.refusal(), countAll(follower.node));
    return follower;
  }

  @Test
  void aNodeThatHasMissedTheRiseDoesNotReportTheOldLevel() {
    MiniServer lagging = upgradeTwo();
    cluster.fate =
        (_, receiver, frame) ->
            receiver == lagging.node && PeerFrame.kind(frame, 0) == PeerFrame.APPEND ? 0 : 1;
    start(3, NEXT);
    cluster.await(() -> cluster.server(3).kernel.map().level() == NEXT, "the rise");
    assertEquals(THIS, lagging.kernel.map().level());
    assertEquals(ErrorCause.MAP_LOADING.message(), countAll(lagging.node));
  }

  @Test
  void aParticipantThatHasMissedTheRiseDoesNotReportTheOldLimit() {
    cluster = released(3, 3);
    MiniServer lagging = upgradeTwo();
    MiniOperator operator = new MiniOperator(cluster);
    assertEquals("OK", operator.ask(1, new MapChange.EnableCrossPartitionTransactions()));
    cluster.run(100);
    cluster.fate =
        (_, receiver, frame) ->
            receiver == lagging.node
                    && PeerFrame.group(frame, 0) == 0
                    && PeerFrame.kind(frame, 0) == PeerFrame.APPEND
                ? 0
                : 1;
    start(3, NEXT);
    MiniServer informed = cluster.server(3 - lagging.node);
    cluster.await(() -> informed.kernel.map().level() == NEXT, "the rise");
    assertEquals(THIS, lagging.kernel.map().level());

    String longest = "v".repeat(lagging.config.limits().maxValueBytes());
    String text = "PUT " + keyLedBy(informed) + " v; PUT " + keyLedBy(lagging) + " " + longest;
    String answer = MiniTransaction.run(operator.client(informed.node), text);
    assertTrue(answer.startsWith("BUSY"), answer);
  }

  private String keyLedBy(MiniServer server) {
    IntSupplier group =
        () ->
            IntStream.rangeClosed(1, 3)
                .filter(each -> cluster.leader(each) == server)
                .findAny()
                .orElse(0);
    cluster.await(() -> group.getAsInt() > 0, "a group for node " + server.node);
    return cluster.keyOf(group.getAsInt(), "key");
  }

  @Test
  void aNodeThatMayHaveMissedTheRiseDoesNotReportTheOldLevel() {
    MiniServer follower = upgradeTwo();
    follower.kernel.missed(cluster.now, 100 * MiniCluster.MILLI);
    assertEquals(ErrorCause.MAP_LOADING.message(), countAll(follower.node));
    cluster.run(100);
    assertEquals(FeatureGate.SPAN_READS.refusal(), countAll(follower.node));

    cluster.isolate(follower);
    cluster.run(1_000);
    assertEquals(ErrorCause.MAP_LOADING.message(), countAll(follower.node));
  }

  @Test
  void noNodeOfANewClusterReportsTheOldLevel() {
    cluster = new MiniCluster(3, 2);
    for (int millis = 0; millis < 1_000; millis++) {
      for (MiniServer server : cluster.servers) {
        String refusal = server.kernel.refusal(FeatureGate.PIPELINES);
        assertFalse(ErrorCause.LEVEL_TOO_LOW.matches(refusal), refusal);
      }
      cluster.step();
    }
    assertLevel(Compatibility.PROGRAM_LEVEL);
  }

  @Test
  void theDirectoryKeepsTheOlderFormatUntilTheLevelRises() {
    cluster.server(2).compatibility = new Compatibility(THIS);
    upgradeAll();
    assertEquals(7, StrangerTest.superblock(cluster.server(1)).version());
    cluster.server(2).compatibility = Compatibility.DEFAULT;
    start(2, NEXT);
    assertEquals(8, StrangerTest.superblock(cluster.server(1)).version());
  }

  @Test
  void theClusterHasTheLevelOfItsOldestProgram() {
    start(1, NEXT + 1);
    start(2, NEXT);
    assertLevel(THIS);
    start(3, NEXT + 1);
    assertLevel(NEXT);
    start(2, NEXT + 1);
    assertLevel(NEXT + 1);
  }

  @Test
  void aHeldClusterServesAndCanBeRolledBack() {
    cluster.server(2).compatibility = new Compatibility(THIS);
    upgradeAll();
    assertLevel(THIS);
    assertAllServe();
    for (int node = 1; node <= 3; node++) {
      start(node, THIS);
      assertLevel(THIS);
      assertAllServe();
    }
  }

  @Test
  void aServerMayGoBackUntilAllAreUpgraded() {
    start(1, NEXT);
    start(2, NEXT);
    start(1, THIS);
    start(3, NEXT);
    assertLevel(THIS);
    assertAllServe();
  }

  @Test
  void aServerThatIsDownMayComeBackWithAnyProgram() {
    start(1, NEXT);
    cluster.kill(cluster.server(1));
    start(2, NEXT);
    start(3, NEXT);
    start(1, THIS);
    assertLevel(THIS);
    assertAllServe();
  }

  @Test
  void anOlderProgramHaltsAndTheNewerOneGoesOnWithItsData() {
    upgradeAll();
    start(2, THIS);
    assertEquals(
        "WRONG_IDENTITY: the cluster is at level 5, but this program knows only level 4. Start"
            + " this server with the version of ApexKV that the others run",
        cluster.server(2).halted);
    cluster.server(2).halted = "";
    start(2, NEXT);
    assertAllServe();
  }

  @Test
  void oneServerCanHoldTheLevelAndNoneHaltsForIt() {
    cluster.server(2).compatibility = new Compatibility(THIS);
    upgradeAll();
    assertLevel(THIS);

    cluster.server(2).compatibility = Compatibility.DEFAULT;
    start(2, NEXT);
    assertLevel(NEXT);

    cluster.server(2).compatibility = new Compatibility(THIS);
    start(2, NEXT);
    assertLevel(NEXT);
    assertAllServe();
  }

  @Test
  void noLevelBelowTheOldestCanBeHeld() {
    var refusal = assertThrows(IllegalArgumentException.class, () -> new Compatibility(3));
    MiniClient.assertBegins(
        "expected a held level of 4 or more, but got 3", String.valueOf(refusal.getMessage()));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void anUnchangedClusterBalancesItsLeadersAndKeepsItsMap(int size) {
    cluster = released(size, size);
    upgradeAll();
    cluster.kill(cluster.server(3));
    cluster.run(2_000);
    start(3, NEXT);
    cluster.run(30_000);
    assertEquals(size, IntStream.rangeClosed(1, size).mapToObj(cluster::elect).distinct().count());
    assertTrue(cluster.server(1).kernel.map().isAsFounded());
  }

  @Test
  void aHigherLevelAloneMovesNoLeaderOfASinglePartition() {
    cluster = released(3, 1);
    upgradeAll();
    MiniServer target = cluster.server(3); // the map prefers server 2 for group 1
    MiniServer first = cluster.elect(1);
    cluster.run(2_000);
    MiniClient client = new MiniClient(cluster, first, 1);
    if (first != target) {
      assertEquals(
          "OK", client.ask(ClientCommand.TRANSFER_LEADER, new Payload().u64(1).u64(target.node)));
    }
    cluster.run(30_000);
    assertLevel(NEXT);
    assertEquals(target, cluster.leader(1));
  }

  @Test
  void aSingleServerRisesByItself() {
    cluster = released(1, 1);
    start(1, NEXT);
    assertLevel(NEXT);
  }
}
