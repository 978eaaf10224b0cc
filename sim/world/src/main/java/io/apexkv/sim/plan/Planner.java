package io.apexkv.sim.plan;

import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.ReadLeaseMode;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.DelayShape;
import io.apexkv.sim.event.Latency;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.event.Purpose;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes a plan from a seed. Each section of the plan and each kind of fault has its own random
 * generator. So a change in one leaves the others as they were.
 */
public final class Planner {

  private static final long MICRO = 1_000L;
  private static final long MILLI = 1_000_000L;
  private static final long SECOND = 1_000_000_000L;

  private static final int CHUNK_BYTES = 64 << 10;

  /** A kernel's memory, unless it is to be filled. */
  static final int MEMORY_CHUNKS = 1024;

  /** Log between the snapshots of a group: a dozen batches. */
  static final long MANY_SNAPSHOTS_BYTES = 64 << 10;

  /** Enough for the map of five founders. */
  private static final int MAP_BYTES = 512;

  /** Enough for all clients that mean well. */
  private static final int SESSIONS = 64;

  /** Nobody is idle for so long in a run, but many are for a hundredth of it. */
  private static final long SESSION_MILLIS = 100_000;

  /** Few seeds draw more, but they would take most of a campaign's time. */
  private static final long USUAL_OPERATIONS_A_SECOND = 2_000;

  /** Not every plan is this dense, because expiry and idle timers need pauses between requests. */
  private static final int MAX_PACE = 6;

  /** The fault kinds that are enabled one by one. The others follow from swarm options. */
  public static final List<FaultKind> SWARM_FAULTS =
      Stream.of(FaultKind.values())
          .filter(
              kind ->
                  switch (kind) {
                    case UNEVEN_MEMORY, UPGRADE, DAMAGE, GROUP_CUT, ALTER -> false;
                    default -> !kind.isChange();
                  })
          .toList();

  private Planner() {}

