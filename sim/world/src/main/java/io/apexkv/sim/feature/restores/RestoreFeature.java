package io.apexkv.sim.feature.restores;

import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.Calendar;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.List;
import java.util.function.Consumer;

/**
 * The fault {@link FaultKind#RESTORE}, and its check. When a run is over, its backup is restored
 * twice, and then a backup of the second new cluster. Each has a world of its own, in which the
 * first leader crashes. A client remembers the numbers of all clusters before:
 *
 * <ul>
 *   <li>Each new token, version and lease is above all of these, and below 2^53.
 *   <li>A restored key has its version.
 *   <li>A watch after a remembered place hears that the history is gone.
 * </ul>
 */
public final class RestoreFeature implements Feature, WorldObserver {

  private static final String NAME = "new-numbers";

  private static final long MILLI = 1_000_000L;

  /** Between two clusters. It is more than the wall clocks of their nodes differ. */
  private static final long PAUSE_NANOS = 5_000 * MILLI;

  private static final long BACKUP_NANOS = 30_000 * MILLI;

  private static final List<ClauseKind> KINDS =
      List.of(ClauseKind.LOCK, ClauseKind.PUT, ClauseKind.GRANT);

  public static final FeatureKind KIND =
      new FeatureKind(
          Needs.any(FaultKind.RESTORE), scene -> new RestoreFeature(scene, line -> {}), NAME);

  private final Scene scene;
  private final Consumer<String> story;

  /** By group: the highest number so far. */
  private final long[] remembered;

  private World world;

  /** The last one that was begun. */
  private @Nullable Backup begun;

  /**
   * @param story hears what happens
   */
  public RestoreFeature(Scene scene, Consumer<String> story) {
    this.story = story;
    world = scene.world();
    this.scene = scene;
    remembered = new long[scene.plan().cluster().groups() + 1];
    world.observe(this);
    scene.follow(() -> begun != null && !begun.isWhole());
  }

  @Override
  public void struck(Fault fault, int nodes) {
    if (fault.kind() == FaultKind.RESTORE) {
      begun = new Backup(world);
    }
  }

  @Override
  public void judge() {
    Backup backup = begun;
    boolean isJudged = scene.isOn(NAME) || !scene.restoreChecks().isEmpty();
    if (backup == null || !isJudged || scene.isStopped()) {
      return;
    }
    await(backup);
    restore("the backup is restored", backup);
    restore("it is restored again", backup);
    Backup later = new Backup(world);
    await(later);
    restore("a backup of that cluster is restored", later);
  }

  private void await(Backup backup) {
    long bound = world.nowNanos() + BACKUP_NANOS;
    while (!backup.isWhole()) {
      if (!world.queue().stepUntil(bound)) {
        throw new Violation("convergence", "the healed cluster gives no backup");
      }
    }
  }

  private void restore(String what, Backup backup) {
    RememberingClient before = new RememberingClient(world);
    for (int group = 1; group < remembered.length; group++) {
      remembered[group] = Math.max(remembered[group], before.highest(group));
    }
    story.accept(what);
    begin(backup);
    scene.restoreChecks().forEach(check -> check.accept(world));
    RememberingClient client = new RememberingClient(world);
    for (Backup.Saved saved : backup.groups()) {
      judge(client, saved);
    }
  }

  /**
   * Makes the next world. It has no faults but one crash, no other clients, and room for new keys.
   */
  private void begin(Backup backup) {
    Plan plan = world.plan();
    Cluster cluster = plan.cluster().withServers(plan.cluster().founders(), 0).withLargeMemory();
    Plan calm =
        plan.with(cluster.with(DurabilityMode.DURABLE), plan.workload())
            .withFaults(List.of())
            .withStrikes(List.of())
            .withWholeCore();
    long beginNanos = world.nowNanos() + PAUSE_NANOS;
    Calendar earlier = world.calendar();
    world = World.idle(calm, world.factory());
    world.calendar().follow(earlier);
    world.runUntil(beginNanos);
    world.observe(new FirstLeaderCrashes(world));
    for (int id = 1; id <= world.size(); id++) {
      backup.restoreTo(world.node(id));
      world.operator().start(id);
    }
  }

  private void judge(RememberingClient client, Backup.Saved saved) {
    int group = (int) saved.header().group();
    long old = remembered[group];
    long number = 0;
    for (ClauseKind kind : KINDS) {
      number = client.take(group, kind);
      String words = "in group " + group + ", " + kind + " gives " + number;
      story.accept("  " + words + " (remembered: " + old + ")");
      require(number > old, words + ", but a client remembers " + old + " from before the restore");
      require(number < 1L << 53, words + ", which a double can't hold");
    }
    int item = saved.lastingItem();
    if (item >= 0) {
      long kept = Items.changed(saved.payload(), item);
      long found = client.version(saved.payload(), item);
      story.accept("  a restored key has version " + found);
      require(found == kept, "a key was saved with version " + kept + ", but has " + found);
    }
    require(
        client.isHistoryGone(group, old, number),
        "a watch of group "
            + group
            + " goes on after "
            + old
            + ", a place from before the restore");
  }

  private void require(boolean holds, String otherwise) {
    if (!holds && scene.isOn(NAME)) {
      throw new Violation(NAME, otherwise);
    }
  }

  /** Within a few milliseconds of its election: before, while or after its jump is stored. */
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
