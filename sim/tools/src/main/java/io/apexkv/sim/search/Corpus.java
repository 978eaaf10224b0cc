package io.apexkv.sim.search;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.plan.Profile;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.Variants;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The plans that a search keeps: for each coverage <em>target</em>, the cheapest plan that reached
 * it. A target is an abstract state or a code probe. The result does not depend on the order of
 * additions, so corpora merge like the other totals of a campaign.
 */
public final class Corpus implements Serializable {
  private static final long serialVersionUID = 1;

  private static final String RESOURCE = "corpus.txt";

  /** These seeds have each profile twice. Coverage alone would drop their dense workloads. */
  private static final int PROFILE_SEEDS = 58;

  /** A code probe is worth this many abstract states, which are reached more often by chance. */
  private static final int PROBE_WEIGHT = 8;

  /**
   * A plan that passed.
   *
   * @param recipe see {@link Variants}
   * @param targets the bitmap of abstract states, followed by the probes
   * @param sightings its rarest states, at which mutations inject faults
   */
  public record Entry(String recipe, long cost, BitSet targets, List<Feedback.Sighting> sightings)
      implements Serializable, Comparable<Entry> {
    @Override
    public int compareTo(Entry other) {
      return cost != other.cost ? Long.compare(cost, other.cost) : recipe.compareTo(other.recipe);
    }
  }

  private final TreeSet<Entry> entries = new TreeSet<>();

  /** The plans of the regression corpus that is built into this program. */
  public static List<SwarmConfig> packaged() {
    try (InputStream file = Objects.requireNonNull(Corpus.class.getResourceAsStream(RESOURCE))) {
      Stream<SwarmConfig> selected =
          new String(file.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .filter(line -> !line.startsWith("#"))
              .map(Variants::parseRecipe);
      Stream<SwarmConfig> profiles =
          LongStream.rangeClosed(1, PROFILE_SEEDS)
              .filter(seed -> Profile.of(seed) != Profile.MIXED)
              .mapToObj(SwarmConfig::plain);
      return Stream.concat(selected, profiles).distinct().toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Adds plans, and drops each plan whose targets are all reached by cheaper plans. */
  public void addAll(Collection<Entry> more) {
    if (entries.addAll(more)) {
      BitSet reached = new BitSet();
      entries.removeIf(entry -> claim(entry, reached).isEmpty());
    }
  }

  /** The plans, the cheapest first. */
  public List<Entry> entries() {
    return List.copyOf(entries);
  }

  /** The probes that any plan hit. */
  public BitSet probes() {
    return targets().get(AbstractStates.BITS, Integer.MAX_VALUE);
  }

  /** How many abstract states the plans reached. */
  public int states() {
    return targets().get(0, AbstractStates.BITS).cardinality();
  }

  private BitSet targets() {
    BitSet all = new BitSet();
    entries.forEach(entry -> all.or(entry.targets));
    return all;
  }

  /** Selects the plans that cover most within a total cost, by greedy weighted set cover. */
  public List<Entry> minimize(long maxCost) {
    List<Entry> chosen = new ArrayList<>();
    for (Entry next = best(chosen, maxCost); next != null; next = best(chosen, maxCost)) {
      chosen.add(next);
    }
    return chosen;
  }

  private @Nullable Entry best(List<Entry> chosen, long maxCost) {
    BitSet reached = new BitSet();
    chosen.forEach(entry -> reached.or(entry.targets));
    long budget = maxCost - chosen.stream().mapToLong(Entry::cost).sum();
    Entry best = null;
    double bestGain = 0;
    for (Entry entry : entries) {
      BitSet gained = claim(entry, (BitSet) reached.clone());
      // A regression corpus is judged by its branches, so abstract states only break ties.
      int probes = gained.get(AbstractStates.BITS, Integer.MAX_VALUE).cardinality();
      double gain = (probes + (double) gained.cardinality() / AbstractStates.BITS) / entry.cost;
      if (entry.cost <= budget && gain > bestGain) {
        best = entry;
        bestGain = gain;
      }
    }
    return best;
  }

  /** Adds a plan's targets to {@code reached}, and returns the targets that were new. */
  static BitSet claim(Entry entry, BitSet reached) {
    BitSet gained = (BitSet) entry.targets.clone();
    gained.andNot(reached);
    reached.or(gained);
    return gained;
  }

  static int weight(int target) {
    return target < AbstractStates.BITS ? 1 : PROBE_WEIGHT;
  }
}