  /** The plan of a recipe, before features add to it. */
  public static Plan base(SwarmConfig recipe) {
    long seed = recipe.seed();
    Luck luck = new Luck(seed);
    Luck limits = recipe.luckOf(PlanParameter.LIMITS);
    Luck load = recipe.luckOf(PlanParameter.WORKLOAD);
    Luck schedule = recipe.luckOf(PlanParameter.SCHEDULE);
    PlanOverrides overrides = recipe.overrides();
    Profile profile = overrides.profile();
    Cluster cluster = cluster(section(limits, 1), recipe);
    Prng phases = section(luck, 4);
    // A second with tables costs about twice the CPU time, so those runs are shorter and lighter.
    boolean hasTables = recipe.has(SwarmOption.TABLES);
    long safetyNanos =
        overrides.valueOr(PlanParameter.FAULT_MS, (5 + phases.below(hasTables ? 4 : 7)) * 1000)
            * MILLI;
    boolean changes = recipe.changesCluster();
    List<Fault> story = List.of();
    if (changes) {
      ChangePlanner planner =
          new ChangePlanner(
              new Prng(recipe.luckOf(PlanParameter.MEMBERSHIP).draw(Purpose.MEMBERSHIP, 0, 0, 0)),
              cluster,
              safetyNanos,
              recipe);
      story = planner.plan();
      cluster = planner.cluster();
    }
    if (recipe.has(SwarmOption.GOSSIP)) {
      cluster = cluster.with(ChangePlanner.GOSSIP);
    }
    Workload workload =
        workload(section(load, 2), section(load, 7), cluster, profile.focus())
            .withActivities(ExtraWorkload.of(recipe, section(luck, 19)));
    if (recipe.has(SwarmOption.FULL_MEMORY)) {
      Prng chunks = section(limits, 9);
      cluster = FewChunks.cluster(chunks, cluster, recipe.has(SwarmOption.HISTORY));
      workload = FewChunks.workload(chunks, workload);
    }
    boolean isUneven = recipe.has(SwarmOption.UNEVEN_MEMORY);
    if (isUneven) {
      cluster = FewChunks.unevenCluster(section(limits, 11), cluster);
      workload = FewChunks.workload(section(load, 12), workload);
    }
    if (recipe.has(SwarmOption.CHOSEN_KEYS)) {
      workload = ChosenKeys.workload(section(load, 14), workload);
    }
    if (!recipe.has(SwarmOption.RUSH)) {
      workload =
          workload.atMost(hasTables ? USUAL_OPERATIONS_A_SECOND / 2 : USUAL_OPERATIONS_A_SECOND);
    }
    Prng messages = section(limits, 15);
    if (messages.chance(profile.focus().singleEntriesOfEight(), 8)) {
      // One entry a message, and mostly one message at a time: who falls, falls in between.
      cluster = withAppends(cluster, 1, 1 << messages.below(10));
    }
    cluster = withSnapshots(cluster, section(limits, 16));
    if (profile != Profile.MIXED) {
      cluster = profile.focus().adapt(cluster, section(limits, 1201));
      workload = workload.withPace(2 + (int) section(load, 1202).below(MAX_PACE - 1));
    }
    cluster = cluster.with(durability(section(limits, 17), recipe));
    // The map is a value.
    int valueBytes = Math.max(MAP_BYTES, cluster.limits().maxValueBytes());
    cluster = cluster.with(cluster.limits().but().maxValueBytes(valueBytes).build());
    if (recipe.has(SwarmOption.READ_LEASES)) {
      cluster = cluster.with(cluster.timing().with(ReadLeaseMode.USED));
    }
    Luck latencies = recipe.luckOf(PlanParameter.LATENCIES);
    Shapes shapes = shapes(section(latencies, 3), section(latencies, 1300).chance(1, 4));
    long livenessNanos = 3 * SECOND + 15 * cluster.timing().electionTimeoutNanos();
    int core = core(phases, cluster);
    Outsiders outsiders = oneOf(phases, Outsiders.values());
    FaultPlanner.Intensity intensity = intensity(schedule);
    Prng swarm = section(luck, 5);
    int onOfFour = onOfFour(swarm);
    List<FaultKind> enabled = new ArrayList<>();
    List<Fault> faults = new ArrayList<>();
    for (FaultKind kind : FaultKind.values()) {
      boolean isOn =
          overrides.enables(kind, swarm.chance(onOfFour, 4))
              || (cluster.isUnsafe() && losesWrites(kind));
      if (kind == FaultKind.DOWNTIME) {
        isOn = overrides.enables(kind, section(luck, 41).chance(1, 4));
      } else if (kind == FaultKind.GROUP_CUT) {
        isOn = false; // its feature plans it
      } else if (kind == FaultKind.UPGRADE) {
        isOn = recipe.has(SwarmOption.UPGRADE);
      }
      isOn &= Exclusions.allow(kind, recipe);
      if (kind.isChange() || (changes && kind == FaultKind.CRASH && !isOn)) {
        if (story.stream().anyMatch(fault -> fault.kind() == kind)) {
          enabled.add(kind);
        }
      } else if (kind == FaultKind.UNEVEN_MEMORY ? isUneven : isOn) {
        enabled.add(kind);
        Prng prng = sectionOf(schedule, kind);
        int clients = workload.clients();
        new FaultPlanner(prng, cluster, clients, safetyNanos, intensity).plan(kind, faults);
      }
    }
    faults =
        new FaultWaves(section(schedule, 8), cluster, intensity)
            .aimAt(profile.focus().triggers(hasTables))
            .arrange(faults, safetyNanos);
    if (cluster.isUnsafe()) {
      faults.addAll(stallsBeforeCrashes(faults));
    }
    if (profile == Profile.LOG && enabled.contains(FaultKind.SLOW_DISK)) {
      faults.add(hang(section(schedule, 1203), cluster, safetyNanos));
    }
    faults.addAll(story);
    faults.sort(Comparator.comparingLong(Fault::atNanos));
    Plan plan =
        new Plan(
            seed,
            cluster,
            shapes,
            workload,
            enabled,
            faults,
            safetyNanos,
            livenessNanos,
            core,
            outsiders,
            List.of(),
            enoughServiceNanos(section(luck, 60), cluster));
    return DiskRollbackScenario.addTo(overrides.inject(plan));
  }

