package io.apexkv.sim.search;

import io.apexkv.sim.mutants.LineProbes.Probe;
import io.apexkv.sim.mutants.LineProbes.Scope;
import io.apexkv.sim.plan.Profile;
import io.apexkv.sim.plan.SwarmConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses plans that exercise changed code. It picks a probe, and then a plan like the earlier runs
 * that hit this probe most often for their cost. So a rare branch gets as many runs as a hot loop.
 * It is thread-safe. With one thread, the same seeds give the same plans.
 */
public final class AimedSearch {

  /** A hit after the fault phase meets fewer states, so it counts less. */
  private static final double LATE_HIT = 1 / 16.0;

  private static final double MIN_EXPLORATION = 1 / 8.0;
  private static final int CANDIDATES = 4;

  /** A run, with its hits per cost by probe. */
  private record Trial(SwarmConfig config, double[] rates) {
    Profile profile() {
      return config.overrides().profile();
    }
  }

  private final List<Probe> probes;
  private final ArrayDeque<SwarmConfig> queued;
  private final ArrayDeque<Profile> untried = new ArrayDeque<>();
  private final CandidateRanking ranking = new CandidateRanking();
  private final List<Trial> trials = new ArrayList<>();

  /** By probe. */
  private final boolean[] isReached;

  /**
   * @param initial plans to run first
   */
  public AimedSearch(List<Probe> probes, List<SwarmConfig> initial) {
    this.probes = probes;
    queued = new ArrayDeque<>(initial);
    isReached = new boolean[probes.size()];
    Stream.of(Profile.values())
        .filter(profile -> profile != Profile.MIXED)
        .sorted(Comparator.comparing(profile -> !isHinted(profile)))
        .forEach(untried::add);
  }

  /** The next plan. The seed decides the random choices. */
  public synchronized SwarmConfig next(long seed) {
    if (!queued.isEmpty()) {
      return queued.removeFirst();
    }
    SplittableRandom random = new SplittableRandom(seed);
    PlanMutator mutator = new PlanMutator(random.nextLong());
    boolean hasHint = !untried.isEmpty() && isHinted(untried.getFirst());
    List<Integer> targets = reached(scope(random));
    if (!hasHint && !targets.isEmpty() && random.nextDouble() >= exploration()) {
      return aimAt(targets.get(random.nextInt(targets.size())), seed, random, mutator);
    }
    return untried.isEmpty()
        ? ranking.pick(Stream.generate(mutator::fresh).limit(CANDIDATES))
        : untried.removeFirst().config(seed);
  }

  /** Other lines of a changed method show what a changed condition selects. */
  private Scope scope(SplittableRandom random) {
    return weighted(
        List.of(Scope.values()),
        scope ->
            reached(scope).isEmpty() ? 0 : scope == Scope.LINE ? 5 : scope == Scope.METHOD ? 3 : 1,
        random);
  }

  /** New kinds of plans are worth most if nearly all plans reach the change, or none has yet. */
  private double exploration() {
    List<Integer> changed = reached(Scope.LINE);
    long reaching =
        trials.stream()
            .filter(trial -> changed.stream().anyMatch(probe -> trial.rates[probe] > 0))
            .map(Trial::profile)
            .distinct()
            .count();
    double share = (double) reaching / runsByProfile().size();
    return changed.isEmpty() ? 0.4 : Math.max(MIN_EXPLORATION, 0.4 * share);
  }

  private SwarmConfig aimAt(int probe, long seed, SplittableRandom random, PlanMutator mutator) {
    // A profile counts with the mean of its runs, or its first success would attract all others.
    SortedMap<Profile, Long> runs = runsByProfile();
    Trial parent =
        weighted(
            trials, trial -> trial.rates[probe] / runs.getOrDefault(trial.profile(), 1L), random);
    List<Trial> siblings = trials.stream().filter(t -> t.profile() == parent.profile()).toList();
    // A new seed of the profile varies most. If such seeds miss the probe, it needs something of
    // the parent: an option, a fault, a limit or a knob.
    boolean isCommon = siblings.get(random.nextInt(siblings.size())).rates[probe] > 0;
    return isCommon && parent.profile() != Profile.MIXED && random.nextInt(3) > 0
        ? parent.profile().config(seed)
        : mutator.mutate(parent.config);
  }

  /** Weighted reservoir sampling. */
  private static <T> T weighted(List<T> all, ToDoubleFunction<T> weight, SplittableRandom random) {
    T chosen = all.getFirst();
    double total = 0;
    for (T each : all) {
      double own = weight.applyAsDouble(each);
      total += own;
      chosen = random.nextDouble() * total < own ? each : chosen;
    }
    return chosen;
  }

  /**
   * Learns from a run.
   *
   * @param duringFaults by probe: its hits in the fault phase
   * @param all by probe: its hits in the whole run
   * @param cost a deterministic estimate of its CPU time, above 0
   */
  public synchronized void ran(SwarmConfig config, long[] duringFaults, long[] all, long cost) {
    double[] rates = new double[probes.size()];
    for (int probe = 0; probe < rates.length; probe++) {
      rates[probe] = (duringFaults[probe] + LATE_HIT * (all[probe] - duringFaults[probe])) / cost;
      isReached[probe] |= all[probe] > 0;
    }
    trials.add(new Trial(config, rates));
  }

  public synchronized SortedMap<Profile, Long> runsByProfile() {
    return trials.stream()
        .collect(Collectors.groupingBy(Trial::profile, TreeMap::new, Collectors.counting()));
  }

  /** The numbers of the probes of a scope that some run has hit. */
  public synchronized List<Integer> reached(Scope scope) {
    return IntStream.range(0, isReached.length)
        .filter(probe -> isReached[probe] && probes.get(probe).scope() == scope)
        .boxed()
        .toList();
  }

  private boolean isHinted(Profile profile) {
    return probes.stream()
        .map(probe -> probe.source().className())
        .distinct()
        .anyMatch(Pattern.compile(hint(profile), Pattern.CASE_INSENSITIVE).asPredicate());
  }

  /** Words in the names of a profile's classes. They only decide which profiles are tried first. */
  private static String hint(Profile profile) {
    return switch (profile) {
      case HISTORY -> "mvcc|revision|client.history";
      case TABLES -> "lsm|cursor|prefetch";
      case QUORUM, QUORUM_MOVES -> "quorum|keyspace";
      case ELECTIONS -> "raft|peer";
      case CROSS_PARTITION -> "txn|partition|readset";
      case REPAIR -> "repair|heal|scrub|damage|salvage|gap|parity|digest|recovery";
      case USERS -> "user|authoriz|permission";
      case TRANSACTIONS -> "\\.state|transaction|expir|lease|lock|ttl";
      case SNAPSHOTS -> "snapshot|transfer";
      case READS -> "reads|readindex|scan|forward|peer";
      case MEMBERSHIP -> "cluster|member|configuration|\\.map|\\.ring|swim";
      case LOG -> "wal|\\.log|superblock";
      case WATCHES -> "watch";
      case SESSIONS -> "session|\\.clients";
      case MEMORY -> "memory";
      case BACKUPS -> "backup|restore|capture";
      case DISK_SPACE -> "disk|ballast|room";
      case FULL_LOG -> "park|throttle";
      case UPGRADES, MIXED -> "level|compatib|upgrade";
    };
  }
}
