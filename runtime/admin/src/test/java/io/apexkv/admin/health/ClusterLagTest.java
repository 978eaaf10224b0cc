package io.apexkv.admin.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeProbe;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.server.node.ExampleDescriptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node 1 leads, node 2 is level with it, and node 3 is judged. */
class ClusterLagTest {

  private static final List<Integer> THIRD = List.of(3);

  private long nowMillis;
  private final ClusterLag lag = new ClusterLag(() -> nowMillis * 1_000_000);

  private static GroupStatus replica(Role role, int leader, long index, boolean inDoubt) {
    return new GroupStatus(1, role, leader, 4, index, index, index, false, false, inDoubt);
  }

  private static ClusterDescription server(int node, GroupStatus replica) {
    return ExampleDescriptions.of(node, List.of(replica));
  }

  private static ClusterDescription follower(int node, long applied) {
    return server(node, replica(Role.FOLLOWER, 1, applied, false));
  }

  private static ClusterView view(ClusterDescription... answering) {
    List<NodeView> nodes = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      nodes.add(new NodeView(node, "n:" + node, null, new NodeProbe.Answer.Refused()));
    }
    for (ClusterDescription told : answering) {
      int node = told.node();
      nodes.set(
          node - 1, new NodeView(node, "n:" + node, null, new NodeProbe.Answer.Described(told)));
    }
    return new ClusterView(nodes, null, List.of(), 4, List.of());
  }

  static ClusterView cluster(long commit, ClusterDescription third) {
    return view(server(1, replica(Role.LEADER, 1, commit, false)), follower(2, commit), third);
  }

  private boolean hasCaughtUp(long millis, long commit, long applied) {
    nowMillis = millis;
    return lag.haveCaughtUp(cluster(commit, follower(3, applied)), THIRD);
  }

  @Test
  void aReplicaMustReachWhatWasCommittedAtAnEarlierSample() {
    assertFalse(hasCaughtUp(0, 100, 0));
    assertFalse(hasCaughtUp(100, 200, 99));
    assertTrue(hasCaughtUp(200, 300, 200));
  }

  @Test
  void aFollowerThatTrailsByThreeSamplesUnderLoadCatchesUpAndDoesNotFlap() {
    for (long sample = 0; sample < 100; sample++) {
      long commit = 100_000 + 10_000 * sample;
      assertEquals(sample >= 3, hasCaughtUp(100 * sample, commit, commit - 30_000), "at " + sample);
    }
  }

  @Test
  void slowSamplesDoNotHideSecondsOfLag() {
    assertFalse(hasCaughtUp(0, 500_000, 0));
    assertFalse(hasCaughtUp(5_000, 1_000_000, 500_000));
  }

  @Test
  void aReplicaThatStallsFallsBehindAgain() {
    assertTrue(hasCaughtUp(0, 100, 100));
    assertTrue(hasCaughtUp(100, 200, 100));
    assertFalse(hasCaughtUp(4_000, 300, 100));
  }

  @Test
  void doubtOrALostLeaderRevokesTheProof() {
    for (GroupStatus bad :
        List.of(replica(Role.FOLLOWER, 1, 9, true), replica(Role.FOLLOWER, 0, 9, false))) {
      assertTrue(hasCaughtUp(0, 9, 9));
      assertFalse(lag.haveCaughtUp(cluster(9, server(3, bad)), THIRD));
      assertEquals(THIRD, lag.sample(cluster(9, server(3, bad))));
    }
  }

  @Test
  void aDeposedLeaderProvesNothing() {
    ClusterView alone = view(server(3, replica(Role.LEADER, 3, 7, false)));
    assertFalse(lag.haveCaughtUp(alone, THIRD));
    assertEquals(List.of(), lag.sample(alone), "its group has no leader to be behind");
  }

  @Test
  void aNodeThatDoesNotAnswerHasNotCaughtUp() {
    assertTrue(hasCaughtUp(0, 9, 9));
    ClusterView others = view(server(1, replica(Role.LEADER, 1, 9, false)), follower(2, 9));
    assertFalse(lag.haveCaughtUp(others, THIRD));
  }

  @Test
  void aLearnerLagsButIsNotAwaited() {
    ClusterView view = cluster(900, server(3, replica(Role.LEARNER, 1, 0, false)));
    assertTrue(lag.haveCaughtUp(view, THIRD));
    assertEquals(THIRD, lag.sample(view));
  }

  @Test
  void aFullDiskIsNoExcuseUnlessTheCallerLeavesItsNodeOut() {
    var full = ExampleDescriptions.of(3, follower(3, 0).groups(), "full (O_DIRECT)", 0);
    ClusterView view = cluster(100, full);
    assertFalse(lag.haveCaughtUp(view, THIRD));
    assertEquals(List.of(2), view.withoutFullDisks(List.of(2, 3)));
  }

  @Test
  void watchingEndsOnceNoNodeLags() {
    ClusterView next = cluster(60_000, follower(3, 40_000));
    assertEquals(
        new ClusterLag.Watched(next, List.of()),
        lag.watch(cluster(40_000, follower(3, 20_000)), _ -> next, Duration.ofMinutes(1)));
    assertEquals(20_000, next.behind(follower(3, 40_000)));
  }
}
