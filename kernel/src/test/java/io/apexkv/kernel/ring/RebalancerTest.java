package io.apexkv.kernel.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.Assignment.Reason;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Stories of a cluster, with what the rebalancer does in each. */
class RebalancerTest {

  private final MapModel model = new MapModel(3, 16);

  private static MapModel grownTo(int servers, int partitions) {
    MapModel grown = new MapModel(3, partitions);
    IntStream.range(3, servers).forEach(ignored -> grown.join());
    grown.rest();
    return grown;
  }

  private List<Integer> replicas() {
    return model.map.servers().stream().map(server -> model.replicas(server.id())).toList();
  }

  /** Runs until the first move is planned, and returns its partition. */
  private Assignment firstMove() {
    while (model.moves == 0) {
      assertTrue(model.plan());
    }
    return model.map.partitions().stream().filter(one -> !one.isSettled()).findFirst().get();
  }

  @Test
  void aClusterThatWasNeverChangedIsAtRest() {
    for (int founders : new int[] {1, 3, 5}) {
      MapModel founded = new MapModel(founders, 16);
      assertSame(founded.map, Rebalancer.next(founded.map, founded));
    }
    assertSame(ClusterMap.UNKNOWN, Rebalancer.next(ClusterMap.UNKNOWN, model));
  }

  @Test
  void aFourthServerGetsAQuarterOfTheReplicasAndOfTheLeaderships() {
    model.join();
    assertEquals(12, model.rest());
    assertEquals(List.of(12, 12, 12, 12), replicas());
    IntStream.rangeClosed(1, 4).forEach(server -> assertEquals(4, model.leads(server)));
    assertEquals(12, model.count(partition -> partition.reason() == Reason.SHARE));
    assertEquals(List.of(1, 2, 3), model.voters(0));
  }

  @Test
  void oneServerMoreMovesItsShareAndNothingElse() {
    int[][] partitionsServersMoves = {{16, 5, 8}, {64, 8, 21}, {64, 12, 14}};
    for (int[] row : partitionsServersMoves) {
      MapModel grown = grownTo(row[1], row[0]);
      int server = grown.join();
      assertEquals(row[2], grown.rest());
      assertEquals(row[2], grown.replicas(server));
    }
  }

  @Test
  void oneServerGrowsToThreeCopiesAndTheSecondOneLearnsUntilTheThirdComes() {
    MapModel single = new MapModel(1, 4);
    single.join();
    assertEquals(4, single.rest());
    assertEquals(List.of(1), single.voters(1));
    single.join();
    assertEquals(4, single.rest());
    assertEquals(List.of(1, 2, 3), single.voters(1));
    assertEquals(List.of(1, 2, 3), single.voters(0));
  }

  @Test
  void aMinimumOfVotersPromotesTheSecondServerOnceItIsReady() {
    MapModel single = new MapModel(1, 1);
    single.join();
    single.rest();
    MapChange twoVoters = new MapChange.SetPolicy(new ClusterMap.Policy(3, 1000, 2));
    assertTrue(single.ask(twoVoters));
    single.seems(2, Liveness.FULL);
    single.rest();
    assertEquals(List.of(1), single.voters(1));
    single.seems(2, Liveness.READY);
    single.rest();
    assertEquals(List.of(1, 2), single.voters(0));
    assertEquals(List.of(1, 2), single.voters(1));
  }

  @Test
  void theFlagOfOldPlacementIsDroppedSoThatBothVersionsPlaceAlike() {
    MapModel model = new MapModel(3, 1);
    ClusterMap stored = model.map.with(model.map.policy().withFlags(3));
    assertEquals(1, Rebalancer.next(stored, model).policy().flags());
  }

  private static MapChange fiveCopiesWithVoters(Integer... voters) {
    return new MapChange.SetPolicy(new ClusterMap.Policy(5, 1000, 0, 0, List.of(voters)));
  }