  /**
   * Within four election timeouts, the nodes outside the core have tried to disturb it. Some seeds
   * go on all the same, for what goes wrong only slowly.
   */
  private static long enoughServiceNanos(Prng prng, Cluster cluster) {
    return prng.chance(1, 8) ? 0 : 4 * cluster.timing().electionTimeoutNanos();
  }

  /**
   * A node takes its disk for hanging after a second, which the faults of waves hardly ever last.
   */
  private static Fault hang(Prng prng, Cluster cluster, long safetyNanos) {
    long at = 300 * MILLI + prng.below(safetyNanos - 2 * SECOND);
    int node = 1 << prng.below(cluster.founders());
    return new Fault(FaultKind.SLOW_DISK, at, at + 1300 * MILLI, node, 0, 0, 0);
  }

  private static boolean losesWrites(FaultKind kind) {
    return kind == FaultKind.CRASH || kind == FaultKind.SLOW_DISK;
  }

  /** With unsafe durability a crash takes only what the disk lacks, and that is mostly nothing. */
  private static List<Fault> stallsBeforeCrashes(List<Fault> faults) {
    List<Fault> stalls = new ArrayList<>();
    for (Fault crash : faults) {
      if (crash.kind() == FaultKind.CRASH || crash.kind() == FaultKind.POWER_LOSS) {
        long at = crash.atNanos();
        stalls.add(
            new Fault(
                FaultKind.SLOW_DISK,
                at - 50 * MILLI,
                at + 25 * MILLI,
                crash.nodes(),
                crash.group(),
                0,
                0));
      }
    }
    return stalls;
  }

  static FaultPlanner.Intensity intensity(Luck luck) {
    return oneOf(section(luck, 6), FaultPlanner.Intensity.values());
  }

  /** Some bugs need a crowd of faults, others a few in a row that nothing else disturbs. */
  static int onOfFour(Prng swarm) {
    return oneOf(swarm, new Integer[] {1, 1, 2, 3});
  }

  static Prng sectionOf(Luck luck, FaultKind kind) {
    return section(luck, 100 + kind.ordinal());
  }

  /** The generator of a section of a plan. Each section has a number that no other one has. */
  public static Prng section(Plan plan, int number) {
    return section(new Luck(plan.seed()), number);
  }

  static Prng section(Luck luck, int number) {
    return new Prng(luck.draw(Purpose.PLAN, number, 0, 0));
  }

  private static Cluster cluster(Prng prng, SwarmConfig recipe) {
    int nodes = new int[] {1, 3, 3, 3, 3, 3, 5, 5, 5, 5}[(int) prng.below(10)];
    int groups = 1 + (int) prng.below(prng.chance(1, 2) ? 2 : 8);
    prng.below(4); // not needed any more, but seeds keep their plans
    PlanOverrides overrides = recipe.overrides();
    nodes = (int) overrides.valueOr(PlanParameter.NODES, nodes) | 1;
    groups = (int) overrides.valueOr(PlanParameter.GROUPS, groups);
    long electionNanos = overrides.valueOr(PlanParameter.ELECTION_MS, 50 + prng.below(150)) * MILLI;
    Timing timing = new Timing(electionNanos, electionNanos / (3 + prng.below(5)));
    // SSTables grow with the segments, and a short plan must fill several of each.
    int segmentBytes = CHUNK_BYTES << prng.below(overrides.profile() == Profile.MIXED ? 4 : 2);
    prng.below(20); // not needed any more either
    long logBytes = recipe.has(SwarmOption.SMALL_LOG) ? 4L * segmentBytes : 1L << 30;
    Limits limits =
        prng.chance(1, 4) ? roomy(segmentBytes, logBytes) : tight(prng, segmentBytes, logBytes);
    // Chosen keys fill a page only where one table has them all.
    groups = recipe.has(SwarmOption.CHOSEN_KEYS) ? 1 : groups;
    return new Cluster(nodes, groups, timing, limits, CHUNK_BYTES, MEMORY_CHUNKS);
  }

