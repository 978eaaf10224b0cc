package io.apexkv.sim.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.sim.world.Violation;
import java.util.List;
import org.junit.jupiter.api.Test;

class MapOraclesTest {
  private static final ClusterMap THREE =
      ClusterMap.ofFounders(
          List.of(new Member(1, "a:1"), new Member(2, "b:1"), new Member(3, "c:1")), 8);

  private final ReplicaLives lives = new ReplicaLives(4, 1);

  private static void says(String saying, ClusterMap map) {
    String objection = SettledPlacement.objection(map);
    assertTrue(objection.contains(saying), objection);
  }

  @Test
  void aVoterMayNotBeDropped() {
    assertThrows(
        Violation.class, () -> lives.ends(3, 1, 3, ConfigurationChainTest.of(2, "124", "123")));
  }

  @Test
  void aDroppedReplicaMayNotGetAVote() {
    lives.ends(4, 1, 4, ConfigurationChainTest.of(0, "123", ""));
    assertThrows(
        Violation.class, () -> lives.commits(1, ConfigurationChainTest.of(2, "124", "123")));
  }

  @Test
  void aDroppedReplicaComesBackOnlyIfACrashTookBackTheDrop() {
    lives.ends(3, 1, 3, ConfigurationChainTest.of(3, "124", ""));
    assertThrows(Violation.class, () -> lives.begins(3, 1, 3, 0));
    lives.restarts(3, 1);
    lives.begins(3, 1, 3, 0);
    assertThrows(Violation.class, () -> lives.begins(3, 1, 3, 3));
    lives.begins(3, 1, Configuration.FIRST_GIVEN_ID, 3);
  }

  @Test
  void oneVersionIsOneMap() {
    EqualMaps maps = new EqualMaps();
    maps.shows(1, 5, THREE);
    maps.shows(2, 5, THREE);
    assertThrows(Violation.class, () -> maps.shows(3, 5, THREE.without(3)));
  }

  @Test
  void aMapThatMissesAGoalIsNotSettled() {
    ServerRow fourth = new ServerRow(4, "d:1", "", 150, ServerRow.State.MEMBER, 4);
    Assignment first = THREE.assignment(1);
    assertEquals("", SettledPlacement.objection(THREE));
    says(
        "has not reached its target",
        THREE.with(first.withTarget(first.target().subList(0, 1), Assignment.Reason.COPIES)));
    says("must have 1 copies", THREE.with(new ClusterMap.Policy(1, 1000)));
    says("not within one of its share", THREE.with(fourth));
    says("are gone", THREE.with(fourth.with(ServerRow.State.LEAVING)));
  }
}
