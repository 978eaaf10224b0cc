package io.apexkv.kernel.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Servers without zones, on the hosts a, b and c. */
class HostPlacementTest {

  private final MapModel model = new MapModel(3, 12);

  @BeforeEach
  void foundOnThreeHosts() {
    model.map =
        ClusterMap.ofFounders(
            List.of(new Member(1, "a:1"), new Member(2, "b:1"), new Member(3, "c:1")), 12);
  }

  @Test
  void noGroupHasTwoVotersOnTheLargestHost() {
    join("a:2", "a:3");
    for (int group = 0; group <= 12; group++) {
      assertEquals(3, model.voters(group).size());
      assertTrue(model.voters(group).containsAll(List.of(2, 3)));
    }
    join("b:2");
    assertEquals(5, model.voters(0).size());
  }

  @Test
  void quorumKeyspacesHaveACopyOnEachHost() {
    join("a:2");
    Keyspace unplaced = Keyspace.unplaced(1, new KeyspaceSettings("k", 3, 2, 2, false, 1000));
    Keyspace placed = new CopyMoves().next(model.map, unplaced, model, _ -> null);
    assertEquals(
        Keyspace.PARTITIONS,
        placed.copies().stream().filter(copies -> copies.containsAll(List.of(2, 3))).count());
  }

  @Test
  void namedZonesCountInsteadOfHosts() {
    join("d:1");
    assertTrue(model.replicas(1) + model.replicas(4) > 12);
    setZone(1, 4);
    assertEquals(12, model.replicas(1) + model.replicas(4));
  }

  private void join(String... addresses) {
    for (String address : addresses) {
      assertTrue(model.ask(new MapChange.Join(address, "", 150, model.map.highestServer())));
    }
    model.rest();
  }

  private void setZone(int... servers) {
    for (int server : servers) {
      assertTrue(model.ask(new MapChange.Relabel(server, "z", 150)));
    }
    model.rest();
  }
}
