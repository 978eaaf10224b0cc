package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.feature.parking.ParkingFeature;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.Cue;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Harm;
import io.apexkv.sim.plan.Moment;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.PlannedKeyspace;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.Site;
import java.util.ArrayList;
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
          Site.OLDER_SNAPSHOT);

  private static final List<Site> FIRST_SUPERBLOCK =
      List.of(Site.SUPERBLOCK, Site.OLDER_SUPERBLOCK);
  private static final List<Site> SECOND_SUPERBLOCK =
      List.of(Site.SECOND_SUPERBLOCK, Site.OLDER_SECOND_SUPERBLOCK);
  private static final List<Site> LOG_IN_USE =
      List.of(Site.LAST_BATCH, Site.INNER_BATCH, Site.SEGMENT_HEAD, Site.UNUSED);
  private static final List<Site> NEWEST_SNAPSHOT =
      List.of(Site.SNAPSHOT_HEADER, Site.SNAPSHOT_BODY, Site.TABLE);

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
  private final Prng aims;
  private final long electionNanos;
  private final List<Site> sites = new ArrayList<>();
  private final List<Fault> faults = new ArrayList<>();

  /**
   * Whether damage may be such that no repair is allowed. A run that stops owes only safety, so few
   * seeds are reckless.
   */
  private final boolean isReckless;

  private DamagePlanner(Plan plan, Prng aims) {
    this.plan = plan;
    this.aims = aims;
    prng = Planner.section(plan, 80);
    electionNanos = plan.cluster().timing().electionTimeoutNanos();
    isReckless = aims.chance(1, plan.cluster().isUnsafe() ? 2 : 6);
  }

  static Plan addTo(Plan plan) {
    Prng aims = Planner.section(plan, 81);
    return new DamagePlanner(aims.chance(1, 5) ? ParkingFeature.addTo(plan) : plan, aims).draw();
  }

  private Plan draw() {
    Plan base = withScrubs();
    if (aims.chance(1, 2) && canLoseLog() && !Needs.SMALL_LOG.test(plan)) {
      faults.addAll(ThinMajorities.draw(plan, aims, BEGIN_NANOS));
      base = aims.chance(1, 2) ? withLongLog(base) : base;
    } else {
      episodes(damageParked());
    }
    if (Needs.TABLES.test(plan) && canLoseLog()) {
      corruptTables();
    }
    faults.removeIf(fault -> fault.atNanos() >= plan.safetyNanos());
    return base.plus(faults);
  }

  /** Compaction soon replaces a table, so it takes several tries until a read meets the damage. */
  private void corruptTables() {
    int node =
        faults.stream()
            .filter(fault -> fault.kind() == FaultKind.DAMAGE && fault.nodes() != 0)
            .mapToInt(fault -> Integer.lowestOneBit(fault.nodes()))
            .findFirst()
            .orElseGet(this::founder);
    for (long left = 2 + prng.below(6); left > 0; left--) {
      long atNanos = BEGIN_NANOS + prng.below(plan.safetyNanos() - BEGIN_NANOS);
      damage(
          node, atNanos, atNanos, Cue.NONE, Site.TABLE, prng.chance(1, 2) ? Harm.FLIPPED : harm());
    }
  }

  /** A hole that a snapshot covers needs no fill. */
  private static Plan withLongLog(Plan plan) {
    Limits limits = plan.cluster().limits();
    Limits longer = limits.but().keptLogBytes(Math.max(limits.keptLogBytes(), 4L << 20)).build();
    return plan.with(plan.cluster().with(longer), plan.workload());
  }

  /**
   * Whether peers can make up for a lost log, with the copies of keyspaces in it. After a crash
   * with unsafe durability they need every vote.
   */
  private boolean canLoseLog() {
    return plan.cluster().founders() >= 3
        && !plan.cluster().isUnsafe()
        && plan.keyspaces().stream().noneMatch(PlannedKeyspace::hasQuorumOfOne);
  }

  private void episodes(long beginNanos) {
    // Like kinds of faults, only some sites are on. So two of them meet more often.
    int onOfFour = 1 + (int) prng.below(4);
    List<Site> allowed = allowedSites();
    sites.add(oneOf(allowed));
    allowed.stream().filter(site -> prng.chance(onOfFour, 4)).forEach(sites::add);
    Victims victims = oneOf(List.of(Victims.ONE, Victims.ONE, Victims.IN_TURN, Victims.TOGETHER));
    if (!isReckless && !plan.keyspaces().isEmpty()) {
      victims = Victims.ONE; // two servers that refill wait for each other
    }
    int victim = founder();
    long atNanos = beginNanos + prng.below(1000 * MILLI);
    for (; atNanos < plan.safetyNanos(); atNanos += (3 + prng.below(12)) * electionNanos) {
      // Sooner or later, damage on a majority stops a group.
      boolean isEarly = !isReckless && atNanos < plan.safetyNanos() - 12 * electionNanos;
      switch (victims == Victims.TOGETHER && isEarly ? Victims.IN_TURN : victims) {
        case ONE -> episode(victim, atNanos);
        case IN_TURN -> episode(1 << prng.below(plan.cluster().nodes()), atNanos);
        case TOGETHER -> together(atNanos);
      }
    }
  }

  /**
   * Unless it is reckless, a seed spares one file of the superblock, and what has no other copy.
   */
  private List<Site> allowedSites() {
    List<Site> allowed = new ArrayList<>(SITES);
    allowed.addAll(
        Needs.TABLES.test(plan) ? List.of(Site.TABLE, Site.TABLE, Site.TABLE) : List.of());
    if (!isReckless) {
      allowed.removeAll(aims.chance(1, 2) ? FIRST_SUPERBLOCK : SECOND_SUPERBLOCK);
      allowed.removeAll(canLoseLog() ? List.of() : LOG_IN_USE);
      allowed.removeAll(plan.cluster().founders() > 1 ? List.of() : NEWEST_SNAPSHOT);
    }
    return allowed;
  }

  /**
   * Only the leader of a group that is cut parks, and soon a snapshot ends the file. So this damage
   * waits for its cue. Returns when other damage may begin.
   */
  private long damageParked() {
    Fault cut =
        plan.faults().stream()
            .filter(fault -> fault.kind() == FaultKind.GROUP_CUT)
            .findFirst()
            .orElse(null);
    if (cut == null) {
      return BEGIN_NANOS;
    }
    for (long atNanos : new long[] {cut.atNanos(), (cut.atNanos() + cut.untilNanos()) / 2}) {
      Site site = aims.chance(1, 3) ? Site.PARKED_HEADER : Site.PARKED_BODY;
      int magnitude = new PlannedDamage(oneOf(HARMS), site).magnitude();
      long untilNanos = atNanos + aims.below(2) * downNanos();
      faults.add(new Fault(FaultKind.DAMAGE, atNanos, untilNanos, 0, 1, 0, magnitude, Cue.PARKED));
    }
    return aims.chance(1, 2) ? BEGIN_NANOS : cut.untilNanos();
  }

  /** Mostly, nodes read their files every few seconds. */
  private Plan withScrubs() {
    long periodNanos = prng.chance(1, 4) ? 0 : (1000 * MILLI) << prng.below(3);
    Cluster cluster = plan.cluster();
    return plan.with(cluster.with(cluster.timing().withScrubs(periodNanos)), plan.workload());
  }

  /** A majority or all, each in a place of its own. Mostly only one of them loses its log. */
  private void together(long atNanos) {
    int nodes = prng.chance(1, 2) ? plan.cluster().everyNode() : 0;
    while (Integer.bitCount(nodes) <= plan.cluster().founders() / 2) {
      nodes |= founder();
    }
    long untilNanos = prng.chance(1, 2) ? atNanos : atNanos + downNanos();
    for (int left = nodes; left != 0; left &= left - 1) {
      int node = Integer.lowestOneBit(left);
      Site site = oneOf(sites);
      if (isReckless || left == nodes || !LOG_IN_USE.contains(site)) {
        damage(node, atNanos, untilNanos, Cue.NONE, site, harm());
      } else {
        damage(node, atNanos, untilNanos, Cue.NONE, Site.INNER_BATCH, Harm.FLIPPED);
      }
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
    if (!plan.keyspaces().isEmpty() && aims.chance(1, 2)) {
      slowRefill(node, untilNanos);
    }
    if (prng.chance(1, 3)) {
      crash(node, untilNanos, Cue.REPAIRING);
    } else if (prng.chance(1, 3)) {
      damage(node, untilNanos, untilNanos + prng.below(2) * downNanos(), Cue.REPAIRING);
    }
  }

  /** A refill takes long enough for clients to ask the empty copy. */
  private void slowRefill(int node, long atNanos) {
    long untilNanos = atNanos + 6 * electionNanos;
    faults.add(new Fault(FaultKind.SLOW_DISK, atNanos, untilNanos, node, 0, 0, 100, Cue.REPAIRING));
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
    damage(node, atNanos, untilNanos, cue, oneOf(sites), harm());
  }

  private Harm harm() {
    return prng.chance(1, 4) ? Harm.FLIPPED : oneOf(HARMS);
  }

  private void damage(int node, long atNanos, long untilNanos, Cue cue, Site site, Harm harm) {
    int magnitude = new PlannedDamage(harm, site, groupFor(site), 0).magnitude();
    faults.add(new Fault(FaultKind.DAMAGE, atNanos, untilNanos, node, 0, 0, magnitude, cue));
  }

  private int groupFor(Site site) {
    if (site.hasGroups()
        && !plan.keyspaces().isEmpty()
        && (isReckless || canLoseLog())
        && prng.chance(1, 2)) {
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
