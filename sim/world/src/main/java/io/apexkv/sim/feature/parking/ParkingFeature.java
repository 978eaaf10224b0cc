package io.apexkv.sim.feature.parking;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Cue;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Moment;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * At level 2, no group holds up a small log. One group is cut while a client keeps another one
 * busy, and nodes crash while they park entries.
 */
public final class ParkingFeature implements Feature {

  private static final long MILLI = 1_000_000L;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.LEVEL_2.and(Needs.SMALL_LOG), ParkingFeature::new, LogMoves.NAME)
          .drawing(ParkingFeature::withGroupCut);

  private ParkingFeature(Scene scene) {
    if (scene.isOn(LogMoves.NAME)) {
      scene.world().observe(new LogMoves(scene.world()));
    }
    for (Fault fault : scene.plan().faults()) {
      if (fault.kind() == FaultKind.GROUP_CUT && scene.plan().cluster().groups() > 1) {
        scene.add(new BusyNeighbour(scene.world(), fault));
      }
    }
  }

  private static Plan withGroupCut(Plan plan) {
    if (!KIND.isIn(plan) || !Needs.SEVERAL_GROUPS.test(plan)) {
      return plan;
    }
    Prng prng = Planner.section(plan, 70);
    long atNanos = (500 + prng.below(1_000)) * MILLI;
    long untilNanos = Math.min(plan.safetyNanos(), atNanos + (2_000 + prng.below(3_000)) * MILLI);
    int group = 1 + (int) prng.below(plan.cluster().groups());
    int nodes = prng.chance(2, 3) ? plan.cluster().everyNode() : 0;
    List<Fault> faults = new ArrayList<>(plan.faults());
    faults.add(new Fault(FaultKind.GROUP_CUT, atNanos, untilNanos, nodes, group, 0, 0));
    Plan cut = plan.withFaults(sorted(faults), FaultKind.GROUP_CUT);
    if (!plan.enabled().contains(FaultKind.CRASH)) {
      return cut;
    }
    // The first strikes while a file is written; the second may meet one that counts.
    for (long at : new long[] {atNanos, (atNanos + untilNanos) / 2}) {
      long until = at + 1 + prng.below(2 * plan.cluster().timing().electionTimeoutNanos());
      Cue cue = at == atNanos ? Cue.PARKING : Cue.NONE;
      faults.add(new Fault(FaultKind.CRASH, at, until, 0, group, 0, Moment.ANY.number(), cue));
    }
    return cut.withFaults(sorted(faults));
  }

  private static List<Fault> sorted(List<Fault> faults) {
    return faults.stream().sorted(Comparator.comparingLong(Fault::atNanos)).toList();
  }
}
