package io.apexkv.sim.feature.healing;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.feature.parking.ParkingFeature;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.plan.CorruptionSite;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.FaultTrigger;
import io.apexkv.sim.plan.Moment;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.PlannedKeyspace;
import io.apexkv.sim.plan.Planner;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds disk corruption to a seed's plan, leaving its other faults unchanged. Corruption comes in
 * <em>episodes</em>: a disk is corrupted, something makes the node read it, and often another fault
 * interrupts the repair.
 */
final class CorruptionPlanner {

  private static final long MILLI = 1_000_000L;

  /** Few clusters have data before this time. */
  private static final long BEGIN_NANOS = 800 * MILLI;

  private static final List<CorruptionKind> CORRUPTION_KINDS = List.of(CorruptionKind.values());

  /** The WAL has the most repair paths, so its sites have more weight. */
  private static final List<CorruptionSite> SITES =
      List.of(
          CorruptionSite.LAST_BATCH,
          CorruptionSite.LAST_BATCH,
          CorruptionSite.INNER_BATCH,
          CorruptionSite.INNER_BATCH,
          CorruptionSite.INNER_BATCH,
          CorruptionSite.SEGMENT_HEAD,
          CorruptionSite.UNUSED,
          CorruptionSite.SPARE,
          CorruptionSite.SUPERBLOCK,
          CorruptionSite.OLDER_SUPERBLOCK,
          CorruptionSite.SECOND_SUPERBLOCK,
          CorruptionSite.OLDER_SECOND_SUPERBLOCK,
          CorruptionSite.SNAPSHOT_HEADER,
          CorruptionSite.SNAPSHOT_BODY,
          CorruptionSite.SNAPSHOT_BODY,
          CorruptionSite.OLDER_SNAPSHOT);

  private static final List<CorruptionSite> FIRST_SUPERBLOCK =
      List.of(CorruptionSite.SUPERBLOCK, CorruptionSite.OLDER_SUPERBLOCK);
  private static final List<CorruptionSite> SECOND_SUPERBLOCK =
      List.of(CorruptionSite.SECOND_SUPERBLOCK, CorruptionSite.OLDER_SECOND_SUPERBLOCK);
  private static final List<CorruptionSite> LOG_IN_USE =
      List.of(
          CorruptionSite.LAST_BATCH,
          CorruptionSite.INNER_BATCH,
          CorruptionSite.SEGMENT_HEAD,
          CorruptionSite.UNUSED);
  private static final List<CorruptionSite> NEWEST_SNAPSHOT =
      List.of(CorruptionSite.SNAPSHOT_HEADER, CorruptionSite.SNAPSHOT_BODY, CorruptionSite.TABLE);

  private static final List<FaultTrigger> AT_WORK =
      List.of(
          FaultTrigger.NONE,
          FaultTrigger.REPLICATING,
          FaultTrigger.COMMITTING,
          FaultTrigger.COMMITTING,
          FaultTrigger.SNAPSHOTTING);

  /** Which nodes' disks are corrupted in a run. */
  private enum Victims {
    ONE,
    IN_TURN,
    TOGETHER
  }

  private final Plan plan;
  private final Prng prng;
  private final Prng targetPrng;
  private final long electionNanos;
  private final List<CorruptionSite> sites = new ArrayList<>();
  private final List<Fault> faults = new ArrayList<>();

  /**
   * Whether the corruption is injected even if it may stop the cluster. A run that stops is checked
   * only for safety, so nine plans of ten have only {@linkplain PlannedDamage#repairable
   * repairable} corruption, apart from {@link #corruptTablesOfAllNodes}.
   */
  private final boolean mayStop;

  /** Whether the corruption also aims at data that has no other copy. */
  private final boolean allowsUnrepairable;

  private CorruptionPlanner(Plan plan, Prng targetPrng) {
    this.plan = plan;
    this.targetPrng = targetPrng;
    prng = Planner.section(plan, 80);
    electionNanos = plan.cluster().timing().electionTimeoutNanos();
    long risk = targetPrng.below(20);
    mayStop = risk < 2 && !losesMajority();
    allowsUnrepairable = risk == 0 && mayStop;
  }

  /** The survivors of a lost majority have the only copies, so all damage must be repairable. */
  private boolean losesMajority() {
    return Needs.any(FaultKind.REFOUND).test(plan);
  }

  static Plan addTo(Plan plan) {
    Prng targetPrng = Planner.section(plan, 81);
    return new CorruptionPlanner(
            targetPrng.chance(1, 5) ? ParkingFeature.addTo(plan) : plan, targetPrng)
        .draw();
  }

