package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.plan.CorruptionSite;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.PlannedDamage;
import java.util.ArrayList;
import java.util.List;

/**
 * Fault sequences that corrupt entries stored on only a bare quorum. Only then do the rules for
 * voting and hole repair matter: a <em>victim</em> loses the entries, and is left with the
 * <em>laggards</em> that never had them, while the other <em>holders</em> are down.
 */
final class BareQuorumScenarios {

  private static final long RESTART_NANOS = 3_000_000L;

  /** Election timeouts for which the holders are down. */
  private static final int DOWN_TIMEOUTS = 5;

  /** Election timeouts that the longest scenario takes. */
  private static final int SCENARIO_TIMEOUTS = 11;

  /** Election timeouts for the final scenario, which stops a group. */
  private static final int STOP_TIMEOUTS = 4;

  private final Plan plan;
  private final Prng prng;
  private final long timeoutNanos;
  private final List<Fault> faults = new ArrayList<>();

  // The current scenario. Node sets are bit masks.
  private long nowNanos;
  private int group;
  private int laggards;
  private int victim;
  private int holders;

  private BareQuorumScenarios(Plan plan, Prng prng) {
    this.plan = plan;
    this.prng = prng;
    timeoutNanos = plan.cluster().timing().electionTimeoutNanos();
  }

  /** Generates consecutive scenarios. Requires at least three founding servers. */
  static List<Fault> draw(Plan plan, Prng prng, long beginNanos, boolean mayStop) {
    return new BareQuorumScenarios(plan, prng).draw(beginNanos, mayStop);
  }

  private List<Fault> draw(long beginNanos, boolean mayStop) {
    boolean endsInStop = mayStop && plan.cluster().founders() == 3;
    long endNanos = plan.safetyNanos() - (endsInStop ? STOP_TIMEOUTS * timeoutNanos : 0);
    long lastNanos = endNanos - SCENARIO_TIMEOUTS * timeoutNanos;
    for (nowNanos = beginNanos; nowNanos < lastNanos; nowNanos += 2 * timeoutNanos) {
      assignRoles();
      switch ((int) prng.below(3)) {
        case 0 -> hole();
        case 1 -> holeBesideDeposedLeader();
        default -> crashAfterTruncation();
      }
    }
    if (endsInStop) {
      nowNanos = endNanos;
      assignRoles();
      allLose();
    }
    return faults;
  }

  private void assignRoles() {
    int founders = plan.cluster().founders();
    group = 1 + (int) prng.below(plan.cluster().groups());
    holders = (1 << founders) - 1;
    victim = takeHolder();
    laggards = 0;
    for (int left = (founders - 1) / 2; left > 0; left--) {
      laggards |= takeHolder();
    }
  }

  private int takeHolder() {
    int node = 0;
    while (node == 0) {
      node = holders & 1 << prng.below(plan.cluster().founders());
    }
    holders &= ~node;
    return node;
  }

  /** The victim must not vote for a laggard. */
  private void hole() {
    addAndAdvance(FaultKind.PARTITION, laggards, timeoutNanos / 2 + prng.below(timeoutNanos));
    damage(victim, CorruptionKind.FLIPPED, PlannedDamage.ANY_GROUP);
    crashHolders();
  }

  /** A laggard has led, and has other entries where the victim has its holes. */
  private void holeBesideDeposedLeader() {
    addAndAdvance(FaultKind.TRANSFER, Integer.lowestOneBit(laggards), timeoutNanos);
    addAndAdvance(FaultKind.PARTITION, laggards, 3 * timeoutNanos);
    damage(victim, CorruptionKind.FLIPPED, group);
    crashHolders();
  }

  /** The victim truncates its log on hearing a leader, and crashes before it refetches entries. */
  private void crashAfterTruncation() {
    addAndAdvance(FaultKind.TRANSFER, Integer.lowestOneBit(holders), timeoutNanos);
    addAndAdvance(FaultKind.GROUP_CUT, laggards, timeoutNanos);
    damage(victim, CorruptionKind.TRUNCATED, group);
    addAndAdvance(FaultKind.GROUP_CUT, laggards | victim, 2 * timeoutNanos);
    add(FaultKind.CRASH, victim, RESTART_NANOS, 0);
    crashHolders();
  }

  /** The group must stop. A laggard leads another group, so the others hear it and truncate. */
  private void allLose() {
    if (plan.cluster().groups() > 1) {
      addAndAdvance(FaultKind.TRANSFER, Integer.lowestOneBit(laggards), timeoutNanos);
      group = 1 + group % plan.cluster().groups();
    }
    addAndAdvance(FaultKind.TRANSFER, victim, timeoutNanos);
    addAndAdvance(FaultKind.GROUP_CUT, laggards, timeoutNanos);
    damage(victim | holders, CorruptionKind.TRUNCATED, group);
  }

  private void crashHolders() {
    addAndAdvance(FaultKind.CRASH, holders, DOWN_TIMEOUTS * timeoutNanos);
  }

  private void damage(int nodes, CorruptionKind corruption, int ofGroup) {
    PlannedDamage damage = new PlannedDamage(corruption, CorruptionSite.SCARCE_BATCH, ofGroup, 0);
    add(FaultKind.DAMAGE, nodes, RESTART_NANOS, damage.magnitude());
  }

  /** Adds a fault, and advances the scenario's time to the fault's end. */
  private void addAndAdvance(FaultKind kind, int nodes, long nanos) {
    add(kind, nodes, nanos, 0);
    nowNanos += nanos;
  }

  private void add(FaultKind kind, int nodes, long nanos, int magnitude) {
    faults.add(new Fault(kind, nowNanos, nowNanos + nanos, nodes, group, 0, magnitude));
  }
}
