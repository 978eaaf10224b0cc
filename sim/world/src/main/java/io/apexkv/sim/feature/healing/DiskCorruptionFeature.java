package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.lsm.GroupRepair;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tests recovery from disk corruption. After the faults, each corrupted node scrubs its files.
 * Either the cluster repairs itself and the run continues, or it legitimately stops and only safety
 * is checked. Finally each corrupted node restarts, and must find no corruption.
 */
public final class DiskCorruptionFeature implements Feature, WorldObserver {

  private static final long MILLI = 1_000_000L;
  private static final long STEP_NANOS = 20 * MILLI;

  /** Time for all repairs, in election timeouts. A refill compares copies, which takes longest. */
  private static final int REPAIR_TIMEOUTS = 200;

  /** A reason to stop must persist for this many election timeouts. */
  private static final int STOP_TIMEOUTS = 15;

  /** Plans with corruption that may be unrepairable. All others must recover. */
  private static final Predicate<Plan> MAY_STOP =
      plan ->
          plan.faults().stream()
              .anyMatch(
                  fault ->
                      fault.kind() == FaultKind.DAMAGE
                          && !PlannedDamage.of(fault.magnitude()).isRepairable());

  public static final FeatureKind KIND =
      new FeatureKind(Needs.any(FaultKind.DAMAGE), DiskCorruptionFeature::new, RepairOracle.NAME)
          .drawing(SwarmOption.DAMAGE, CorruptionPlanner::addTo);

  static final Mark SEVERAL_DAMAGED =
      KIND.mark(
          "several damaged", "a node found damage while another one was repairing", Needs.PEERS);
  static final Mark DAMAGE_IN_REPAIR =
      KIND.mark("damage in repair", "damage hit a node that was repairing");
  static final Mark CRASH_IN_REPAIR =
      KIND.mark("crash in repair", "a process died while it was repairing");
  static final Mark LEAVES_REFILLED =
      KIND.lateMark(
          "leaves refilled",
          "a server repaired the quorum copies of a corrupt table block",
          Needs.TABLES.and(Needs.PEERS).and(plan -> !plan.keyspaces().isEmpty()),
          Mark.USUAL_SEEDS);

  static final Mark STOPPED_BY_DAMAGE =
      KIND.lateMark(
          "stopped by damage",
          "the rules allowed no repair, and a node said so",
          MAY_STOP,
          Mark.USUAL_SEEDS);

  private final RunContext context;
  private final World world;
  private final CorruptionTracker tracker;
  private final UnavailabilityRules rules;
  private final ScrubRequests scrubs;
  private final RepairOracle oracle = new RepairOracle();
  private final long timeoutNanos;

  /** Whether all repairs are reported done, and the corrupted nodes' final restart has begun. */
  private boolean isFinalRestart;

  private String stopReason = "";
  private long stoppedSinceNanos;
  private long endedRepairs;
  private long lastProgress;
  private long lastProgressNanos;

  private DiskCorruptionFeature(RunContext context) {
    this.context = context;
    world = context.world();
    tracker = new CorruptionTracker(world.size());
    rules = new UnavailabilityRules(world, tracker);
    scrubs = new ScrubRequests(world);
    timeoutNanos = context.plan().cluster().timing().electionTimeoutNanos();
    world.observe(this);
    if (context.isOn(RepairOracle.NAME)) {
      world.observe(new OfflineVerification());
    }
  }

  @Override
  public void damaged(SimNode node, PlannedDamage damage, SectorRange range) {
    tracker.add(node, range.file(), damage.corruption());
    if (isRepairing(node)) {
      world.mark(DAMAGE_IN_REPAIR);
    }
  }

  @Override
  public void dying(SimNode node, Subject subject, boolean losesPower) {
    if (isRepairing(node)) {
      world.mark(CRASH_IN_REPAIR);
    }
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    endedRepairs += event == Trace.DAMAGE_REPAIRED ? 1 : 0;
    if (event == Trace.DAMAGE_REPAIRED
        && group == Config.LOCAL_GROUP
        && DamageLocation.of(first).equals(new DamageLocation(DamagedPart.TABLE, null))) {
      world.mark(LEAVES_REFILLED);
    }
    if (event == Trace.SCRUBBED) {
      scrubs.ended(node.id());
      if (!isRepairing(node) && !node.isOutdated() && !isReplaying(node)) {
        tracker.healed(node);
      }
    }
    if (event != Trace.DAMAGE_FOUND || node.isOutdated()) {
      return;
    }
    if (DamageLocation.of(first).part() == DamagedPart.STATE
        && world.faults().injected(FaultKind.ALTER) > 0) {
      return; // MemoryCorruptionFeature checks this case
    }
    if (isFinalRestart) {
      failOn(oracle.relapses(node, DamageLocation.of(first)));
    } else if (!node.wasDamaged() && !node.disk().errors().hasMisread()) {
      failOn(oracle.falsePositive(node, DamageLocation.of(first)));
    }
    if (rules.servers().stream().filter(DiskCorruptionFeature::isRepairing).count() > 1) {
      world.mark(SEVERAL_DAMAGED);
    }
  }

