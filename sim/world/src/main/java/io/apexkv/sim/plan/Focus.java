package io.apexkv.sim.plan;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.Luck;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The distribution from which a {@link Profile} draws the planner's inputs. The profile declares it
 * once, and it never changes later.
 */
final class Focus {
  private static final int SECTION = 1200;

  /** These can interrupt any step. */
  private static final List<FaultKind> COMMON_FAULTS =
      List.of(
          FaultKind.CRASH,
          FaultKind.PARTITION,
          FaultKind.PAUSE,
          FaultKind.SLOW_DISK,
          FaultKind.CONNECTION_RESET);

  // The percentage of plans that have each option, fault kind and extra workload.
  private final SortedMap<SwarmOption, Integer> options = new TreeMap<>();
  private final SortedMap<SwarmOption, Integer> lastOptions = new TreeMap<>();
  private final SortedMap<FaultKind, Integer> faults = new TreeMap<>();
  private final SortedMap<ExtraWorkload, Integer> clients = new TreeMap<>();

  private List<FaultTrigger> steps = List.of();
  private BiFunction<Limits, Prng, Limits> limits = (drawn, _) -> drawn;
  private List<Knob> knobs = List.of();
  private List<String> marks = List.of();
  private int minGroups = 1;
  private int maxGroups = 2;
  private int oneNodePercent;
  private int fiveNodesPercent = 5;
  private int plainRate = 300;
  private int minFaultMillis = 3_000;
  private int floodsOfEight = 1;
  private int singleEntriesOfEight = 1;

  Focus() {
    options.put(SwarmOption.TINY_KNOBS, 90);
    often(SwarmOption.TABLES);
    sometimes(SwarmOption.READ_LEASES);
    clients.put(ExtraWorkload.INSPECTIONS, 25);
    Planner.SWARM_FAULTS.forEach(kind -> faults.put(kind, COMMON_FAULTS.contains(kind) ? 70 : 3));
  }

  Focus always(SwarmOption... wanted) {
    return set(options, wanted, 100);
  }

  Focus often(SwarmOption... wanted) {
    return set(options, wanted, 70);
  }

  Focus inHalf(SwarmOption... wanted) {
    return set(options, wanted, 50);
  }

  Focus sometimes(SwarmOption... wanted) {
    return set(options, wanted, 20);
  }

  /** These options are drawn last, so a seed that gets none of them keeps its plan. */
  Focus alsoInPercent(int percent, SwarmOption... wanted) {
    return set(lastOptions, wanted, percent);
  }

  Focus clients(ExtraWorkload... wanted) {
    return set(clients, wanted, 100);
  }

  Focus someClients(ExtraWorkload... wanted) {
    return set(clients, wanted, 50);
  }

  /** For a subsystem that stores or moves the data of the others. */
  Focus anyData() {
    options.put(SwarmOption.TRANSACTIONS, 45);
    options.put(SwarmOption.HISTORY, 35);
    options.put(SwarmOption.CROSS_PARTITION, 25);
    ExtraWorkload.USUAL.forEach(workload -> clients.put(workload, 50));
    return plainRate(450);
  }

  /** Each plan has about half of these kinds, because one fault can mask another. */
  Focus faults(FaultKind... kinds) {
    return set(faults, kinds, 50);
  }

  Focus alwaysFault(FaultKind... kinds) {
    return set(faults, kinds, 100);
  }

  Focus steps(FaultTrigger... triggers) {
    steps = List.of(triggers);
    return this;
  }

  /** The labels of the marks that most plans hit. Campaigns require them. */
  Focus aimsAt(String... labels) {
    marks = List.of(labels);
    return this;
  }

  List<String> marks() {
    return marks;
  }

  Focus limits(BiFunction<Limits, Prng, Limits> change) {
    limits = change;
    return this;
  }

  /** Every plan with tiny knobs lowers these on all nodes. */
  Focus knobs(Knob... lowered) {
    knobs = List.of(lowered);
    return this;
  }

  boolean lowers(Knob knob) {
    return knobs.contains(knob);
  }

  Focus groups(int min, int max) {
    minGroups = min;
    maxGroups = max;
    return this;
  }

  Focus oneNodePercent(int percent) {
    oneNodePercent = percent;
    return this;
  }

  Focus fiveNodesPercent(int percent) {
    fiveNodesPercent = percent;
    return this;
  }

  /** The maximum operations per second of the plain clients. */
  Focus plainRate(int rate) {
    plainRate = rate;
    return this;
  }

  /** Membership changes run one after another, and faults delay each of them. */
  Focus longFaultPhase() {
    minFaultMillis = 9_000;
    return this;
  }

  /** In most plans, the plain clients have deep pipelines and long values. */
  Focus floods() {
    floodsOfEight = 6;
    return this;
  }

  /** In half of the plans, each append carries one entry. */
  Focus singleEntries() {
    singleEntriesOfEight = 4;
    return this;
  }

  int floodsOfEight() {
    return floodsOfEight;
  }

  int singleEntriesOfEight() {
    return singleEntriesOfEight;
  }

  private <E> Focus set(SortedMap<E, Integer> percents, E[] keys, int percent) {
    Stream.of(keys).forEach(key -> percents.put(key, percent));
    return this;
  }

  /** The protocol steps that trigger faults. */
  List<FaultTrigger> triggers(boolean hasTables) {
    return steps.stream()
        .filter(
            step -> hasTables || (step != FaultTrigger.FLUSHING && step != FaultTrigger.COMPACTED))
        .toList();
  }

  Cluster adapt(Cluster cluster, Prng prng) {
    return cluster.with(limits.apply(cluster.limits(), prng));
  }

  SwarmConfig draw(long seed, Profile profile) {
    Prng prng = Planner.section(new Luck(seed), SECTION);
    SortedMap<PlanParameter, Integer> values = new TreeMap<>();
    long size = prng.below(100);
    values.put(
        PlanParameter.NODES, size < fiveNodesPercent ? 5 : size < 100 - oneNodePercent ? 3 : 1);
    values.put(PlanParameter.GROUPS, minGroups + (int) prng.below(maxGroups - minGroups + 1));
    // Faults are spaced in election timeouts, so a short timeout fits more of them.
    values.put(PlanParameter.ELECTION_MS, 50 + (int) prng.below(40));
    values.put(PlanParameter.FAULT_MS, minFaultMillis + (int) prng.below(2_000));
    values.put(PlanParameter.RATE, plainRate);
    Optional<List<FaultKind>> kinds = Optional.of(subset(faults, prng));
    Optional<List<ExtraWorkload>> workloads = Optional.of(subset(clients, prng));
    List<SwarmOption> wanted = subset(options, prng);
    wanted.addAll(subset(lastOptions, prng));
    if (prng.chance(SwarmOption.NEW_CLUSTER.percent(), 100)) {
      wanted.add(SwarmOption.NEW_CLUSTER);
    }
    return new SwarmConfig(
        seed, wanted, new PlanOverrides(profile, values, kinds, workloads, List.of()));
  }

  private static <E> List<E> subset(SortedMap<E, Integer> percents, Prng prng) {
    List<E> chosen = new ArrayList<>();
    percents.forEach(
        (each, percent) -> {
          if (prng.chance(percent, 100)) {
            chosen.add(each);
          }
        });
    return chosen;
  }
}
