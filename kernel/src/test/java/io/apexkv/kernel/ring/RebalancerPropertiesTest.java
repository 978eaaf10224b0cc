package io.apexkv.kernel.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.Configuration;
import java.util.List;
import java.util.Objects;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Random lives of a cluster. {@link MapModel} checks each step, and these check the end. */
@Tag("full")
class RebalancerPropertiesTest {

  private static final List<Integer> WEIGHTS = List.of(150, 150, 150, 150, 1, 75, 300, 1500);

  @Property(tries = 150, shrinking = ShrinkingMode.OFF)
  void whateverHappensTheMapComesToRestAndThenTheGoalsHold(@ForAll long seed) {
    Prng random = new Prng(seed);
    MapModel model = new MapModel(1 + below(random, 5), 1 + below(random, 16));
    int zones = below(random, 5);
    for (int event = below(random, 30); event >= 0; event--) {
      happen(model, random, zones);
      for (int step = below(random, 60); step > 0; step--) {
        if (random.chance(1, 4)) {
          model.plan();
        } else {
          model.follow(below(random, model.map.assignments().size()));
        }
      }
      if (random.chance(1, 10)) {
        model.rest(); // also while servers are dead or full
      }
    }
    for (int server = 1; server <= model.map.highestServer(); server++) {
      model.seems(server, Liveness.READY);
    }
    while (members(model).size() < model.map.policy().copies()) {
      model.join(zone(random, zones), 150);
    }
    model.rest();
    checkGoals(model);
  }

  @Property(tries = 30, seed = "15", shrinking = ShrinkingMode.OFF)
  void oneChangeMovesHardlyMoreReplicasThanItMust(@ForAll long seed) {
    Prng random = new Prng(seed);
    MapModel model = new MapModel(3, 8 + below(random, 25));
    int zones = below(random, 2) * (2 + below(random, 3));
    for (int more = 1 + below(random, 5); more > 0; more--) {
      model.join(zone(random, zones), 150);
    }
    model.rest();
    int server = 1 + below(random, model.map.highestServer());
    int[] before = replicas(model);
    boolean joins = random.chance(1, 2);
    if (joins) {
      model.join("", 150);
    } else if (random.chance(1, 2)) {
      assertTrue(model.ask(new MapChange.Leave(server)));
    } else {
      model.seems(server, Liveness.DEAD);
    }
    int moves = model.rest();
    int[] after = replicas(model);
    int least = 0;
    for (int id = 1; id < after.length; id++) {
      least += Math.max(0, after[id] - before[id]);
    }
    // The others may have all the partitions that a server gives up. Then a third passes one on.
    assertTrue(moves <= least + (joins ? 0 : 4), moves + " moves, " + least + " needed");
  }

  private static void happen(MapModel model, Prng random, int zones) {
    List<ServerRow> servers = model.map.servers();
    int server = servers.get(below(random, servers.size())).id();
    int weight = WEIGHTS.get(below(random, WEIGHTS.size()));
    switch (below(random, 12)) {
      case 0, 1, 2 -> model.join(zone(random, zones), weight);
      case 3 -> model.ask(new MapChange.Leave(server));
      case 4 -> model.ask(new MapChange.Stay(server));
      case 5 -> model.ask(new MapChange.Replace(server));
      case 6 -> model.ask(new MapChange.Relabel(server, zone(random, zones), weight));
      case 7 -> model.copies(1 + below(random, 6));
      case 8, 9 -> model.seems(server, List.of(Liveness.values()).get(below(random, 4)));
      case 10 -> model.seems(server, Liveness.DEAD);
      default -> model.seems(server, Liveness.READY);
    }
  }

  private static void checkGoals(MapModel model) {
    assertTrue(model.map.isSettled());
    assertEquals(members(model), model.map.servers(), "all others are gone");
    int count = model.map.servers().size();
    assertEquals(count, model.map.assignment(0).target().size());
    int maxVoters = isSaferWithThree(model.map.servers()) ? 3 : 5;
    assertEquals(Math.min(maxVoters, count - (count + 1) % 2), model.voters(0).size());
    for (Assignment partition : model.map.partitions()) {
      int copies = model.map.policy().copies();
      assertEquals(copies, partition.target().size());
      assertTrue(model.voters((int) partition.group()).size() >= copies - (copies + 1) % 2);
      checkZones(model, partition);
    }
    Shares shares = Shares.of(model.map, model);
    for (ServerRow server : model.map.servers()) {
      int id = server.id();
      assertTrue(Math.abs(model.replicas(id) * Shares.ONE - shares.ofServer(id)) < Shares.ONE);
      double leads = 0;
      for (Assignment partition : model.map.partitions()) {
        List<Integer> voters = model.voters((int) partition.group());
        leads += voters.contains(id) ? 1.0 / voters.size() : 0;
      }
      assertTrue(Math.abs(model.leads(id) - leads) < 0.9999, "leaderships are balanced");
    }
    for (ServerRow server : model.map.servers()) {
      model.seems(server.id(), Liveness.SILENT);
      assertFalse(model.plan(), "a restart changes nothing");
      model.seems(server.id(), Liveness.READY);
    }
  }

  /** Whether all servers but two share a zone, which would then have three of five voters. */
  private static boolean isSaferWithThree(List<ServerRow> servers) {
    for (ServerRow server : servers) {
      List<ServerRow> others = servers.stream().filter(each -> !each.isInZoneOf(server)).toList();
      if (others.size() == 2 && !others.getFirst().isInZoneOf(others.getLast())) {
        return true;
      }
    }
    return false;
  }

  private static void checkZones(MapModel model, Assignment partition) {
    for (ServerRow free : model.map.servers()) {
      for (ServerRow holder : model.map.servers()) {
        if (!partition.hasServer(free.id()) && partition.hasServer(holder.id())) {
          assertTrue(inZone(model, partition, holder) <= inZone(model, partition, free) + 1);
        }
      }
    }
  }

  private static long inZone(MapModel model, Assignment partition, ServerRow server) {
    return partition.target().stream()
        .map(Configuration.Row::server)
        .filter(id -> Objects.requireNonNull(model.map.server(id)).isInZoneOf(server))
        .count();
  }

  private static int[] replicas(MapModel model) {
    int[] replicas = new int[16];
    for (int id = 1; id < replicas.length; id++) {
      replicas[id] = model.replicas(id);
    }
    return replicas;
  }

  private static List<ServerRow> members(MapModel model) {
    return model.map.servers().stream().filter(ServerRow::isMember).toList();
  }

  private static String zone(Prng random, int zones) {
    return zones == 0 ? "" : "z" + below(random, zones);
  }

  private static int below(Prng random, int bound) {
    return (int) random.below(bound);
  }
}
