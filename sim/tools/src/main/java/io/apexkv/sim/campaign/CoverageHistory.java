package io.apexkv.sim.campaign;

import io.apexkv.sim.mutants.KernelProbes;
import io.apexkv.sim.plan.Quantities;
import io.apexkv.sim.search.Corpus;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The kernel's branch coverage in a campaign: now by package, and over time.
 *
 * @param packages by their names below {@code io.apexkv}
 * @param samples the oldest first; empty if the campaign does not measure coverage
 */
public record CoverageHistory(SortedMap<String, Branches> packages, List<Sample> samples)
    implements Serializable {
  static final CoverageHistory NONE = new CoverageHistory(new TreeMap<>(), List.of());

  private static final String ROOT = "io.apexkv.";
  private static final long MIN_INTERVAL_NANOS = 3_000_000_000L;

  /** Branches as JaCoCo counts them. */
  public record Branches(long covered, long total) implements Serializable {
    private Branches plus(Branches other) {
      return new Branches(covered + other.covered, total + other.total);
    }

    /** Such as {@code 82.4 %}. */
    public String percent() {
      return Quantities.percent(1_000_000 * covered / Math.max(1, total));
    }
  }

  /** The covered branches and abstract states after some time. */
  public record Sample(long elapsedNanos, long branches, long states) implements Serializable {}

  public boolean isEmpty() {
    return samples.isEmpty();
  }

  /** The sum of all packages. */
  public Branches branches() {
    return packages.values().stream().reduce(new Branches(0, 0), Branches::plus);
  }

  /** A sample analyses every class, and coverage grows ever more slowly, so the intervals grow. */
  boolean isSampleDue(long elapsedNanos) {
    return isEmpty() || elapsedNanos >= samples.getLast().elapsedNanos / 5 * 6 + MIN_INTERVAL_NANOS;
  }

  /** Adds a sample. The corpus must be of the running build. */
  CoverageHistory sampled(Corpus corpus, long elapsedNanos) {
    KernelProbes kernel = KernelProbes.get();
    BitSet probes = corpus.probes();
    SortedMap<String, Branches> now = new TreeMap<>();
    for (String name : kernel.classNames()) {
      var coverage = kernel.coverage(probes, name);
      if (coverage.isPresent()) {
        var counter = coverage.get().getBranchCounter();
        now.merge(
            name.substring(ROOT.length(), name.lastIndexOf('.')),
            new Branches(counter.getCoveredCount(), counter.getTotalCount()),
            Branches::plus);
      }
    }
    List<Sample> longer = new ArrayList<>(samples);
    longer.add(
        new Sample(
            elapsedNanos,
            now.values().stream().mapToLong(Branches::covered).sum(),
            corpus.states()));
    return new CoverageHistory(now, longer);
  }
}