  @Test
  void onlyListedServersVote() {
    MapModel three = new MapModel(3, 1);
    assertTrue(three.ask(fiveCopiesWithVoters(1, 2, 3)));
    three.join();
    three.join();
    three.rest();
    assertEquals(5, three.map.assignment(1).target().size());
    assertEquals(List.of(1, 2, 3), three.voters(0));
    assertEquals(List.of(1, 2, 3), three.voters(1));

    assertTrue(three.ask(fiveCopiesWithVoters(1, 2, 3, 5)));
    three.rest();
    assertEquals(List.of(1, 2, 3, 5), three.voters(0));
    assertEquals(List.of(1, 2, 3, 5), three.voters(1));

    assertTrue(three.ask(fiveCopiesWithVoters(1, 2, 3, 4, 5)));
    three.rest();
    assertTrue(three.ask(fiveCopiesWithVoters(2, 4)));
    three.rest();
    assertEquals(List.of(2, 4), three.voters(0));
    assertEquals(List.of(2, 4), three.voters(1));
  }

  @Test
  void aLearnerGetsNoVoteWhileAListedServerStartsOrAVoterLeaves() {
    MapModel three = new MapModel(3, 1);
    assertTrue(three.ask(fiveCopiesWithVoters(1, 2, 3, 5)));
    three.join();
    three.seems(three.join(), Liveness.SILENT);
    three.rest();
    assertEquals(List.of(1, 2, 3), three.voters(0));
    assertEquals(List.of(1, 2, 3), three.voters(1));

    three.seems(5, Liveness.READY);
    assertFalse(three.ask(new MapChange.Leave(3)), "a voter needs a successor");
    assertTrue(three.ask(fiveCopiesWithVoters(1, 2, 5)));
    assertTrue(three.ask(new MapChange.Leave(3)));
    three.rest();
    assertTrue(
        three.ask(new MapChange.SetPolicy(new ClusterMap.Policy(4, 1000, 0, 0, List.of(1, 2, 5)))));
    three.rest();
    assertTrue(three.map.isGone(3));
    assertEquals(List.of(1, 2, 5), three.voters(0));
    assertEquals(List.of(1, 2, 5), three.voters(1));
  }

  @Test
  void aSilentLearnerDoesNotDelayAPromotion() {
    MapModel one = new MapModel(1, 1);
    assertTrue(one.ask(fiveCopiesWithVoters(1)));
    one.join();
    one.join();
    one.rest();
    one.seems(3, Liveness.SILENT);
    assertTrue(one.ask(fiveCopiesWithVoters(2)));
    one.rest();
    assertEquals(List.of(2), one.voters(0));
    assertEquals(List.of(2), one.voters(1));
  }

  @Test
  void aRemovedServerLosesItsReplicaBeforeADeadLearner() {
    MapModel three = new MapModel(3, 1);
    assertTrue(three.ask(fiveCopiesWithVoters(1, 2, 3)));
    three.join();
    three.rest();
    three.seems(4, Liveness.DEAD);
    assertTrue(three.ask(fiveCopiesWithVoters(1, 2)));
    assertTrue(three.ask(new MapChange.Leave(3)));
    assertTrue(
        three.ask(new MapChange.SetPolicy(new ClusterMap.Policy(3, 1000, 0, 0, List.of(1, 2)))));
    three.rest();
    assertTrue(three.map.isGone(3));
    assertEquals(1, three.replicas(4));
  }

  @Test
  void aListWithTooFewOfAGroupsServersIsIgnored() {
    MapModel three = new MapModel(3, 1);
    assertTrue(
        three.ask(new MapChange.SetPolicy(new ClusterMap.Policy(5, 1000, 3, 0, List.of(1, 8, 9)))));
    three.join();
    three.join();
    three.rest();
    assertEquals(List.of(1, 2, 3, 4, 5), three.voters(1));
  }

  @Test
  void aServerThatWasNeverStartedGetsNothingAndCanLeave() {
    model.seems(model.join(), Liveness.SILENT);
    assertEquals(0, model.rest());
    assertTrue(model.ask(new MapChange.Leave(4)));
    model.rest();
    assertTrue(model.map.isGone(4));
  }

  @Test
  void aFullServerGetsNothing() {
    model.seems(model.join(), Liveness.FULL);
    assertEquals(0, model.rest());
  }

  @Test
  void aLostServerOfThreeKeepsItsPlacesUntilAFourthHasJoined() {
    model.seems(2, Liveness.SILENT);
    assertTrue(model.ask(new MapChange.Replace(2)));
    assertEquals(0, model.rest());
    assertEquals(List.of(16, 16, 16), replicas());
    assertEquals(List.of(1, 2, 3), model.voters(0));
    model.join();
    assertEquals(16, model.rest());
    assertTrue(model.map.isGone(2));
    assertEquals(List.of(1, 3, 4), model.voters(0));
    assertEquals(16, model.count(partition -> partition.reason() == Reason.LOST));
  }

