package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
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
 * Flips a bit in one replica's memory ({@link FaultKind#ALTER}). State digests must identify
 * exactly that replica, which must regain the correct value and keep it across a restart.
 *
 * <p>Until then the replica may serve the wrong value, or send it to a lagging peer. So the bit
 * flips only when the clients are done, and all replicas of the group have applied everything.
 */
public final class MemoryCorruptionFeature implements Feature, WorldObserver {

  private static final int PLAN_SECTION = 82;
  private static final int RUN_SECTION = 83;
  private static final long STEP_NANOS = 20_000_000L;

  /** Election timeouts allowed for a repair, in addition to the wait for a digest pass. */
  private static final int REPAIR_TIMEOUTS = 100;

  /**
   * Only a leader starts a digest pass, so scrubs are retried after this many election timeouts.
   */
  private static final int SCRUB_RETRY_TIMEOUTS = 10;

  public static final FeatureKind KIND =
      new FeatureKind(Needs.any(FaultKind.ALTER), MemoryCorruptionFeature::new, RepairOracle.NAME)
          .drawing(MemoryCorruptionFeature::draw);

  static final Mark OUTVOTED =
      KIND.lateMark("replica outvoted", "a majority had another digest than an altered replica");

  private final RunContext context;
  private final World world;
  private final Prng prng;
  private final long timeoutNanos;
  private final RepairOracle oracle = new RepairOracle();

  /** The node whose memory is altered now; 0 for none. */
  private int victim;

  /** How long the victim crashes for after it detects the corruption; 0 for no crash. */
  private long downNanos;

  private MemoryCorruptionFeature(RunContext context) {
    this.context = context;
    world = context.world();
    prng = Planner.section(context.plan(), RUN_SECTION);
    timeoutNanos = context.plan().cluster().timing().electionTimeoutNanos();
    world.observe(this);
  }

  /**
   * Skips small memories, which may not fit a peer's snapshot, and SSTables, which hide the item.
   */
  private static Plan draw(Plan plan) {
    Prng prng = Planner.section(plan, PLAN_SECTION);
    if (!Needs.PEERS.test(plan)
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
    if (event != Trace.DAMAGE_FOUND || DamageLocation.of(first).part() != DamagedPart.STATE) {
      return;
    }
    if (node.id() == victim) {
      world.mark(OUTVOTED);
      crashInRepair(node.id());
    } else if (!node.wasDamaged() || victim != 0) {
      failOn(oracle.falsePositive(node, DamageLocation.of(first)));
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
    if (world.exempts(
        Exemption.NO_ALTERATION, context.plan().core() != context.plan().cluster().everyNode())) {
      return; // the others might lack a majority
    }
    for (Fault fault : context.plan().faults()) {
      if (fault.kind() == FaultKind.ALTER && context.isOn(RepairOracle.NAME)) {
        inject(fault);
      }
    }
  }

  private void inject(Fault fault) {
    int group = Math.max(1, fault.group());
    long bound = world.nowNanos() + SCRUB_RETRY_TIMEOUTS * timeoutNanos;
    while (quiescentVoters(group).isEmpty() && world.nowNanos() < bound) {
      world.runUntil(world.nowNanos() + STEP_NANOS);
    }
    List<SimNode> voters = quiescentVoters(group);
    if (world.exempts(Exemption.NO_ALTERATION, voters.size() < 3)) {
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
    context.oracles().expect(victim, altered);
    await(node, altered, voters);
    victim = 0;
    context.oracles().expect(0, null);
    world.operator().kill(node.id());
    world.operator().start(node.id());
    await(node, altered, List.of());
  }

  /** Waits for the repair. Requests scrubs unless the nodes scrub periodically. */
  private void await(SimNode node, AlteredItem altered, List<SimNode> scrubbing) {
    long periodNanos = context.plan().cluster().timing().scrubNanos();
    long bound = world.nowNanos() + 3 * periodNanos + REPAIR_TIMEOUTS * timeoutNanos;
    long nextScrubNanos = world.nowNanos();
    while (oracle.altered(node, altered) != null && world.nowNanos() < bound) {
      if (periodNanos == 0 && world.nowNanos() >= nextScrubNanos) {
        scrubbing.forEach(voter -> ScrubRequests.askOnce(world, voter.id(), isTaken -> {}));
        nextScrubNanos = world.nowNanos() + SCRUB_RETRY_TIMEOUTS * timeoutNanos;
      }
      world.runUntil(world.nowNanos() + STEP_NANOS);
    }
    failOn(oracle.altered(node, altered));
  }

  /**
   * The voters, leader first. Empty unless all replicas vote, have applied the leader's whole log,
   * and are connected. A replica that reaches only the victim can't decide who is right, and
   * reports that.
   */
  private List<SimNode> quiescentVoters(int group) {
    ReplicaView leader =
        context.core(group).stream().filter(ReplicaView::leads).findFirst().orElse(null);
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

  private void failOn(@Nullable Violation found) {
    if (found != null && context.isOn(RepairOracle.NAME)) {
      throw found;
    }
  }
}
