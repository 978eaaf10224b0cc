package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagePlace;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.disk.Spot;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Ingredient;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.PlannedKeyspace;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Disks that go bad. When the faults have ended, each damaged node is told to scrub its files. Then
 * the cluster heals, and the run goes on as any other. Or it stops as the rules allow, and only
 * safety is judged. In the end each damaged node starts once more, and must find nothing.
 */
public final class HealingFeature implements Feature, WorldObserver {

  private static final long MILLI = 1_000_000L;
  private static final long STEP_NANOS = 20 * MILLI;

  /** Time for all repairs, in election timeouts. A refill compares copies, which takes longest. */
  private static final int REPAIR_TIMEOUTS = 200;

  /** An excuse must hold for so many election timeouts. */
  private static final int STOP_TIMEOUTS = 15;

  public static final FeatureKind KIND =
      new FeatureKind(
              Needs.LEVEL_2.and(Needs.any(FaultKind.DAMAGE)), HealingFeature::new, Healed.NAME)
          .drawing(Ingredient.DAMAGE, DamagePlanner::addTo);

  static final Mark SEVERAL_DAMAGED =
      KIND.mark(
          "several damaged", "a node found damage while another one was repairing", Needs.PEERS);
  static final Mark DAMAGE_IN_REPAIR =
      KIND.mark("damage in repair", "damage hit a node that was repairing");
  static final Mark CRASH_IN_REPAIR =
      KIND.mark("crash in repair", "a process died while it was repairing");
  static final Mark STOPPED_BY_DAMAGE =
      KIND.mark("stopped by damage", "the rules allowed no repair, and a node said so");

  private final Scene scene;
  private final World world;
  private final Injuries injuries;
  private final Stops stops;
  private final ScrubOrders scrubs;
  private final Healed healed = new Healed();
  private final long timeoutNanos;

  /**
   * Whether all have said that they are whole, and the damaged ones have begun their last start.
   */
  private boolean isProving;

  /**
   * Nodes that have lost a keyspace for good. After a start, a scrub may end before they say so.
   */
  private final BitSet lackKeyspace = new BitSet();

  private String excuse = "";
  private long excusedSinceNanos;

  private HealingFeature(Scene scene) {
    this.scene = scene;
    world = scene.world();
    injuries = new Injuries(world.size());
    stops = new Stops(world, injuries);
    scrubs = new ScrubOrders(world);
    timeoutNanos = scene.plan().cluster().timing().electionTimeoutNanos();
    world.observe(this);
  }

  @Override
  public void damaged(SimNode node, PlannedDamage damage, Spot spot) {
    injuries.add(node, spot.file());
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
    if (event == Trace.REPAIR_STUCK
        && group == Config.LOCAL_GROUP
        && scene.plan().keyspaces().stream().anyMatch(PlannedKeyspace::hasQuorumOfOne)) {
      lackKeyspace.set(node.id());
    }
    if (event == Trace.SCRUBBED) {
      scrubs.ended(node.id());
      if (!isRepairing(node) && !node.isOutdated() && !lackKeyspace.get(node.id())) {
        injuries.healed(node);
      }
    }
    if (event != Trace.DAMAGE_FOUND || node.isOutdated()) {
      return;
    }
    if (DamagePlace.of(first).part() == DamagedPart.STATE
        && world.faults().injected(FaultKind.ALTER) > 0) {
      return; // AlterationFeature judges that
    }
    if (isProving) {
      object(healed.relapses(node, DamagePlace.of(first)));
    } else if (!node.wasDamaged() && !node.disk().errors().hasMisread()) {
      object(healed.invents(node, DamagePlace.of(first)));
    }
    if (stops.servers().stream().filter(HealingFeature::isRepairing).count() > 1) {
      world.mark(SEVERAL_DAMAGED);
    }
  }

  @Override
  public void halted(SimNode node, String message) {
    object(healed.halts(node, message));
  }

  private static boolean isRepairing(SimNode node) {
    return !Stops.open(node).isEmpty();
  }

  /** A full memory may have no room for a peer's snapshot until the keys are deleted. */
  @Override
  public void recover() {
    damaged().forEach(node -> scrubs.order(node.id()));
    if (scene.plan().cluster().hasFewChunks()) {
      awaitRepairs(2 * STOP_TIMEOUTS);
    } else {
      Violation found = awaitRepairs(REPAIR_TIMEOUTS);
      // A peer's state fits when the keys are deleted. The repair is owed after that, in settle.
      object(scene.areMostDisksFull() ? null : found);
    }
    scene.beginLiveness();
  }

  @Override
  public void settle() {
    object(awaitRepairs(REPAIR_TIMEOUTS));
    if (scene.isStopped()) {
      return;
    }
    object(ofAny(node -> healed.overlooked(node, world.wounds().sites(node.id()))));
    isProving = true;
    for (SimNode node : damaged()) {
      world.operator().kill(node.id());
      world.operator().start(node.id());
    }
    object(awaitRepairs(REPAIR_TIMEOUTS));
  }

  private List<SimNode> damaged() {
    return stops.servers().stream().filter(SimNode::wasDamaged).toList();
  }

  private @Nullable Violation unrepaired(SimNode node) {
    return healed.unrepaired(node, scrubs.isDone(node.id()));
  }

  /**
   * Waits until all are whole, or the cluster has stopped. Returns what is left, if the time is
   * over.
   */
  private @Nullable Violation awaitRepairs(int timeouts) {
    long bound = world.nowNanos() + timeouts * timeoutNanos;
    Violation found = ofAny(this::unrepaired);
    while (found != null && (world.nowNanos() < bound || !excuse.isEmpty())) {
      world.runUntil(world.nowNanos() + STEP_NANOS);
      if (hasStopped()) {
        object(healed.unnamed(stops.servers(), excuse));
        world.mark(STOPPED_BY_DAMAGE);
        scene.stop();
        return null;
      }
      found = ofAny(this::unrepaired);
    }
    return found;
  }

  private boolean hasStopped() {
    String now = stops.excuse();
    excusedSinceNanos = excuse.isEmpty() ? world.nowNanos() : excusedSinceNanos;
    excuse = now;
    return !now.isEmpty() && world.nowNanos() - excusedSinceNanos >= STOP_TIMEOUTS * timeoutNanos;
  }

  private @Nullable Violation ofAny(Function<SimNode, @Nullable Violation> objection) {
    return damaged().stream().map(objection).filter(Objects::nonNull).findFirst().orElse(null);
  }

  private void object(@Nullable Violation found) {
    if (found != null && scene.isOn(Healed.NAME)) {
      throw found;
    }
  }
}
