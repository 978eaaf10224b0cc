package io.apexkv.sim.feature.membership;

import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.swim.Gossip;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.List;

/**
 * After healing, gossip is right within a bound. These are two checks:
 *
 * <ul>
 *   <li>{@code false-death}: nobody accuses a server that runs, or takes it for dead. Within n
 *       rounds each node has pinged it, and has got its refutation.
 *   <li>{@code death-seen}: each node takes a silent server for dead. Within n more rounds it has
 *       probed that server itself. Then the longest suspicion passes, and at most two rounds.
 * </ul>
 *
 * The run calls it when the map has settled. Its last fault is a server that stands still for good,
 * so that every seed has a death to see.
 */
final class RightOpinions {

  private static final String FALSE_DEATH = "false-death";
  private static final String DEATH_SEEN = "death-seen";

  private final World world;
  private final GossipTiming timing;
  private final RunContext scene;

  RightOpinions(RunContext scene) {
    this.scene = scene;
    this.world = scene.world();
    this.timing = world.plan().cluster().timing().gossip();
  }

  /** Lets the world run until both checks hold, then silences a server, and does so again. */
  void judge() {
    if (!timing.isOn()
        || world.exempts(
            Exemption.UNHEALED_GOSSIP, world.plan().core() != world.plan().cluster().everyNode())) {
      return; // there is no gossip, or the network never heals
    }
    await();
    List<ServerRow> servers = world.newestMap().servers();
    world.operator().pause(servers.get(Math.floorMod(world.plan().seed(), servers.size())).id());
    await();
  }

  private void await() {
    long roundNanos = Gossip.MAX_SLOWDOWN * timing.intervalNanos();
    await(FALSE_DEATH, world.size() * roundNanos);
    await(DEATH_SEEN, (2L * world.size() + 2) * roundNanos + timing.maxSuspicionNanos());
  }

  private void await(String check, long nanos) {
    if (scene.isOn(check)) {
      long mostNanos = nanos + nanos / 8; // clocks drift, and timers are late
      scene.await(mostNanos, timing.intervalNanos(), () -> objection(check));
    }
  }

  private @Nullable Violation objection(String check) {
    for (ServerRow node : world.newestMap().servers()) {
      Subject subject = running(node.id());
      if (subject == null) {
        continue;
      }
      List<Opinion> opinions = subject.opinions();
      if (opinions.size() != subject.map().servers().size()) {
        return new Violation(
            check, "node " + node.id() + " has no opinion of some servers: " + opinions);
      }
      for (Opinion opinion : opinions) {
        boolean runs = running(opinion.server()) != null;
        if (check.equals(FALSE_DEATH) ? runs && isDoubted(opinion) : !runs && !isDead(opinion)) {
          String truth = "server " + opinion.server() + (runs ? " runs" : " is silent");
          return new Violation(check, truth + ", but node " + node.id() + " has " + opinion);
        }
      }
    }
    return null;
  }

  private static boolean isDoubted(Opinion opinion) {
    return opinion.state() != Opinion.State.ALIVE || !opinion.accusers().isEmpty();
  }

  private static boolean isDead(Opinion opinion) {
    return opinion.state() == Opinion.State.DEAD;
  }

  private @Nullable Subject running(int id) {
    SimNode node = world.node(id);
    return node.bootId() == 0 ? null : node.subject();
  }
}