  private Plan draw() {
    Plan base = withScrubs();
    if (targetPrng.chance(1, 2) && canLoseLog() && !Needs.SMALL_LOG.test(plan)) {
      faults.addAll(BareQuorumScenarios.draw(plan, targetPrng, BEGIN_NANOS, allowsUnrepairable));
      base = targetPrng.chance(1, 2) ? withLongLog(base) : base;
    } else {
      episodes(damageParked());
    }
    if (Needs.TABLES.test(plan) && canLoseLog()) {
      corruptTables();
    }
    if (!mayStop) {
      faults.replaceAll(CorruptionPlanner::repairable);
    }
    // Range repair exists for corruption on every node, so none of this is withheld.
    if (Needs.TABLES.test(plan)
        && canLoseLog()
        && !losesMajority()
        && (prng.chance(1, 2) || mayStop)) {
      corruptTablesOfAllNodes();
    }
    faults.removeIf(fault -> fault.atNanos() >= plan.safetyNanos());
    return base.plus(faults);
  }

  private static Fault repairable(Fault fault) {
    return fault.kind() == FaultKind.DAMAGE
        ? fault.withMagnitude(PlannedDamage.of(fault.magnitude()).repairable().magnitude())
        : fault;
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
          node,
          atNanos,
          atNanos,
          FaultTrigger.NONE,
          CorruptionSite.TABLE,
          prng.chance(1, 2) ? CorruptionKind.FLIPPED : corruptionKind());
    }
  }

  /** One sector on each node at a time, which usually leaves every key an intact copy. */
  private void corruptTablesOfAllNodes() {
    List<CorruptionKind> kinds =
        List.of(CorruptionKind.FLIPPED, CorruptionKind.ZEROED, CorruptionKind.UNREADABLE);
    for (long left = 1 + prng.below(3); left > 0; left--) {
      long atNanos = plan.safetyNanos() / 2 + prng.below(plan.safetyNanos() / 2);
      int group =
          !plan.keyspaces().isEmpty() && prng.chance(2, 3)
              ? (int) Config.LOCAL_GROUP
              : PlannedDamage.ANY_GROUP;
      for (int node = 0; node < plan.cluster().founders(); node++) {
        int magnitude = new PlannedDamage(oneOf(kinds), CorruptionSite.TABLE, group, 0).magnitude();
        faults.add(
            new Fault(
                FaultKind.DAMAGE, atNanos, atNanos, 1 << node, 0, 0, magnitude, FaultTrigger.NONE));
      }
    }
  }

  /** Retains more log, because a hole that a snapshot covers needs no repair. */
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
    // As with fault kinds, only some sites are enabled, so two of them coincide more often.
    int onOfFour = 1 + (int) prng.below(4);
    List<CorruptionSite> allowed = allowedSites();
    sites.add(oneOf(allowed));
    allowed.stream().filter(site -> prng.chance(onOfFour, 4)).forEach(sites::add);
    Victims victims =
        mayStop
            ? Victims.TOGETHER
            : oneOf(List.of(Victims.ONE, Victims.ONE, Victims.IN_TURN, Victims.TOGETHER));
    if (!allowsUnrepairable && !plan.keyspaces().isEmpty()) {
      victims = Victims.ONE; // two servers that refill wait for each other
    }
    int victim = founder();
    long atNanos = beginNanos + prng.below(1000 * MILLI);
    for (; atNanos < plan.safetyNanos(); atNanos += (3 + prng.below(12)) * electionNanos) {
      // Sooner or later, damage on a majority stops a group.
      boolean isEarly = !allowsUnrepairable && atNanos < plan.safetyNanos() - 12 * electionNanos;
      switch (victims == Victims.TOGETHER && isEarly ? Victims.IN_TURN : victims) {
        case ONE -> episode(victim, atNanos);
        case IN_TURN -> episode(1 << prng.below(plan.cluster().nodes()), atNanos);
        case TOGETHER -> corruptMajority(atNanos);
      }
    }
  }

  /** A repairable run spares one superblock file, and all data that has no other copy. */
  private List<CorruptionSite> allowedSites() {
    List<CorruptionSite> allowed = new ArrayList<>(SITES);
    allowed.addAll(
        Needs.TABLES.test(plan)
            ? List.of(CorruptionSite.TABLE, CorruptionSite.TABLE, CorruptionSite.TABLE)
            : List.of());
    if (!allowsUnrepairable) {
      allowed.removeAll(targetPrng.chance(1, 2) ? FIRST_SUPERBLOCK : SECOND_SUPERBLOCK);
      allowed.removeAll(canLoseLog() ? List.of() : LOG_IN_USE);
      allowed.removeAll(plan.cluster().founders() > 1 ? List.of() : NEWEST_SNAPSHOT);
    }
    return allowed;
  }

  /**
   * Corrupts parked files. Only the leader of a partitioned group parks entries, and a snapshot
   * soon removes the file, so this fault waits for a trigger. Returns when other corruption may
   * begin.
   */
  private long damageParked() {
    Fault partition =
        plan.faults().stream()
            .filter(fault -> fault.kind() == FaultKind.GROUP_CUT)
            .findFirst()
            .orElse(null);
    if (partition == null) {
      return BEGIN_NANOS;
    }
    for (long atNanos :
        new long[] {partition.atNanos(), (partition.atNanos() + partition.untilNanos()) / 2}) {
      CorruptionSite site =
          targetPrng.chance(1, 3) ? CorruptionSite.PARKED_HEADER : CorruptionSite.PARKED_BODY;
      int magnitude = new PlannedDamage(oneOf(CORRUPTION_KINDS), site).magnitude();
      long untilNanos = atNanos + targetPrng.below(2) * downNanos();
      faults.add(
          new Fault(
              FaultKind.DAMAGE, atNanos, untilNanos, 0, 1, 0, magnitude, FaultTrigger.PARKED));
    }
    return targetPrng.chance(1, 2) ? BEGIN_NANOS : partition.untilNanos();
  }

  /** Enables a scrub every few seconds in most plans. */
  private Plan withScrubs() {
    long periodNanos = prng.chance(1, 4) ? 0 : (1000 * MILLI) << prng.below(3);
    Cluster cluster = plan.cluster();
    return plan.with(cluster.with(cluster.timing().withScrubs(periodNanos)), plan.workload());
  }

  /** Corrupts a majority or all nodes, each at its own site. Usually only one loses its log. */
  private void corruptMajority(long atNanos) {
    int nodes = prng.chance(1, 2) ? plan.cluster().everyNode() : 0;
    while (Integer.bitCount(nodes) <= plan.cluster().founders() / 2) {
      nodes |= founder();
    }
    long untilNanos = prng.chance(1, 2) ? atNanos : atNanos + downNanos();
    for (int left = nodes; left != 0; left &= left - 1) {
      int node = Integer.lowestOneBit(left);
      CorruptionSite site = oneOf(sites);
      if (allowsUnrepairable || left == nodes || !LOG_IN_USE.contains(site)) {
        damage(node, atNanos, untilNanos, FaultTrigger.NONE, site, corruptionKind());
      } else {
        damage(
            node,
            atNanos,
            untilNanos,
            FaultTrigger.NONE,
            CorruptionSite.INNER_BATCH,
            CorruptionKind.FLIPPED);
      }
    }
    if (untilNanos == atNanos) {
      reveal(nodes, atNanos);
    }
  }

  private void episode(int node, long atNanos) {
    boolean isStopped = prng.chance(1, 2);
    long untilNanos = isStopped ? atNanos + downNanos() : atNanos;
    damage(node, atNanos, untilNanos, isStopped ? oneOf(AT_WORK) : FaultTrigger.NONE);
    if (prng.chance(1, 4)) {
      damage(node, atNanos, untilNanos, FaultTrigger.NONE);
    }
    if (!isStopped) {
      reveal(node, atNanos);
    }
    if (!plan.keyspaces().isEmpty() && targetPrng.chance(1, 2)) {
      slowRefill(node, untilNanos);
    }
    if (prng.chance(1, 3)) {
      crash(node, untilNanos, FaultTrigger.REPAIRING);
    } else if (prng.chance(1, 3)) {
      damage(node, untilNanos, untilNanos + prng.below(2) * downNanos(), FaultTrigger.REPAIRING);
    }
  }

  /** Slows the disk, so that clients query the empty copy while it is being refilled. */
  private void slowRefill(int node, long atNanos) {
    long untilNanos = atNanos + 6 * electionNanos;
    faults.add(
        new Fault(
            FaultKind.SLOW_DISK, atNanos, untilNanos, node, 0, 0, 100, FaultTrigger.REPAIRING));
  }

  /**
   * Usually crashes the nodes, so that recovery reads the corruption. Otherwise it stays latent.
   */
  private void reveal(int nodes, long atNanos) {
    long soonNanos = atNanos + 1 + prng.below(electionNanos >> prng.below(10));
    if (prng.chance(2, 3)) {
      crash(nodes, soonNanos, FaultTrigger.NONE);
    }
  }

  private void crash(int nodes, long atNanos, FaultTrigger trigger) {
    int moment = oneOf(List.of(Moment.ANY, Moment.WRITING)).number();
    faults.add(
        new Fault(FaultKind.CRASH, atNanos, atNanos + downNanos(), nodes, 0, 0, moment, trigger));
  }

  private void damage(int node, long atNanos, long untilNanos, FaultTrigger trigger) {
    damage(node, atNanos, untilNanos, trigger, oneOf(sites), corruptionKind());
  }

  private CorruptionKind corruptionKind() {
    return prng.chance(1, 4) ? CorruptionKind.FLIPPED : oneOf(CORRUPTION_KINDS);
  }

  private void damage(
      int node,
      long atNanos,
      long untilNanos,
      FaultTrigger trigger,
      CorruptionSite site,
      CorruptionKind corruptionKind) {
    int magnitude = new PlannedDamage(corruptionKind, site, groupFor(site), 0).magnitude();
    faults.add(new Fault(FaultKind.DAMAGE, atNanos, untilNanos, node, 0, 0, magnitude, trigger));
  }

  private int groupFor(CorruptionSite site) {
    if (site.hasGroups()
        && !plan.keyspaces().isEmpty()
        && (allowsUnrepairable || canLoseLog())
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
