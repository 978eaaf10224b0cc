package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.Cue;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Harm;
import io.apexkv.sim.plan.Moment;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.Site;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Adds damage to the plan of a seed, and leaves its other faults as they are. Damage comes in
 * <em>episodes</em>: a disk goes bad, something makes the node look, and often the repair is hit
 * too.
 */
final class DamagePlanner {

  private static final long MILLI = 1_000_000L;

  /** Before it, few clusters have reached level 2. */
  private static final long BEGIN_NANOS = 800 * MILLI;

  private static final List<Harm> HARMS = List.of(Harm.values());

  /** The log has the most ways to heal, so its sites come twice. */
  private static final List<Site> SITES =
      List.of(
          Site.LAST_BATCH,
          Site.LAST_BATCH,
          Site.INNER_BATCH,
          Site.INNER_BATCH,
          Site.INNER_BATCH,
          Site.SEGMENT_HEAD,
          Site.UNUSED,
          Site.SPARE,
          Site.SUPERBLOCK,
          Site.OLDER_SUPERBLOCK,
          Site.SECOND_SUPERBLOCK,
          Site.OLDER_SECOND_SUPERBLOCK,
          Site.SNAPSHOT_HEADER,
          Site.SNAPSHOT_BODY,
          Site.SNAPSHOT_BODY,
          Site.OLDER_SNAPSHOT,
          Site.PARKED_HEADER,
          Site.PARKED_BODY);

  private static final List<Cue> AT_WORK =
      List.of(Cue.NONE, Cue.REPLICATING, Cue.COMMITTING, Cue.COMMITTING, Cue.SNAPSHOTTING);

  /** Whose disks go bad in a run. */
  private enum Victims {
    ONE,
    IN_TURN,
    TOGETHER
  }

  private final Plan plan;
  private final Prng prng;
  private final long electionNanos;
  private final List<Site> sites = new ArrayList<>();
  private final List<Fault> faults;

  private DamagePlanner(Plan plan) {
    this.plan = plan;
    prng = Planner.section(plan, 80);
    electionNanos = plan.cluster().timing().electionTimeoutNanos();
    faults = new ArrayList<>(plan.faults());
  }

  static Plan addTo(Plan plan) {
    return new DamagePlanner(plan).draw();
  }

  private Plan draw() {
    // Like kinds of faults, only some sites are on. So two of them meet more often.
    int onOfFour = 1 + (int) prng.below(4);
    sites.add(oneOf(SITES));
    SITES.stream().filter(site -> prng.chance(onOfFour, 4)).forEach(sites::add);
    Victims victims = oneOf(List.of(Victims.ONE, Victims.ONE, Victims.IN_TURN, Victims.TOGETHER));
    int victim = founder();
    long atNanos = BEGIN_NANOS + prng.below(1000 * MILLI);
    for (; atNanos < plan.safetyNanos(); atNanos += (3 + prng.below(12)) * electionNanos) {
      switch (victims) {
        case ONE -> episode(victim, atNanos);
        case IN_TURN -> episode(1 << prng.below(plan.cluster().nodes()), atNanos);
        case TOGETHER -> together(atNanos);
      }
    }
    faults.removeIf(
        fault -> fault.atNanos() >= plan.safetyNanos() && !plan.faults().contains(fault));
    faults.sort(Comparator.comparingLong(Fault::atNanos));
    Plan damaged = withScrubs().withFaults(faults, FaultKind.DAMAGE);
    boolean crashes = faults.stream().anyMatch(fault -> fault.kind() == FaultKind.CRASH);
    return crashes ? damaged.withFaults(faults, FaultKind.CRASH) : damaged;
  }

  /** Mostly, nodes read their files every few seconds. */
  private Plan withScrubs() {
    long periodNanos = prng.chance(1, 4) ? 0 : (1000 * MILLI) << prng.below(3);
    Cluster cluster = plan.cluster();
    return plan.with(cluster.with(cluster.timing().withScrubs(periodNanos)), plan.workload());
  }

  /** A majority or all, each in a place of its own. */
  private void together(long atNanos) {
    int nodes = prng.chance(1, 2) ? plan.cluster().everyNode() : 0;
    while (Integer.bitCount(nodes) <= plan.cluster().founders() / 2) {
      nodes |= founder();
    }
    long untilNanos = prng.chance(1, 2) ? atNanos : atNanos + downNanos();
    for (int left = nodes; left != 0; left &= left - 1) {
      damage(Integer.lowestOneBit(left), atNanos, untilNanos, Cue.NONE);
    }
    if (untilNanos == atNanos) {
      reveal(nodes, atNanos);
    }
  }

  private void episode(int node, long atNanos) {
    boolean isStopped = prng.chance(1, 2);
    long untilNanos = isStopped ? atNanos + downNanos() : atNanos;
    damage(node, atNanos, untilNanos, isStopped ? oneOf(AT_WORK) : Cue.NONE);
    if (prng.chance(1, 4)) {
      damage(node, atNanos, untilNanos, Cue.NONE);
    }
    if (!isStopped) {
      reveal(node, atNanos);
    }
    if (prng.chance(1, 3)) {
      crash(node, untilNanos, Cue.REPAIRING);
    } else if (prng.chance(1, 3)) {
      damage(node, untilNanos, untilNanos + prng.below(2) * downNanos(), Cue.REPAIRING);
    }
  }

  /** Running nodes crash, or are left alone with their damage. */
  private void reveal(int nodes, long atNanos) {
    long soonNanos = atNanos + 1 + prng.below(electionNanos >> prng.below(10));
    if (prng.chance(2, 3)) {
      crash(nodes, soonNanos, Cue.NONE);
    }
  }

  private void crash(int nodes, long atNanos, Cue cue) {
    int moment = oneOf(List.of(Moment.ANY, Moment.WRITING)).number();
    faults.add(
        new Fault(FaultKind.CRASH, atNanos, atNanos + downNanos(), nodes, 0, 0, moment, cue));
  }

  private void damage(int node, long atNanos, long untilNanos, Cue cue) {
    Site site = oneOf(sites);
    Harm harm = prng.chance(1, 4) ? Harm.FLIPPED : oneOf(HARMS);
    int magnitude = new PlannedDamage(harm, site, groupFor(site), 0).magnitude();
    faults.add(new Fault(FaultKind.DAMAGE, atNanos, untilNanos, node, 0, 0, magnitude, cue));
  }

  private int groupFor(Site site) {
    if (site.hasGroups() && !plan.keyspaces().isEmpty() && prng.chance(1, 2)) {
      return (int) Config.LOCAL_GROUP;
    }
    return site.hasGroups() && prng.chance(1, 6) ? 0 : PlannedDamage.ANY_GROUP;
  }

  private long downNanos() {
    return MILLI + prng.below((2 * electionNanos) >> prng.below(6));
  }

  private int founder() {
    return 1 << prng.below(plan.cluster().founders());
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get((int) prng.below(choices.size()));
  }
}
