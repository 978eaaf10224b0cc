package io.apexkv.sim.search;

import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.Variants;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Chooses the next plan to run, from the coverage of earlier runs. It is thread-safe. With one
 * thread, the same seeds give the same plans.
 *
 * <p>A plan is mutated more often if it reaches rare targets, is cheap, and has had few mutations
 * (like the power schedules of AFLFast: Böhme et al., CCS 2016).
 */
public final class GuidedSearch {
  /** For about this many runs, most plans are new: few plans give a poor measure of rarity. */
  private static final int INITIAL_PLANS = 100;

  private static final int CANDIDATES = 16;

  /** Generated plans are light, so alone they miss bugs that need much data or a full memory. */
  private static final int PLAIN_ONE_IN = 8;

  private static final int FRESH_ONE_IN = 4;
  private static final int INJECTS_ONE_IN = 8;
  private static final int KEPT_SIGHTINGS = 3;

  private final Corpus corpus = new Corpus();
  private final CandidateRanking ranking = new CandidateRanking();
  private final ArrayDeque<SwarmConfig> queued;

  /** By recipe: how often the plan was mutated. */
  private final Map<String, Integer> mutations = new HashMap<>();

  /** By target: how many runs reached it. */
  private int[] hits = new int[0];

  private long runs;

  /**
   * @param resumed the corpus of an earlier search on the same build
   * @param initial plans to run first
   */
  public GuidedSearch(List<Corpus.Entry> resumed, List<SwarmConfig> initial) {
    corpus.addAll(resumed);
    resumed.forEach(entry -> count(entry.targets()));
    queued = new ArrayDeque<>(initial);
  }

  /** The next plan. The seed decides the random choices. */
  public synchronized SwarmConfig next(long seed) {
    if (!queued.isEmpty()) {
      return ranking.pick(Stream.of(queued.removeFirst())); // so that its marks count
    }
    SplittableRandom random = new SplittableRandom(seed);
    PlanMutator mutator = new PlanMutator(random.nextLong());
    if (random.nextInt(PLAIN_ONE_IN) == 0) {
      return ranking.pick(Stream.of(mutator.plain()));
    }
    if (random.nextLong(runs + INITIAL_PLANS) >= runs || random.nextInt(FRESH_ONE_IN) == 0) {
      return ranking.pick(Stream.generate(mutator::fresh).limit(CANDIDATES));
    }
    Corpus.Entry parent = parent(random);
    mutations.merge(parent.recipe(), 1, Integer::sum);
    SwarmConfig config = Variants.parseRecipe(parent.recipe());
    return !parent.sightings().isEmpty() && random.nextInt(INJECTS_ONE_IN) == 0
        ? mutator.interrupt(config, parent.sightings())
        : ranking.pick(Stream.generate(() -> mutator.mutate(config)).limit(CANDIDATES));
  }

  /** Learns from a run that passed. Returns its entry, whether or not the corpus keeps it. */
  public synchronized Corpus.Entry passed(SwarmConfig config, Feedback feedback, BitSet probes) {
    BitSet targets = (BitSet) feedback.states().clone();
    probes.stream().forEach(probe -> targets.set(AbstractStates.BITS + probe));
    count(targets);
    List<Feedback.Sighting> rarest =
        feedback.sightings().stream()
            .sorted(Comparator.comparingInt(sighting -> hits[sighting.state()]))
            .limit(KEPT_SIGHTINGS)
            .toList();
    Corpus.Entry entry =
        new Corpus.Entry(Variants.recipe(config), feedback.cost(), targets, rarest);
    corpus.addAll(List.of(entry));
    return entry;
  }

  private void count(BitSet targets) {
    if (hits.length < targets.length()) {
      hits = Arrays.copyOf(hits, targets.length());
    }
    targets.stream().forEach(target -> hits[target]++);
    runs++;
  }

  /** Weighted reservoir sampling. Each target counts for the cheapest plan that reaches it. */
  private Corpus.Entry parent(SplittableRandom random) {
    List<Corpus.Entry> entries = corpus.entries();
    Corpus.Entry chosen = entries.getFirst();
    BitSet reached = new BitSet();
    double total = 0;
    for (Corpus.Entry entry : entries) {
      double rarity = Corpus.claim(entry, reached).stream().mapToDouble(this::rarity).sum();
      double weight =
          rarity
              / Math.sqrt((double) entry.cost())
              / (1 + mutations.getOrDefault(entry.recipe(), 0));
      total += weight;
      chosen = random.nextDouble() * total < weight ? entry : chosen;
    }
    return chosen;
  }

  /**
   * Zero for a target that every run reaches. Squared, so that a few rare targets outweigh many
   * common ones.
   */
  private double rarity(int target) {
    double rarity = 1.0 / hits[target] - 1.0 / runs;
    return Corpus.weight(target) * rarity * rarity;
  }
}