  @Override
  public void halted(SimNode node, String message) {
    failOn(oracle.halts(node, message));
  }

  private static boolean isRepairing(SimNode node) {
    return !UnavailabilityRules.open(node).isEmpty();
  }

  /** After a restart, a scrub may end before the node reports its lost quorum copies again. */
  private static boolean isReplaying(SimNode node) {
    Subject subject = node.subject();
    return subject != null && subject.isReplayingCopies();
  }

  /** A peer's snapshot may not fit into a full memory until the keys are deleted. */
  @Override
  public void recover() {
    damaged().forEach(node -> scrubs.request(node.id()));
    if (context.plan().cluster().hasFewChunks()) {
      awaitRepairs(2 * STOP_TIMEOUTS);
    } else {
      Violation found = awaitRepairs(REPAIR_TIMEOUTS);
      // A peer's state fits only after the keys are deleted, so settle() requires the repair.
      failOn(context.areMostDisksFull() ? null : found);
    }
    context.beginLiveness();
  }

  @Override
  public void settle() {
    failOn(awaitRepairs(REPAIR_TIMEOUTS));
    if (context.isStopped()) {
      return;
    }
    failOn(firstViolation(node -> oracle.overlooked(node, world.wounds().sites(node.id()))));
    isFinalRestart = true;
    for (SimNode node : damaged()) {
      world.operator().kill(node.id());
      world.operator().start(node.id());
    }
    failOn(awaitRepairs(REPAIR_TIMEOUTS));
  }

  private List<SimNode> damaged() {
    return rules.servers().stream().filter(SimNode::wasDamaged).toList();
  }

  private @Nullable Violation unrepaired(SimNode node) {
    return oracle.unrepaired(node, scrubs.isDone(node.id()));
  }

  /** Waits until all nodes are repaired or the cluster has stopped. On timeout, returns why. */
  private @Nullable Violation awaitRepairs(int timeouts) {
    long bound = world.nowNanos() + timeouts * timeoutNanos;
    Violation found = firstViolation(this::unrepaired);
    while ((found != null || damaged().stream().anyMatch(DiskCorruptionFeature::isReplaying))
        && (world.nowNanos() < bound
            || !stopReason.isEmpty()
            || world.exempts(Exemption.SLOW_PROGRESS, isOnlyScrubbing(timeouts)))) {
      world.runUntil(world.nowNanos() + STEP_NANOS);
      if (MAY_STOP.test(context.plan()) && hasStopped()) {
        failOn(oracle.unreported(rules.servers(), stopReason));
        world.mark(STOPPED_BY_DAMAGE);
        context.stop();
        return null;
      }
      found = firstViolation(this::unrepaired);
    }
    return found;
  }

  /** Each requested scrub has its own timeout: with tiny pages, it takes a hundred log entries. */
  private boolean isOnlyScrubbing(int timeouts) {
    return world.nowNanos() < scrubs.lastStartNanos() + timeouts * timeoutNanos
        && firstViolation(node -> oracle.unrepaired(node, true)) == null;
  }

  private boolean hasStopped() {
    String now = rules.stopReason();
    stoppedSinceNanos = stopReason.isEmpty() ? world.nowNanos() : stoppedSinceNanos;
    stopReason = now;
    // The repair of another gap or file restarts a node's stall detector, and so delays its report.
    long progress = tableProgress() + endedRepairs;
    if (progress != lastProgress
        && world.nowNanos() - stoppedSinceNanos < REPAIR_TIMEOUTS * timeoutNanos) {
      lastProgressNanos = world.nowNanos();
    }
    lastProgress = progress;
    long quietNanos = world.nowNanos() - Math.max(stoppedSinceNanos, lastProgressNanos);
    return !now.isEmpty() && quietNanos >= STOP_TIMEOUTS * timeoutNanos;
  }

  private long tableProgress() {
    return damaged().stream()
        .flatMap(node -> Stream.ofNullable(node.subject()))
        .flatMap(subject -> subject.tableRepairs().stream())
        .mapToLong(GroupRepair::progress)
        .sum();
  }

  private @Nullable Violation firstViolation(Function<SimNode, @Nullable Violation> check) {
    return damaged().stream().map(check).filter(Objects::nonNull).findFirst().orElse(null);
  }

  private void failOn(@Nullable Violation found) {
    if (found != null && context.isOn(RepairOracle.NAME)) {
      throw found;
    }
  }
}
