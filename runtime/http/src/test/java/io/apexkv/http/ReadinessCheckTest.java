package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.health.GroupReadiness;
import io.apexkv.admin.health.GroupReadiness.Verdict;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.client.core.NodeMetrics;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.wire.Placement;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node 1 is judged; node 2 leads. */
class ReadinessCheckTest {

  private static final long SECOND = 1_000_000_000;

  private final GroupReadiness readiness = new GroupReadiness();

  private static ClusterDescription server(int node, GroupStatus... groups) {
    return server(node, "buffered", groups);
  }

  private static ClusterDescription server(int node, String diskMode, GroupStatus... groups) {
    return new ClusterDescription(
        ClusterDescription.State.SERVING,
        ClusterDescription.Durability.DURABLE,
        node,
        0,
        1,
        1,
        0,
        0,
        0,
        0,
        new NodeMetrics(0, 0, 0, 0),
        diskMode,
        new Placement(new long[] {1}),
        List.of(),
        List.of(groups));
  }

  /** A follower's own commit index is cut to what it has, so it does not show a lag. */
  private static GroupStatus replica(long group, Role role, int leader, long index) {
    return new GroupStatus(group, role, leader, 3, index, index, index, false, false, false);
  }

  private @Nullable String obstacle(long seconds, GroupStatus own, long committed) {
    ClusterDescription leader = server(2, replica(1, Role.LEADER, 2, committed));
    return evaluate(seconds * SECOND, server(1, own), List.of(leader)).notReadyReason();
  }

  private boolean isReady(long seconds, long applied, long committed) {
    return obstacle(seconds, replica(1, Role.FOLLOWER, 2, applied), committed) == null;
  }

  @Test
  void aNodeIsReadyOnceItHasWhatItsLeaderHadCommitted() {
    assertEquals(
        "has not caught up in group 1: it has applied 10 of 5000 entries",
        obstacle(0, replica(1, Role.FOLLOWER, 2, 10), 5000));
    assertFalse(isReady(2, 3000, 5200));
    assertFalse(isReady(8, 5100, 9000), "it has reached an index of long ago");
    assertTrue(isReady(10, 9100, 9200));
  }

  @Test
  void aSteadyLagUnderLoadDoesNotCountButOneThatLastsDoes() {
    assertTrue(isReady(0, 100, 100));
    assertTrue(isReady(30, 900, 1000));
    assertTrue(isReady(60, 1900, 2000));
    assertTrue(isReady(62, 1950, 3000));
    assertFalse(isReady(64, 1950, 4000));
    assertTrue(isReady(66, 5000, 5000));
  }

  @Test
  void aLeaderThatDoesNotAnswerChangesNothing() {
    ClusterDescription own = server(1, replica(1, Role.FOLLOWER, 2, 100));
    assertEquals(
        "has not caught up in group 1: its leader does not answer",
        evaluate(0, own, List.of()).notReadyReason());
    assertTrue(isReady(1, 100, 100));
    assertNull(evaluate(60 * SECOND, own, List.of()).notReadyReason());
  }

  @Test
  void aLearnerCountsOnlyUntilTheNodeWasReady() {
    GroupStatus learner = replica(1, Role.LEARNER, 2, 0);
    assertFalse(obstacle(0, learner, 100) == null);
    assertTrue(isReady(1, 100, 100));
    for (int seconds = 10; seconds < 50; seconds += 10) {
      assertNull(obstacle(seconds, learner, 900));
    }
  }

  @Test
  void aFullNodeMustCatchUpOnceAndThenStaysReady() {
    ClusterDescription own = server(1, "full (direct)", replica(1, Role.FOLLOWER, 2, 100));
    List<ClusterDescription> ahead = List.of(server(2, replica(1, Role.LEADER, 2, 900)));
    assertEquals(
        "has not caught up in group 1: it has applied 100 of 900 entries",
        evaluate(0, own, ahead).notReadyReason());
    own = server(1, "full (direct)", replica(1, Role.FOLLOWER, 2, 900));
    for (int seconds = 0; seconds < 50; seconds += 10) {
      ahead = List.of(server(2, replica(1, Role.LEADER, 2, 900 + seconds)));
      assertNull(evaluate(seconds * SECOND, own, ahead).notReadyReason());
    }
  }

  @Test
  void aGroupWithoutALeaderCountsOnlyIfOthersHaveOne() {
    GroupStatus lost = replica(2, Role.PRE_CANDIDATE, 0, 7);
    ClusterDescription own = server(1, replica(1, Role.FOLLOWER, 2, 9), lost);
    GroupStatus first = replica(1, Role.LEADER, 2, 9);
    assertEquals(new Verdict(null, List.of(2L)), evaluate(0, own, List.of(server(2, first, lost))));
    assertEquals(
        "knows no leader of group 2, though it has one",
        evaluate(0, own, List.of(server(2, first, replica(2, Role.LEADER, 2, 7))))
            .notReadyReason());
  }

  @Test
  void aQuorumKeyspaceNeedsItsCopiesAndEnoughServers() {
    for (boolean isSloppy : List.of(false, true)) {
      List<List<Integer>> copies = List.of(List.of(1, 2, 3));
      Keyspace carts =
          Keyspace.unplaced(1, new KeyspaceSettings("carts", 3, 2, 2, isSloppy, 1000))
              .placed(copies, copies);
      assertTrue(ReadinessCheck.missingQuorum(hearing(carts), carts).isPresent());
      assertTrue(ReadinessCheck.missingQuorum(hearing(carts, 2), carts).isEmpty());
      assertEquals(isSloppy, ReadinessCheck.missingQuorum(hearing(carts, 4), carts).isEmpty());
      assertEquals(
          "has not loaded its copies of the keyspace carts",
          ReadinessCheck.unloadedCopies(hearing(carts)).orElseThrow());
    }
  }

  private static NodeKeyspaces hearing(Keyspace keyspace, Integer... servers) {
    var clocks = List.of(servers).stream().map(id -> new KeyspaceReport.Clock(id, 0)).toList();
    return new NodeKeyspaces(
        1,
        List.of(keyspace),
        new KeyspaceReport(0, 0, List.of(), KeyspaceReport.Counts.NONE, clocks));
  }

  @Test
  void aNodeThatIsSecondsBehindUnderLoadDoesNotBecomeReady() {
    assertFalse(isReady(0, 0, 500_000));
    assertFalse(isReady(2, 500_000, 865_357));
    assertTrue(isReady(4, 1_190_000, 1_200_000));
  }

  @Test
  void rareProbesNoticeALagAtOnce() {
    assertTrue(isReady(0, 100, 100));
    assertTrue(isReady(30, 2_900_000, 3_000_000), "one second of writes");
    assertFalse(isReady(60, 4_000_000, 6_000_000), "twenty seconds of writes");
  }

  private GroupReadiness.Verdict evaluate(
      long nowNanos, ClusterDescription own, List<ClusterDescription> others) {
    return readiness.evaluate(nowNanos, own, GroupReadiness.leaders(others));
  }
}
