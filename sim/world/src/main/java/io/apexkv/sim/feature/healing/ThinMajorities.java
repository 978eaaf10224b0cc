package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Harm;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.Site;
import java.util.ArrayList;
import java.util.List;

/**
 * Aims damage at entries that only the least majority has. The rules for votes and fills matter
 * only then: a <em>victim</em> loses such entries, and is left alone with the <em>laggards</em>
 * that never had them, while the other <em>holders</em> are down.
 */
final class ThinMajorities {

  private static final long RESTART_NANOS = 3_000_000L;

  /** Election timeouts for which the holders are down. */
  private static final int AWAY_TIMEOUTS = 5;

  /** Election timeouts that the longest story takes. */
  private static final int STORY_TIMEOUTS = 11;

  /** The same for the one that stops a group. It comes last. */
  private static final int STOP_TIMEOUTS = 4;

  private final Plan plan;
  private final Prng prng;
  private final long timeoutNanos;
  private final List<Fault> faults = new ArrayList<>();

  // The present story; nodes are a bit each.
  private long nowNanos;
  private int group;
  private int laggards;
  private int victim;
  private int holders;

  private ThinMajorities(Plan plan, Prng prng) {
    this.plan = plan;
    this.prng = prng;
    timeoutNanos = plan.cluster().timing().electionTimeoutNanos();
  }

  /** Stories one after the other, for three founders or more. */
  static List<Fault> draw(Plan plan, Prng prng, long beginNanos) {
    return new ThinMajorities(plan, prng).draw(beginNanos);
  }

  private List<Fault> draw(long beginNanos) {
    boolean endsInStop = prng.chance(1, 3) && plan.cluster().founders() == 3;
    long endNanos = plan.safetyNanos() - (endsInStop ? STOP_TIMEOUTS * timeoutNanos : 0);
    long lastNanos = endNanos - STORY_TIMEOUTS * timeoutNanos;
    for (nowNanos = beginNanos; nowNanos < lastNanos; nowNanos += 2 * timeoutNanos) {
      cast();
      switch ((int) prng.below(3)) {
        case 0 -> hole();
        case 1 -> holeBesideDeposedLeader();
        default -> crashAfterCut();
      }
    }
    if (endsInStop) {
      nowNanos = endNanos;
      cast();
      allLose();
    }
    return faults;
  }

  private void cast() {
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
    pass(FaultKind.PARTITION, laggards, timeoutNanos / 2 + prng.below(timeoutNanos));
    damage(victim, Harm.FLIPPED, PlannedDamage.ANY_GROUP);
    leaveAlone();
  }

  /** A laggard has led, and has other entries where the victim has its holes. */
  private void holeBesideDeposedLeader() {
    pass(FaultKind.TRANSFER, Integer.lowestOneBit(laggards), timeoutNanos);
    pass(FaultKind.PARTITION, laggards, 3 * timeoutNanos);
    damage(victim, Harm.FLIPPED, group);
    leaveAlone();
  }

  /** The victim hears a leader and cuts its log, but crashes before it has the entries again. */
  private void crashAfterCut() {
    pass(FaultKind.TRANSFER, Integer.lowestOneBit(holders), timeoutNanos);
    pass(FaultKind.GROUP_CUT, laggards, timeoutNanos);
    damage(victim, Harm.TRUNCATED, group);
    pass(FaultKind.GROUP_CUT, laggards | victim, 2 * timeoutNanos);
    add(FaultKind.CRASH, victim, RESTART_NANOS, 0);
    leaveAlone();
  }

  /** The group must stop. A laggard leads another one, so the others hear a leader and cut. */
  private void allLose() {
    if (plan.cluster().groups() > 1) {
      pass(FaultKind.TRANSFER, Integer.lowestOneBit(laggards), timeoutNanos);
      group = 1 + group % plan.cluster().groups();
    }
    pass(FaultKind.TRANSFER, victim, timeoutNanos);
    pass(FaultKind.GROUP_CUT, laggards, timeoutNanos);
    damage(victim | holders, Harm.TRUNCATED, group);
  }

  private void leaveAlone() {
    pass(FaultKind.CRASH, holders, AWAY_TIMEOUTS * timeoutNanos);
  }

  private void damage(int nodes, Harm harm, int ofGroup) {
    PlannedDamage damage = new PlannedDamage(harm, Site.SCARCE_BATCH, ofGroup, 0);
    add(FaultKind.DAMAGE, nodes, RESTART_NANOS, damage.magnitude());
  }

  /** The story goes on when this fault has ended. */
  private void pass(FaultKind kind, int nodes, long nanos) {
    add(kind, nodes, nanos, 0);
    nowNanos += nanos;
  }

  private void add(FaultKind kind, int nodes, long nanos, int magnitude) {
    faults.add(new Fault(kind, nowNanos, nowNanos + nanos, nodes, group, 0, magnitude));
  }
}