  @Test
  void aDeadServerIsRebuiltElsewhereAndGetsItsShareAgainWhenItReturns() {
    model.seems(1, Liveness.DEAD);
    model.join();
    model.rest();
    assertEquals(List.of(0, 16, 16, 16), replicas());
    assertEquals(List.of(2, 3, 4), model.voters(0));
    model.seems(1, Liveness.SILENT); // to a new leader of group 0
    assertFalse(model.plan());
    model.seems(1, Liveness.READY);
    assertEquals(12, model.rest());
  }

  @Test
  void aServerThatDiesWhileItLeavesIsRemovedAllTheSame() {
    MapModel four = grownTo(4, 16);
    assertTrue(four.ask(new MapChange.Leave(1)));
    four.plan();
    four.seems(1, Liveness.SILENT);
    four.rest();
    assertTrue(four.map.isGone(1));
  }

  @Test
  void nothingMovesWhileAThirdOfTheMembersAreDeadUntilSomebodyDeclaresOneLost() {
    MapModel six = grownTo(6, 16);
    six.seems(1, Liveness.DEAD);
    six.seems(2, Liveness.DEAD);
    assertTrue(Rebalancer.isPaused(six.map, six));
    assertEquals(0, six.rest());
    assertTrue(six.ask(new MapChange.Replace(1)));
    assertTrue(six.rest() > 0);
  }

  @Test
  void aNewcomerThatDiesIsTakenOutAndTheReplicaThatItWasToReplaceStays() {
    model.join();
    int group = (int) firstMove().group();
    model.seems(4, Liveness.SILENT);
    model.rest();
    assertFalse(model.map.assignment(group).isSettled());
    model.seems(4, Liveness.DEAD);
    while (model.voters(group).contains(4)) {
      assertTrue(model.plan());
    }
    assertEquals(List.of(1, 2, 3), model.voters(group));
    model.rest();
    assertTrue(model.map.isSettled());
    assertEquals(List.of(16, 16, 16, 0), replicas());
  }

  @Test
  void aLearnerThatIsReportedOnAServerThatIsGoneDoesNoHarm() {
    model.join();
    Assignment move = firstMove();
    model.follow((int) move.group()); // it appends the learner, and has not reported yet
    model.seems(4, Liveness.SILENT);
    assertTrue(model.ask(new MapChange.Replace(4)));
    while (!model.map.isGone(4)) {
      assertTrue(model.plan() || model.follow(0));
    }
    model.rest();
    assertEquals(List.of(16, 16, 16), replicas());
  }

  @Test
  void whenCopiesShrinkDeadOnesGoFirstAndSilentOnesAreWaitedFor() {
    MapModel five = new MapModel(5, 4);
    five.seems(5, Liveness.SILENT);
    five.copies(3);
    five.rest();
    assertEquals(4, five.count(partition -> partition.target().size() == 5));
    five.seems(5, Liveness.DEAD);
    assertEquals(0, five.rest());
    assertEquals(0, five.replicas(5));
    assertEquals(4, five.count(partition -> partition.target().size() == 3));
  }

  @Test
  void theLearnerOfFourCopiesTakesTheVoteOfADeadReplica() {
    model.join();
    model.copies(4);
    model.rest();
    assertEquals(List.of(1, 2, 3), model.voters(1));
    model.seems(2, Liveness.DEAD);
    model.rest();
    assertEquals(List.of(1, 3, 4), model.voters(1));
    assertEquals(Row.learner(2, 2), model.map.assignment(1).target().getLast());
  }

  @Test
  void aSecondServerInAZoneSharesWithTheFirstOnly() {
    for (int server = 1; server <= 3; server++) {
      model.ask(new MapChange.Relabel(server, "z" + server, 150));
    }
    model.join("z1", 450);
    assertEquals(12, model.rest());
    assertEquals(List.of(4, 16, 16, 12), replicas());
  }

  @Test
  void theVotersOfTheMapAreSpreadOverTheZones() {
    for (int server = 1; server <= 3; server++) {
      model.ask(new MapChange.Relabel(server, server == 3 ? "b" : "a", 150));
    }
    model.join("c", 150);
    model.rest();
    assertEquals(List.of(1, 3, 4), model.voters(0));
  }
}