  private static DurabilityMode durability(Prng prng, SwarmConfig recipe) {
    if (recipe.has(SwarmOption.UNSAFE)) {
      return DurabilityMode.UNSAFE;
    }
    return prng.chance(1, 8) ? DurabilityMode.STRICT : DurabilityMode.DURABLE;
  }

  /** Bounds that are reached all the time. */
  private static Limits tight(Prng prng, int segmentBytes, long logBytes) {
    int maxValueBytes = 64 << prng.below(7); // 64 .. 4096: two fit in a chunk with their headers
    int appendBytes = 1 << (10 + prng.below(6));
    return Limits.DEFAULT
        .but()
        .maxValueBytes(maxValueBytes)
        .walSegmentBytes(segmentBytes)
        .logBudgetBytes(logBytes)
        .tailBytes(1L << (12 + prng.below(8)))
        .appendBytes(appendBytes)
        .appendWindowBytes(appendBytes << prng.below(4))
        .pendingBytes(1 << (13 + prng.below(7)))
        .connectionBytes(1 << (12 + prng.below(5)))
        .sessionWindow(4 << prng.below(6))
        .sessions(prng.chance(1, 8) ? 3 + (int) prng.below(4) : SESSIONS)
        .sessionMillis(prng.chance(1, 4) ? 300 + prng.below(1000) : SESSION_MILLIS)
        .build();
  }

  /** The same cluster, whose append messages have other bounds. */
  private static Cluster withAppends(Cluster cluster, int appendBytes, int appendWindowBytes) {
    return cluster.with(
        cluster
            .limits()
            .but()
            .appendBytes(appendBytes)
            .appendWindowBytes(appendWindowBytes)
            .build());
  }

  /** The same cluster, which mostly saves its groups after every few batches of its log. */
  private static Cluster withSnapshots(Cluster cluster, Prng prng) {
    long keptLogBytes = prng.chance(1, 8) ? 1L << 29 : MANY_SNAPSHOTS_BYTES << prng.below(5);
    return cluster.with(cluster.limits().but().keptLogBytes(keptLogBytes).build());
  }

  /** Bounds that hardly matter, as in an ordinary cluster. */
  private static Limits roomy(int segmentBytes, long logBytes) {
    return Limits.DEFAULT
        .but()
        .maxValueBytes(4096)
        .walSegmentBytes(segmentBytes)
        .logBudgetBytes(logBytes)
        .tailBytes(1L << 20)
        .appendBytes(1 << 15)
        .appendWindowBytes(1 << 18)
        .pendingBytes(1 << 20)
        .connectionBytes(1 << 17)
        .sessionWindow(128)
        .sessions(SESSIONS)
        .sessionMillis(SESSION_MILLIS)
        .build();
  }

  private static Workload workload(Prng prng, Prng readers, Cluster cluster, Focus focus) {
    // One seed in eight has clients of one sort alone; one in eight floods: many at once, and long.
    boolean noPlain = prng.chance(1, 16);
    boolean onlyPlain = !noPlain && prng.chance(1, 16);
    boolean floods = prng.chance(focus.floodsOfEight(), 8);
    int withSession = onlyPlain ? 0 : 2 + (int) prng.below(4);
    int plain = noPlain ? 0 : 1 + (int) prng.below(3);
    int window = floods ? 16 : 1 + (int) prng.below(prng.chance(1, 2) ? 1 : 8);
    // What a crowd does to one key at a time takes longer to judge than to simulate.
    boolean crowd = window * (withSession + plain) > 16;
    KeyShape keyShape = crowd ? KeyShape.UNIFORM : oneOf(prng, KeyShape.values());
    Arrival arrival = oneOf(prng, Arrival.values());
    Mix mix = oneOf(prng, Mix.values());
    int mostBytes = floods ? cluster.limits().maxValueBytes() : 128;
    return new Workload(
        withSession,
        plain,
        readers.chance(1, 2) ? (int) readers.below(withSession + plain) : 0,
        window,
        (floods ? 16 : 2) + (int) prng.below(30),
        (1 + prng.below(20)) * MILLI,
        mix.get + (int) prng.below(mix.spread),
        mix.put + (int) prng.below(mix.spread),
        (int) prng.below(mix.del + 1),
        8 + (int) prng.below(Math.min(cluster.limits().maxValueBytes(), mostBytes) - 8 + 1),
        prng.chance(1, 2) ? 20_000 : 0,
        oneOf(prng, new Integer[] {0, 500_000, 1_000_000}),
        keyShape,
        crowd && arrival == Arrival.TOGETHER ? Arrival.TRAINS : arrival,
        oneOf(prng, ValueShape.values()),
        /* transactionClients= */ 0,
        /* keyspaceClients= */ 0,
        List.of(),
        /* pace= */ 1);
  }

