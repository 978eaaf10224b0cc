package io.apexkv.sim.run;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.feature.audit.AuditFeature;
import io.apexkv.sim.feature.cost.CostFeature;
import io.apexkv.sim.feature.crosspartition.CrossPartitionFeature;
import io.apexkv.sim.feature.diskspace.DiskSpaceFeature;
import io.apexkv.sim.feature.downtimes.DowntimeFeature;
import io.apexkv.sim.feature.healing.DiskCorruptionFeature;
import io.apexkv.sim.feature.healing.MemoryCorruptionFeature;
import io.apexkv.sim.feature.inspections.InspectionFeature;
import io.apexkv.sim.feature.keyspaces.QuorumKeyspaceFeature;
import io.apexkv.sim.feature.leaks.LeakFeature;
import io.apexkv.sim.feature.locks.LockFeature;
import io.apexkv.sim.feature.membership.MembershipFeature;
import io.apexkv.sim.feature.parking.ParkingFeature;
import io.apexkv.sim.feature.placement.ZoneLossFeature;
import io.apexkv.sim.feature.plain.PipelineFeature;
import io.apexkv.sim.feature.plain.PlainFeature;
import io.apexkv.sim.feature.raft.RaftFeature;
import io.apexkv.sim.feature.restores.RestoreFeature;
import io.apexkv.sim.feature.retries.RetryFeature;
import io.apexkv.sim.feature.revisions.MvccFeature;
import io.apexkv.sim.feature.salvage.SalvageFeature;
import io.apexkv.sim.feature.scans.AtomicScanFeature;
import io.apexkv.sim.feature.scans.ScanFeature;
import io.apexkv.sim.feature.tables.LsmFeature;
import io.apexkv.sim.feature.transactions.TransactionFeature;
import io.apexkv.sim.feature.upgrades.NewClusterFeature;
import io.apexkv.sim.feature.upgrades.UpgradeFeature;
import io.apexkv.sim.feature.users.UserFeature;
import io.apexkv.sim.feature.validation.DecoderFeature;
import io.apexkv.sim.feature.validation.FaultFreeFeature;
import io.apexkv.sim.feature.validation.KeyCountFeature;
import io.apexkv.sim.feature.validation.RejectionFeature;
import io.apexkv.sim.feature.validation.ValidationFeature;
import io.apexkv.sim.feature.watches.WatchFeature;
import io.apexkv.sim.marks.KnobMark;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.plan.Exclusions;
import io.apexkv.sim.plan.KnobPlanner;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.SwarmOption;
import java.util.List;
import java.util.stream.Stream;

/** The registry of the simulator's features, from which plans, checks and marks are derived. */
public final class Features {

  /**
   * In call order. Features that write while settling precede {@link RaftFeature}, which waits
   * until everything is applied. The restore and membership checks advance the simulation. Memory
   * corruption waits until everything else has settled. Leaks are checked after the last request.
   */
  private static final List<FeatureKind> ALL =
      List.of(
          PlainFeature.KIND,
          DiskSpaceFeature.KIND,
          TransactionFeature.KIND,
          LockFeature.KIND,
          ScanFeature.KIND,
          DowntimeFeature.KIND,
          QuorumKeyspaceFeature.KIND,
          KeyCountFeature.KIND,
          MvccFeature.KIND,
          LsmFeature.KIND,
          InspectionFeature.KIND,
          UserFeature.KIND,
          CrossPartitionFeature.KIND,
          AtomicScanFeature.KIND,
          PipelineFeature.KIND,
          ParkingFeature.KIND,
          DiskCorruptionFeature.KIND,
          RaftFeature.KIND,
          WatchFeature.KIND,
          RestoreFeature.KIND,
          MembershipFeature.KIND,
          UpgradeFeature.KIND,
          NewClusterFeature.KIND,
          MemoryCorruptionFeature.KIND,
          CostFeature.KIND,
          SalvageFeature.KIND,
          ZoneLossFeature.KIND,
          FaultFreeFeature.KIND,
          RejectionFeature.KIND,
          ValidationFeature.KIND,
          LeakFeature.KIND,
          AuditFeature.KIND,
          DecoderFeature.KIND,
          RetryFeature.KIND);

  /** The names of all checks that can be turned off, sorted. A campaign adds one of its own. */
  public static final List<String> CHECKS =
      Stream.concat(Stream.of("determinism"), ALL.stream().flatMap(kind -> kind.checks().stream()))
          .distinct()
          .sorted()
          .toList();

  /** All marks. */
  public static final List<Mark> MARKS =
      Stream.of(
              Stream.of(RarePath.values()),
              ALL.stream().flatMap(kind -> kind.marks().stream()),
              KnobMark.ALL.stream())
          .<Mark>flatMap(marks -> marks)
          .toList();

  private Features() {}

  /** The plan of a seed. */
  public static Plan plan(long seed) {
    return plan(SwarmConfig.plain(seed));
  }

  /** The plan of a seed, with the flags of {@code apex sim} that force some swarm options on. */
  public static Plan plan(long seed, boolean membership, boolean features, boolean keyspaces) {
    return plan(SwarmConfig.withFlags(seed, membership, features, keyspaces));
  }

  /** The plan of a swarm configuration. */
  public static Plan plan(SwarmConfig swarm) {
    Plan plan = Planner.base(swarm);
    for (FeatureKind kind : ALL) {
      plan = kind.draw(plan, swarm);
    }
    Plan fitted = swarm.overrides().limitRate(Exclusions.fit(plan));
    return swarm.has(SwarmOption.TINY_KNOBS)
        ? KnobPlanner.addTo(fitted, swarm, knob -> new KnobMark(knob).isUsedIn(fitted))
        : fitted;
  }

  /** Whether a check applies to a plan. Checks that can't be disabled always apply. */
  public static boolean appliesTo(Plan plan, String check) {
    return !CHECKS.contains(check)
        || ALL.stream().anyMatch(kind -> kind.checks().contains(check) && kind.isIn(plan));
  }

  /** Creates the features of a run's plan. */
  static List<Feature> in(RunContext context) {
    return ALL.stream().flatMap(kind -> kind.create(context).stream()).toList();
  }
}
