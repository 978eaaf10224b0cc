package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.DamagePlace;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.world.AlteredItem;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The fault {@link FaultKind#ALTER}: digests must find the altered replica, and no other. It must
 * get the right value back, and keep that over a restart.
 *
 * <p>Until then it may serve the wrong value, or hand it to a peer that lags. So the bit flips only
 * when the clients are done, and all replicas of the group have applied everything.
 */
public final class AlterationFeature implements Feature, WorldObserver {

  private static final int PLAN_SECTION = 82;
  private static final int RUN_SECTION = 83;
  private static final long STEP_NANOS = 20_000_000L;

  /** Election timeouts for a repair, besides the wait for a pass. */
  private static final int REPAIR_TIMEOUTS = 100;

  /** Only a leader begins a pass, so scrubs are ordered again after so many. */
  private static final int ORDER_TIMEOUTS = 10;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.any(FaultKind.ALTER), AlterationFeature::new, Healed.NAME)
          .drawing(AlterationFeature::draw);

  static final Mark OUTVOTED =
      KIND.mark("replica outvoted", "a majority had another digest than an altered replica");

  private final Scene scene;
  private final World world;
  private final Prng prng;
  private final long timeoutNanos;
  private final Healed healed = new Healed();

  /** The node whose memory is altered now; 0 for none. */
  private int victim;

  /** For so long it goes down when it has noticed; 0: it runs on. */
  private long downNanos;

  private AlterationFeature(Scene scene) {
    this.scene = scene;
    world = scene.world();
    prng = Planner.section(scene.plan(), RUN_SECTION);
    timeoutNanos = scene.plan().cluster().timing().electionTimeoutNanos();
    world.observe(this);
  }

  /** A small memory may have no room for a peer's snapshot, and a table hides the altered item. */
  private static Plan draw(Plan plan) {
    Prng prng = Planner.section(plan, PLAN_SECTION);
    if (!Needs.LEVEL_2.and(Needs.PEERS).test(plan)
        || plan.cluster().hasFewChunks()
        || Needs.TABLES.test(plan)
        || prng.chance(1, 2)) {
      return plan;
    }
    long atNanos = plan.safetyNanos() - 1;
    long downNanos = prng.below(2) * prng.below(plan.cluster().timing().electionTimeoutNanos());
    int node = prng.chance(1, 3) ? 0 : 1 << prng.below(plan.cluster().nodes());
    int group = 1 + (int) prng.below(plan.cluster().groups());
    return plan.plus(
        List.of(new Fault(FaultKind.ALTER, atNanos, atNanos + downNanos, node, group, 0, 0)));
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    if (event != Trace.DAMAGE_FOUND || DamagePlace.of(first).part() != DamagedPart.STATE) {
      return;
    }
    if (node.id() == victim) {
      world.mark(OUTVOTED);
      crashInRepair(node.id());
    } else if (!node.wasDamaged() || victim != 0) {
      object(healed.invents(node, DamagePlace.of(first)));
    }
  }

  private void crashInRepair(int node) {
    if (downNanos > 0) {
      long soonNanos = 1 + prng.below(timeoutNanos >> prng.below(8));
      world.after(soonNanos, () -> world.operator().kill(node));
      world.after(soonNanos + downNanos, () -> world.operator().start(node));
      downNanos = 0;
    }
  }

  @Override
  public void settle() {
    if (world.newestMap().level() < ClusterLevel.TWO) {
      return; // replicas do not compare below it
    }
    if (scene.plan().core() != scene.plan().cluster().everyNode()) {
      return; // the others might lack a majority
    }
    for (Fault fault : scene.plan().faults()) {
      if (fault.kind() == FaultKind.ALTER && scene.isOn(Healed.NAME)) {
        inject(fault);
      }
    }
  }

  private void inject(Fault fault) {
    int group = Math.max(1, fault.group());
    long bound = world.nowNanos() + ORDER_TIMEOUTS * timeoutNanos;
    while (calmVoters(group).isEmpty() && world.nowNanos() < bound) {
      world.runUntil(world.nowNanos() + STEP_NANOS);
    }
    List<SimNode> voters = calmVoters(group);
    if (voters.size() < 3) {
      return;
    }
    SimNode node =
        voters.stream()
            .filter(voter -> (fault.nodes() & 1 << (voter.id() - 1)) != 0)
            .findFirst()
            .orElse(voters.getFirst());
    Subject subject = Objects.requireNonNull(node.subject());
    AlteredItem altered = subject.alterItem(group, (int) prng.below(Integer.MAX_VALUE));
    if (altered != null) {
      world.faults().struckLate(fault, node);
      downNanos = fault.untilNanos() - fault.atNanos();
      repair(node, altered, voters);
    }
  }

  private void repair(SimNode node, AlteredItem altered, List<SimNode> voters) {
    victim = node.id();
    scene.oracles().expect(victim, altered);
    await(node, altered, voters);
    victim = 0;
    scene.oracles().expect(0, null);
    world.operator().kill(node.id());
    world.operator().start(node.id());
    await(node, altered, List.of());
  }

  /** Where nodes scrub by themselves, nobody orders it. */
  private void await(SimNode node, AlteredItem altered, List<SimNode> scrubbing) {
    long periodNanos = scene.plan().cluster().timing().scrubNanos();
    long bound = world.nowNanos() + 3 * periodNanos + REPAIR_TIMEOUTS * timeoutNanos;
    long orderNanos = world.nowNanos();
    while (healed.altered(node, altered) != null && world.nowNanos() < bound) {
      if (periodNanos == 0 && world.nowNanos() >= orderNanos) {
        scrubbing.forEach(voter -> ScrubOrders.askOnce(world, voter.id(), isTaken -> {}));
        orderNanos = world.nowNanos() + ORDER_TIMEOUTS * timeoutNanos;
      }
      world.runUntil(world.nowNanos() + STEP_NANOS);
    }
    object(healed.altered(node, altered));
  }

  /**
   * The leader first; none unless all replicas vote, have applied the leader's whole log, and are
   * connected. One that hears only the altered replica can't tell who is right, and reports that.
   */
  private List<SimNode> calmVoters(int group) {
    ReplicaView leader =
        scene.core(group).stream().filter(ReplicaView::leads).findFirst().orElse(null);
    if (leader == null) {
      return List.of();
    }
    List<SimNode> voters = new ArrayList<>();
    for (Row row : leader.configuration().rows()) {
      SimNode node = world.node(row.server());
      Subject subject = node.subject();
      if (!row.votes()
          || subject == null
          || subject.bootId() == 0
          || !voters.stream().allMatch(voter -> world.areConnected(voter.id(), node.id()))
          || node.saysDiskIsFull() // it would lag at the next entry
          || subject.replica(group).isStateLost()
          || subject.replica(group).appliedIndex() != leader.lastIndex()) {
        return List.of();
      }
      voters.add(subject.replica(group).leads() ? 0 : voters.size(), node);
    }
    return voters;
  }

  private void object(@Nullable Violation found) {
    if (found != null && scene.isOn(Healed.NAME)) {
      throw found;
    }
  }
}
