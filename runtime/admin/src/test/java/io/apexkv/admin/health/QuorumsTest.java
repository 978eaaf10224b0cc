package io.apexkv.admin.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.server.node.ExampleDescriptions;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Five servers, of which only some vote in the one group. */
class QuorumsTest {
  private static final Quorums OF_THREE =
      quorums(Row.voter(1, 1), Row.voter(2, 2), Row.voter(3, 3), Row.learner(4, 4));

  @Test
  void twoVotersOfThreeAreEnoughThoughMostServersAreDown() {
    Health health = Health.of(OF_THREE, List.of(told(1, Role.LEADER), told(2, Role.FOLLOWER)));
    assertEquals(Health.Level.DEGRADED, health.level());
  }

  @Test
  void learnersAndServersWithoutAReplicaMakeNoMajority() {
    List<ClusterDescription> serving =
        List.of(told(1, Role.LEADER), told(4, Role.LEARNER), told(5, Role.NO_REPLICA));
    assertEquals(Health.Level.UNAVAILABLE, Health.of(OF_THREE, serving).level());
  }

  @Test
  void aJointConfigurationNeedsBothMajorities() {
    Quorums joint =
        quorums(
            new Row(1, 1, false, true),
            new Row(2, 2, true, true),
            new Row(3, 3, true, true),
            new Row(4, 4, true, false));
    assertTrue(joint.isMajorityOfAll(List.of(2, 3)));
    assertFalse(joint.isMajorityOfAll(List.of(1, 2)));
    assertFalse(joint.isMajorityOfAll(List.of(3, 4, 5)));
  }

  private static Quorums quorums(Row... rows) {
    List<Member> servers =
        IntStream.rangeClosed(1, 5).mapToObj(id -> new Member(id, "h:" + id)).toList();
    ClusterMap map = ClusterMap.ofFounders(servers, 1);
    return new Quorums(
        5, map.with(map.assignment(1).withReported(new Configuration(9, List.of(rows)))));
  }

  private static ClusterDescription told(int node, Role role) {
    return ExampleDescriptions.of(node, List.of(ExampleDescriptions.group(1, role, 1, 4)));
  }
}
