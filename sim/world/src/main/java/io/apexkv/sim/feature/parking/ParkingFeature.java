package io.apexkv.sim.feature.parking;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.FaultTrigger;
import io.apexkv.sim.plan.Moment;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests parking, which moves a stalled group's entries out of the shared WAL. One group is
 * partitioned while a client keeps another busy, and nodes crash while they park entries.
 */
public final class ParkingFeature implements Feature {

  private static final long MILLI = 1_000_000L;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.SMALL_LOG, ParkingFeature::new, WalTruncationCheck.NAME)
          .drawing(ParkingFeature::withGroupPartition);

  private ParkingFeature(RunContext context) {
    if (context.isOn(WalTruncationCheck.NAME)) {
      context.world().observe(new WalTruncationCheck(context.world()));
    }
    for (Fault fault : context.plan().faults()) {
      if (fault.kind() == FaultKind.GROUP_CUT
          && fault.group() != ClusterMap.GROUP
          && context.plan().cluster().groups() > 1) {
        context.add(new WalFillClient(context.world(), fault));
      }
    }
  }

  /** Gives a plan with several groups a small WAL and a partition, so that entries are parked. */
  public static Plan addTo(Plan plan) {
    if (KIND.isIn(plan) || !Needs.SEVERAL_GROUPS.test(plan)) {
      return plan;
    }
    Limits limits = plan.cluster().limits();
    Limits small = limits.but().logBudgetBytes(4L * limits.walSegmentBytes()).build();
    return withGroupPartition(plan.with(plan.cluster().with(small), plan.workload()));
  }

  private static Plan withGroupPartition(Plan plan) {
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
    Prng targetPrng = Planner.section(plan, 71);
    boolean isQuiet = targetPrng.chance(1, 2);
    if (plan.enabled().contains(FaultKind.CRASH) && !isQuiet) {
      // The first crash hits while a parked file is written; the second may find a complete one.
      for (long at : new long[] {atNanos, (atNanos + untilNanos) / 2}) {
        long until = at + 1 + prng.below(2 * plan.cluster().timing().electionTimeoutNanos());
        FaultTrigger trigger = at == atNanos ? FaultTrigger.PARKING : FaultTrigger.NONE;
        faults.add(
            new Fault(FaultKind.CRASH, at, until, 0, group, 0, Moment.ANY.number(), trigger));
      }
    }
    if (targetPrng.chance(2, 3)) {
      faults.addAll(replacement(plan, group, untilNanos));
    }
    return (isQuiet ? quietUntil(plan, untilNanos) : plan).plus(faults);
  }

  /**
   * Removes early faults: restarts and slow disks exempt the WAL, and new leaders parked nothing.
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
   * The leader is down when the partition heals, so its successor replaces the parked entries. No
   * client adds to the few new entries, and a second partition moves the WAL past them.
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