  /** What clients mostly do; what is left to a hundred are CAS. */
  private enum Mix {
    EVEN(20, 25, 15, 15),
    READS(70, 8, 5, 5),
    WRITES(10, 60, 10, 10),
    SWAPS(10, 10, 5, 15),
    NO_DELETES(20, 25, 0, 20),
    NO_SWAPS(50, 50, 0, 1);

    final int get;
    final int put;
    final int del;
    final int spread;

    Mix(int get, int put, int del, int spread) {
      this.get = get;
      this.put = put;
      this.del = del;
      this.spread = spread;
    }
  }

  static Shapes shapes(Prng prng, boolean isLimited) {
    Latency peer = latency(prng, 20 + prng.below(500), 10 + prng.below(1000), 30_000, 6);
    Latency client = latency(prng, 20 + prng.below(300), 10 + prng.below(500), 20_000, 5);
    long diskSpread = 10 + prng.below(prng.chance(1, 3) ? 3000 : 200);
    Latency disk = latency(prng, 30 + prng.below(100), diskSpread, 50_000, 6);
    Latency delay = new Latency(MICRO, (1 + prng.below(100)) * MICRO, 0, 1);
    Latency work = new Latency(2 * MICRO, (1 + prng.below(20)) * MICRO, 5_000, 5);
    int inputs = prng.chance(1, 3) ? 2 + (int) prng.below(3) : 64;
    int credit = 1 << (16 + prng.below(6));
    int resets = (int) prng.below(Luck.MILLION);
    BatchShape batches = oneOf(prng, BatchShape.values());
    LossShape loss = oneOf(prng, LossShape.values());
    // A far link that is heavy besides would be slower than leaders are given to prove that they
    // live.
    boolean far = peer.shape() != DelayShape.HEAVY && prng.chance(1, 3);
    return new Shapes(
        peer,
        client,
        disk,
        delay,
        work,
        inputs,
        credit,
        resets,
        batches,
        loss,
        far ? (int) prng.below(Luck.MILLION / 2) : 0,
        isLimited ? bandwidth(prng) : 0,
        isLimited ? bandwidth(prng) : 0);
  }

  /** 1 to 16 MiB a second, which still carries a run's load. Slower links have a drill. */
  private static int bandwidth(Prng prng) {
    return 1 << (20 + prng.below(5));
  }

  /** A heavy shape has a tail of its own, and begins with a narrow range. */
  private static Latency latency(
      Prng prng, long leastMicros, long spreadMicros, int mostTail, int mostDoublings) {
    DelayShape shape = oneOf(prng, DelayShape.values());
    int tail = (int) prng.below(mostTail);
    int doublings = 1 + (int) prng.below(mostDoublings);
    return shape == DelayShape.HEAVY
        ? new Latency(leastMicros * MICRO, Math.min(spreadMicros, 300) * MICRO, 0, 1, shape)
        : new Latency(leastMicros * MICRO, spreadMicros * MICRO, tail, doublings, shape);
  }

  /** A quorum at least, at random. */
  private static int core(Prng prng, Cluster cluster) {
    int size = cluster.quorum() + (int) prng.below(cluster.nodes() - cluster.quorum() + 1);
    return FaultPlanner.subset(prng, cluster.nodes(), size);
  }

  private static <T> T oneOf(Prng prng, T[] choices) {
    return choices[(int) prng.below(choices.length)];
  }
}
