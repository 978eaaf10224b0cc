package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.Luck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Makes the plan of a seed for a guest: a state machine that is not ApexKV's kernel. */
public final class GuestPlanner {

  /** The kinds of faults that need nothing of ApexKV. */
  public static final List<FaultKind> KINDS =
      List.of(
          FaultKind.DROP,
          FaultKind.DUPLICATE,
          FaultKind.DELAY,
          FaultKind.REORDER,
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.CLIENT_PARTITION,
          FaultKind.CONNECTION_RESET,
          FaultKind.CRASH,
          FaultKind.CRASH_WRITING,
          FaultKind.CRASH_RECOVERING,
          FaultKind.POWER_LOSS,
          FaultKind.PAUSE,
          FaultKind.CLOCK_DRIFT,
          FaultKind.SLOW_DISK,
          FaultKind.CRASH_ELECTING,
          FaultKind.DEPOSE,
          FaultKind.SWIZZLE,
          FaultKind.RING,
          FaultKind.CLOCK_STEP,
          FaultKind.SLOW_LINK,
          FaultKind.DISK_ERROR);

  private GuestPlanner() {}

  /**
   * Adds the shapes and faults of its seed to a plan. They are drawn as for the kernel.
   *
   * @param quiet has the seed, the nodes, the clients and the length of the safety phase
   * @param kinds the seed chooses some of these
   * @param hasLeaders if not, faults that aim at a leader strike any node
   */
  public static Plan plan(Plan quiet, List<FaultKind> kinds, boolean hasLeaders) {
    Luck luck = new Luck(quiet.seed());
    Cluster cluster = quiet.cluster();
    FaultPlanner.Intensity intensity = Planner.intensity(luck);
    Prng swarm = Planner.section(luck, 5);
    int onOfFour = Planner.onOfFour(swarm);
    List<FaultKind> enabled = new ArrayList<>();
    List<Fault> faults = new ArrayList<>();
    for (FaultKind kind : KINDS) {
      boolean needsLeaders = kind == FaultKind.DEPOSE || kind == FaultKind.CRASH_ELECTING;
      if (swarm.chance(onOfFour, 4) && kinds.contains(kind) && (hasLeaders || !needsLeaders)) {
        enabled.add(kind);
        Prng prng = Planner.sectionOf(luck, kind);
        List<Fault> drawn = new ArrayList<>();
        new FaultPlanner(prng, cluster, quiet.workload().clients(), quiet.safetyNanos(), intensity)
            .plan(kind, drawn);
        drawn.removeIf(fault -> kind == FaultKind.DISK_ERROR && fault.magnitude() == Fault.MISREAD);
        drawn.forEach(fault -> faults.add(hasLeaders ? fault : onNodes(fault, prng, cluster)));
      }
    }
    faults.sort(Comparator.comparingLong(Fault::atNanos));
    return new Plan(
        quiet.seed(),
        cluster,
        Planner.shapes(Planner.section(luck, 3), /* isLimited= */ false),
        quiet.workload(),
        enabled,
        faults,
        quiet.safetyNanos(),
        0,
        cluster.everyNode(),
        quiet.outsiders(),
        List.of(),
        0);
  }

  private static Fault onNodes(Fault fault, Prng prng, Cluster cluster) {
    int nodes = fault.strikesLeader() ? 1 << prng.below(cluster.nodes()) : fault.nodes();
    return new Fault(
        fault.kind(),
        fault.atNanos(),
        fault.untilNanos(),
        nodes,
        0,
        fault.clients(),
        fault.magnitude());
  }
}
