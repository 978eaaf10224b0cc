package io.apexkv.sim.feature.restores;

import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.backup.client.BackupNetwork;
import io.apexkv.kernel.backup.client.CutFinder;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.ReferenceClock;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tests backup and restore ({@link FaultKind#RESTORE}). After a run, its backup is restored twice,
 * and then a backup of the second new cluster. Each cluster has its own world, in which the first
 * leader crashes. The checks are:
 *
 * <ul>
 *   <li>Each new fencing token, version and lease id is above those of all earlier clusters, and
 *       below 2^53.
 *   <li>A restored key keeps its version.
 *   <li>A watch from an earlier cluster's position gets HISTORY_GONE.
 *   <li>A point-in-time backup passes the {@link OneMomentCheck}. So do the further backups and
 *       cuts that some plans take during the faults.
 * </ul>
 */
public final class RestoreFeature implements Feature, WorldObserver {

  private static final String NAME = "new-numbers";

  private static final long MILLI = 1_000_000L;

  /** The gap between two clusters' lifetimes. It exceeds their nodes' wall clock skew. */
  private static final long PAUSE_NANOS = 5_000 * MILLI;

  private static final long BACKUP_NANOS = 30_000 * MILLI;

  private static final int CUT_PROBERS = 3;
  private static final long BACKUP_PAUSE_NANOS = 100 * MILLI;
  private static final long PROBE_PAUSE_NANOS = 20 * MILLI;
  private static final List<ClauseKind> KINDS =
      List.of(ClauseKind.LOCK, ClauseKind.PUT, ClauseKind.GRANT);

  public static final FeatureKind KIND =
      new FeatureKind(
          Needs.any(FaultKind.RESTORE),
          context -> new RestoreFeature(context, line -> {}),
          NAME,
          OneMomentCheck.NAME);

  private record Cut(long beganNanos, List<Long> versions) {}

  private final List<Cut> cuts = new ArrayList<>();
  private final List<SimulatedBackup> furtherBackups = new ArrayList<>();
  private final RunContext context;
  private final OneMomentCheck oneMoment;
  private final Consumer<String> narration;

  /** By group: the highest number so far. */
  private final long[] highestIssued;

  private World world;
  private boolean isProbing;
  private boolean haveFaultsEnded;

  /** The most recently started backup. */
  private @Nullable SimulatedBackup begun;

  /**
   * @param narration receives a line for each step
   */
  public RestoreFeature(RunContext context, Consumer<String> narration) {
    this.narration = narration;
    world = context.world();
    this.context = context;
    highestIssued = new long[context.plan().cluster().groups() + 1];
    world.observe(this);
    oneMoment = new OneMomentCheck(world);
    if (context.plan().cluster().groups() > 1) {
      world.observe(oneMoment);
    }
    context.trackBackup(() -> begun != null && !begun.isComplete());
  }

  @Override
  public void struck(Fault fault, int nodes) {
    if (fault.kind() == FaultKind.RESTORE) {
      begun = newBackup();
    }
  }

  private SimulatedBackup newBackup() {
    return new SimulatedBackup(world, world.plan().seed() % 3 == 0, _ -> {});
  }

  /** One backup meets few faults, so more are taken, and more cuts are searched. */
  @Override
  public void prepare() {
    Plan plan = context.plan();
    isProbing = plan.cluster().groups() > 1 && plan.workload().has(ExtraWorkload.UNCOMMON_REQUESTS);
    if (isProbing) {
      backUpAgain();
      for (int prober = 1; prober <= CUT_PROBERS; prober++) {
        probeCuts(new Prng(world.luck().draw(Purpose.FAULT, world.nowNanos(), prober, 0)));
      }
    }
  }

  private void backUpAgain() {
    if (!haveFaultsEnded) {
      furtherBackups.add(
          new SimulatedBackup(
              world, true, _ -> world.after(BACKUP_PAUSE_NANOS, this::backUpAgain)));
    }
  }

  /** Each search stalls, and its pause of 1 ms expires. */
  private void probeCuts(Prng prng) {
    if (!isProbing) {
      return;
    }
    long beganNanos = world.nowNanos();
    BackupNetwork network = new SimulatedBackupNetwork(world, prng, true);
    Runnable again = () -> network.after(PROBE_PAUSE_NANOS, () -> probeCuts(prng));
    Consumer<CutFinder.Cut> found =
        cut -> {
          List<Long> versions = cut.positions().stream().map(LeaderPosition::version).toList();
          cuts.add(new Cut(beganNanos, versions));
          again.run();
        };
    new CutFinder(network, world.plan().cluster().groups(), 1, found, _ -> again.run())
        .search(network.addresses().getFirst());
  }

  @Override
  public void recover() {
    haveFaultsEnded = true;
    furtherBackups.forEach(SimulatedBackup::stop);
  }

  @Override
  public void steady() {
    isProbing = false;
  }

  private boolean checksCuts() {
    return context.isOn(OneMomentCheck.NAME)
        && !context.isStopped()
        && !context.oracles().mayHaveLostWrites();
  }

  @Override
  public void verify() {
    isProbing = false;
    SimulatedBackup backup = begun;
    if (checksCuts()) {
      cuts.forEach(cut -> oneMoment.verifyCut(cut.beganNanos(), cut.versions()));
      furtherBackups.forEach(oneMoment::verify);
      if (backup != null && world.plan().cluster().groups() > 1) {
        await(backup);
        oneMoment.verify(backup);
      }
    }
    boolean isChecked = context.isOn(NAME) || !context.restoreChecks().isEmpty();
    if (backup == null || !isChecked || context.isStopped()) {
      return;
    }
    await(backup);
    restore("the backup is restored", backup);
    restore("it is restored again", backup);
    SimulatedBackup later = newBackup();
    await(later);
    restore("a backup of that cluster is restored", later);
  }

  private void await(SimulatedBackup backup) {
    long bound = world.nowNanos() + BACKUP_NANOS;
    while (!backup.isComplete()) {
      if (!world.queue().stepUntil(bound)) {
        throw new Violation("convergence", "the healed cluster gives no backup");
      }
    }
  }

  private void restore(String what, SimulatedBackup backup) {
    VersionProbe before = new VersionProbe(world);
    for (int group = 1; group < highestIssued.length; group++) {
      highestIssued[group] = Math.max(highestIssued[group], before.highest(group));
    }
    narration.accept(what);
    begin(backup);
    context.restoreChecks().forEach(check -> check.accept(world));
    VersionProbe client = new VersionProbe(world);
    for (SimulatedBackup.GroupSnapshot saved : backup.groups()) {
      verify(client, saved);
    }
  }

  /** Creates the next world, with one crash, no other clients, and enough memory for new keys. */
  private void begin(SimulatedBackup backup) {
    Plan plan = world.plan();
    Cluster cluster = plan.cluster().withServers(plan.cluster().founders(), 0).withLargeMemory();
    Plan faultFree =
        plan.with(cluster.with(DurabilityMode.DURABLE), plan.workload())
            .withFaults(List.of())
            .withStrikes(List.of())
            .withWholeCore();
    long beginNanos = world.nowNanos() + PAUSE_NANOS;
    ReferenceClock earlier = world.calendar();
    world = World.idle(faultFree, world.factory());
    world.calendar().continueFrom(earlier);
    world.runUntil(beginNanos);
    world.observe(new FirstLeaderCrashes(world));
    for (int id = 1; id <= world.size(); id++) {
      backup.restoreTo(world.node(id));
      world.operator().start(id);
    }
  }

  private void verify(VersionProbe client, SimulatedBackup.GroupSnapshot saved) {
    int group = (int) saved.header().group();
    long old = highestIssued[group];
    long number = 0;
    for (ClauseKind kind : KINDS) {
      number = client.take(group, kind);
      String words = "in group " + group + ", " + kind + " gives " + number;
      narration.accept("  " + words + " (remembered: " + old + ")");
      require(number > old, words + ", but a client remembers " + old + " from before the restore");
      require(number < 1L << 53, words + ", which a double can't hold");
    }
    int item = saved.firstItemWithoutTtl();
    if (item >= 0) {
      long kept = Items.changed(saved.payload(), item);
      long found = client.version(saved.payload(), item);
      narration.accept("  a restored key has version " + found);
      require(found == kept, "a key was saved with version " + kept + ", but has " + found);
    }
    require(
        client.isHistoryGone(group, old, number),
        "a watch of group "
            + group
            + " continues after "
            + old
            + ", a place from before the restore");
  }

  private void require(boolean holds, String otherwise) {
    if (!holds && context.isOn(NAME)) {
      throw new Violation(NAME, otherwise);
    }
  }

  /**
   * Crashes the first leader within milliseconds: before, while or after it logs the version jump.
   */
  private static final class FirstLeaderCrashes implements WorldObserver {
    private final World world;
    private boolean hasStruck;

    FirstLeaderCrashes(World world) {
      this.world = world;
    }

    @Override
    public void traced(SimNode node, Trace event, long group, long first, long second) {
      if (event == Trace.LEADER && group == 1 && !hasStruck) {
        hasStruck = true;
        long now = world.nowNanos();
        long delayNanos = 1 + world.luck().below(3 * MILLI, Purpose.FAULT, now, node.id(), 0);
        world.after(delayNanos, node::crash);
        world.after(delayNanos + 100 * MILLI, () -> world.operator().start(node.id()));
      }
    }
  }
}
