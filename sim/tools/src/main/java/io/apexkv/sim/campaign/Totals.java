package io.apexkv.sim.campaign;

import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Profile;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.search.Corpus;
import java.io.Serializable;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The aggregated results of distinct seeds. Addition is commutative and associative, and the size
 * does not grow with the seeds that pass.
 *
 * <p>All counters are in named tables, so a new counter is summed, stored and sent like the others.
 */
public final class Totals implements Serializable {

  /** Beyond this many failures, only the seed is kept. */
  public static final int MAX_FAILURES = 1000;

  // By profile and mark: the profile's seeds, and those that hit the mark.
  static final String PROFILE_SEEDS = "profileSeeds";
  static final String PROFILE_HITS = "profileHits";

  private static final long serialVersionUID = 1;
  private static final String SUMS = "sums";
  private static final String FAULTS = "faults";
  private static final String FAULT_SEEDS = "faultSeeds";
  private static final String EXEMPTIONS = "exemptionSeeds";
  private static final String SKIPPING = "seedsSkippingCheckClass";

  // SummaryFile stores these.
  final SeedSet seeds = new SeedSet();
  final SeedSet failed = new SeedSet();
  final SeedSet undecided = new SeedSet();
  final TreeMap<String, TreeMap<String, Long>> tables = new TreeMap<>();
  final TreeMap<String, MarkTally> marks = new TreeMap<>();
  final TreeMap<Long, FailedSeed> failures = new TreeMap<>();
  final Corpus corpus = new Corpus();

  /** Not a sum: an addition keeps the first history, until {@link #sampleCoverage} extends it. */
  CoverageHistory coverage = CoverageHistory.NONE;

  /** The totals of one kernel run, counting the given marks. */
  public static Totals of(RunResult result, List<? extends Mark> counted) {
    return of(result.plan().seed(), result, counted);
  }

  /** The totals of a run whose seed in the campaign may differ from the seed of its plan. */
  static Totals of(long seed, RunResult result, List<? extends Mark> counted) {
    Totals one = of(seed, result.traceHash(), result.events(), result.simulatedNanos());
    one.count("acknowledgedWrites", result.acknowledgedWrites());
    one.count("acknowledgedReads", result.acknowledgedReads());
    one.count("failedOperations", result.failed());
    one.count("unknownOperations", result.unknown());
    one.count(
        "leaderChanges", Math.max(0, result.leaderTerms() - result.plan().cluster().groups()));
    one.count("livenessOperations", result.livenessOperations());
    one.count("livenessOk", result.livenessOk());
    for (FaultKind kind : result.plan().enabled()) {
      one.count(FAULTS, Map.of(kind.label(), result.injected().getOrDefault(kind.label(), 0L)));
      one.count(FAULT_SEEDS, Map.of(kind.label(), 1L));
    }
    for (Mark mark : counted) {
      long hits = result.hits(mark);
      one.marks.put(mark.label(), MarkTally.of(mark, mark.isEnabledBy(result.plan()), hits));
    }
    OverlapTotals.count(result, one);
    one.countExemptions(result);
    if (!result.passed()) {
      one.fail(FailedSeed.of(seed, result));
    }
    if (result.undecided()) {
      one.undecided.add(seed, seed);
    }
    return one;
  }

  /** The totals of one run, with only the counters that every simulation has. */
  static Totals of(long seed, long traceHash, long events, long simulatedNanos) {
    Totals one = new Totals();
    one.seeds.add(seed, seed);
    one.count("hash", scrambled(scrambled(seed) + traceHash));
    one.count("events", events);
    one.count("simulatedNanos", simulatedNanos);
    return one;
  }

  /** Counts whether this one run has hit the marks that its profile aims at. */
  void countProfile(Profile profile) {
    for (String label : profile.marks()) {
      String key = "mark '" + label + "' of the profile " + profile.label();
      count(PROFILE_SEEDS, Map.of(key, 1L));
      count(PROFILE_HITS, Map.of(key, Objects.requireNonNull(marks.get(label)).runs()));
    }
  }

  private void countExemptions(RunResult result) {
    boolean skipsClass = false;
    for (Exemption exemption : Exemption.values()) {
      boolean isUsed = result.marks().containsKey(exemption.label());
      count(EXEMPTIONS, Map.of(Mark.labelOf(exemption), isUsed ? 1L : 0L));
      skipsClass |= isUsed && exemption.skipsCheckClass();
    }
    count(SKIPPING, skipsClass ? 1 : 0);
  }

  /** The finalizer of SplitMix64. Without it, two seeds could swap their hashes unseen. */
  private static long scrambled(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }

  /**
   * Adds the runs of other seeds.
   *
   * @throws IllegalArgumentException if both have the same seed; nothing is added then
   */
  public void add(Totals other) {
    SeedSet twice = seeds.intersection(other.seeds);
    if (!twice.isEmpty()) {
      throw new IllegalArgumentException("the seeds " + twice.brief() + " would count twice");
    }
    seeds.addAll(other.seeds);
    failed.addAll(other.failed);
    undecided.addAll(other.undecided);
    other.tables.forEach(this::count);
    other.marks.forEach((label, tally) -> marks.merge(label, tally, MarkTally::plus));
    other.failures.values().forEach(this::fail);
    corpus.addAll(other.corpus.entries());
    coverage = coverage.isEmpty() ? other.coverage : coverage;
  }

  /** Measures the coverage of the corpus, if there is one. It must be of the running build. */
  void sampleCoverage(long elapsedNanos) {
    if (!corpus.entries().isEmpty()) {
      coverage = coverage.sampled(corpus, elapsedNanos);
    }
  }

  /** The plans that were kept for their coverage; empty in a campaign of plain seeds. */
  public Corpus corpus() {
    return corpus;
  }

  public CoverageHistory coverage() {
    return coverage;
  }

  void count(String sum, long more) {
    count(SUMS, Map.of(sum, more));
  }

  void count(String table, Map<String, Long> more) {
    TreeMap<String, Long> counts = tables.computeIfAbsent(table, _ -> new TreeMap<>());
    more.forEach((name, count) -> counts.merge(name, count, Long::sum));
  }

  void fail(FailedSeed failure) {
    failed.add(failure.seed(), failure.seed());
    failures.put(failure.seed(), failure);
    if (failures.size() > MAX_FAILURES) {
      failures.pollLastEntry();
    }
  }

  /** The counts of a table by their names; empty if no run had that table. */
  public SortedMap<String, Long> table(String name) {
    return Collections.unmodifiableSortedMap(tables.getOrDefault(name, new TreeMap<>()));
  }

  /** One count of the main table; 0 if no run had it. */
  public long sum(String name) {
    return table(SUMS).getOrDefault(name, 0L);
  }

  /** The seeds that ran. */
  public SeedSet seeds() {
    return seeds;
  }

  /** How many seeds ran. */
  public long runs() {
    return seeds.size();
  }

  /** One hash of all seeds and their trace hashes. */
  public long hash() {
    return sum("hash");
  }

  /** How many seeds ran twice, for the determinism check. */
  public long runsTwice() {
    return sum("runsTwice");
  }

  public long events() {
    return sum("events");
  }

  public long simulatedNanos() {
    return sum("simulatedNanos");
  }

  public long acknowledgedWrites() {
    return sum("acknowledgedWrites");
  }

  public long acknowledgedReads() {
    return sum("acknowledgedReads");
  }

  public long failedOperations() {
    return sum("failedOperations");
  }

  public long unknownOperations() {
    return sum("unknownOperations");
  }

  /** The number of (group, term) pairs with a leader, excluding each group's first. */
  public long leaderChanges() {
    return sum("leaderChanges");
  }

  public long livenessOperations() {
    return sum("livenessOperations");
  }

  public long livenessOk() {
    return sum("livenessOk");
  }

  /** By enabled fault kind: how often it was injected. */
  public SortedMap<String, Long> injected() {
    return table(FAULTS);
  }

  /** How many seeds enabled a fault kind. */
  long seedsWithFault(String kind) {
    return table(FAULT_SEEDS).getOrDefault(kind, 0L);
  }

  /** The coverage of each rare path, the rarest first. */
  public List<MarkTally> marks() {
    return marks.values().stream().sorted(Comparator.comparingLong(MarkTally::runs)).toList();
  }

  /** By {@link Exemption}: the seeds that used it. Empty if the campaign's build counted none. */
  public SortedMap<String, Long> exemptions() {
    return table(EXEMPTIONS);
  }

  /** How many seeds {@linkplain Exemption#skipsCheckClass skipped a whole class of checks}. */
  public long seedsSkippingCheckClass() {
    return sum(SKIPPING);
  }

  /** Which faults overlapped which features. */
  public OverlapTotals pairs() {
    return new OverlapTotals(this);
  }

  /** All seeds that failed. */
  public SeedSet failed() {
    return failed;
  }

  /** The failures of the lowest seeds, at most {@value #MAX_FAILURES}, the lowest first. */
  public List<FailedSeed> failures() {
    return List.copyOf(failures.values());
  }

  /** Seeds whose linearizability could not be decided. */
  public SeedSet undecided() {
    return undecided;
  }
}
