package io.apexkv.sim.feature.crosspartition;

import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.network.Reach;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import java.util.Comparator;
import java.util.List;

/** Breaks a link that two-phase commit needs. Neither host notices. */
final class LeaderLink {

  private LeaderLink() {}

  /** Cuts one or both directions until the operator heals them; false if no server could relay. */
  static boolean cut(RunContext context) {
    World world = context.world();
    List<SimNode> nodes =
        context.coreNodes().stream()
            .filter(node -> node.subject() != null && world.newestMap().server(node.id()) != null)
            .sorted(Comparator.comparing(node -> !leads(node, 1)))
            .toList();
    if (nodes.size() < 3) {
      return false;
    }
    // Hot keys are in groups 1 and 2. The transfer may fail, as with a full disk.
    SimNode second = nodes.get(leads(nodes.get(2), 2) ? 2 : 1);
    if (!leads(second, 2)) {
      world.faults().transfer(2, second.id());
      world.runUntil(world.nowNanos() + world.plan().cluster().timing().electionTimeoutNanos());
    }
    int[] ends = {Reach.node(nodes.getFirst().id()), Reach.node(second.id())};
    for (int side = 0; side < 2; side++) {
      if (world.plan().seed() % 3 != side) {
        world.operator().cut(ends[side], ends[1 - side]);
      }
    }
    return true;
  }

  private static boolean leads(SimNode node, int group) {
    Subject subject = node.subject();
    return subject != null && subject.replica(group).leads();
  }
}
