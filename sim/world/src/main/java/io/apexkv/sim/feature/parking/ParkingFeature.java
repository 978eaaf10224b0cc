package io.apexkv.sim.feature.parking;

import io.apexkv.kernel.Limits;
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

  /** The same plan with a small log in which entries are parked, if it has several groups. */
  public static Plan addTo(Plan plan) {
    if (KIND.isIn(plan) || !Needs.SEVERAL_GROUPS.test(plan)) {
      return plan;
    }
    Limits limits = plan.cluster().limits();
    Limits small = limits.but().logBudgetBytes(4L * limits.walSegmentBytes()).build();
    return withGroupCut(plan.with(plan.cluster().with(small), plan.workload()));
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
    List<Fault> faults = new ArrayList<>();
    faults.add(new Fault(FaultKind.GROUP_CUT, atNanos, untilNanos, nodes, group, 0, 0));
    Prng aims = Planner.section(plan, 71);
    boolean isQuiet = aims.chance(1, 2);
    if (plan.enabled().contains(FaultKind.CRASH) && !isQuiet) {
      // The first strikes while a file is written; the second may meet one that counts.
      for (long at : new long[] {atNanos, (atNanos + untilNanos) / 2}) {
        long until = at + 1 + prng.below(2 * plan.cluster().timing().electionTimeoutNanos());
        Cue cue = at == atNanos ? Cue.PARKING : Cue.NONE;
        faults.add(new Fault(FaultKind.CRASH, at, until, 0, group, 0, Moment.ANY.number(), cue));
      }
    }
    if (aims.chance(2, 3)) {
      faults.addAll(replacement(plan, group, untilNanos));
    }
    return (isQuiet ? quietUntil(plan, untilNanos) : plan).plus(faults);
  }

  /**
   * Restarts and slow disks excuse a log that does not move, and a new leader has parked nothing.
   */
  private static Plan quietUntil(Plan plan, long endNanos) {
    List<Fault> kept = new ArrayList<>(plan.faults());
    kept.removeIf(
        fault ->
            fault.atNanos() > 0
                && fault.atNanos() < endNanos
                && !fault.kind().isChange()
                && fault.kind() != FaultKind.UPGRADE);
    return plan.withFaults(kept);
  }

  /**
   * The leader is down when the cut ends, so the next one replaces what it has parked. No client
   * adds to the few new entries, and a second cut moves the log past them.
   */
  private static List<Fault> replacement(Plan plan, int group, long endNanos) {
    long timeoutNanos = plan.cluster().timing().electionTimeoutNanos();
    long downNanos = endNanos - timeoutNanos;
    long againNanos = endNanos + 5 * timeoutNanos;
    long untilNanos = againNanos + 700 * MILLI;
    if (untilNanos > plan.safetyNanos()) {
      return List.of();
    }
    int all = plan.cluster().everyNode();
    int clients = (1 << plan.workload().clients()) - 1;
    return List.of(
        new Fault(FaultKind.CLIENT_PARTITION, downNanos, untilNanos, all, 0, clients, 0),
        new Fault(FaultKind.CRASH, downNanos, endNanos + 3 * timeoutNanos, 0, group, 0, 0),
        new Fault(FaultKind.GROUP_CUT, againNanos, untilNanos, all, group, 0, 0));
  }
}
