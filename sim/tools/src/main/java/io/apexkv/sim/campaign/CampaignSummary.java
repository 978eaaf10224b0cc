package io.apexkv.sim.campaign;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The results and settings of a simulation campaign, as needed for its report.
 *
 * @param build the code that ran
 * @param options the options of {@code apex sim} that affect a seed's result
 * @param elapsedNanos the total wall-clock time; the only value that the seeds do not determine
 * @param isUnfinished whether it was stopped, or still runs. A seed in flight may have failed
 */
public record CampaignSummary(
    BuildIdentity build,
    List<String> options,
    Totals totals,
    long elapsedNanos,
    boolean isUnfinished) {

  /** The summary of a finished campaign. */
  public CampaignSummary(
      BuildIdentity build, List<String> options, Totals totals, long elapsedNanos) {
    this(build, options, totals, elapsedNanos, false);
  }

  /** A copy with {@code isUnfinished} set to {@code value}. */
  public CampaignSummary unfinished(boolean value) {
    return new CampaignSummary(build, options, totals, elapsedNanos, value);
  }

  /** No seed has run yet. */
  public static CampaignSummary empty(BuildIdentity build, List<String> options) {
    return new CampaignSummary(build, options, new Totals(), 0);
  }

  /**
   * The sum of at least one campaign. A campaign that is wholly in the larger ones is left out.
   *
   * @param parts by their names in messages
   * @throws CampaignRefused if they differ in build or options, or overlap in part
   */
  public static CampaignSummary merge(Map<String, CampaignSummary> parts) {
    List<Map.Entry<String, CampaignSummary>> largestFirst = new ArrayList<>(parts.entrySet());
    largestFirst.sort(
        Comparator.comparingLong(
                (Map.Entry<String, CampaignSummary> part) -> -part.getValue().totals.runs())
            .thenComparing(Map.Entry::getKey));
    CampaignSummary largest = largestFirst.getFirst().getValue();
    Totals sum = new Totals();
    long elapsedNanos = 0;
    boolean isUnfinished = false;
    for (Map.Entry<String, CampaignSummary> named : largestFirst) {
      CampaignSummary part = named.getValue();
      largest.requireCompatible(
          largestFirst.getFirst().getKey(), part, named.getKey(), "Report them one by one");
      SeedSet twice = sum.seeds().intersection(part.totals.seeds());
      if (twice.isEmpty()) {
        sum.add(part.totals);
        elapsedNanos += part.elapsedNanos;
        isUnfinished |= part.isUnfinished;
      } else if (twice.size() < part.totals.runs()
          || !sum.failed().containsAll(part.totals.failed())) {
        throw new CampaignRefused(
            "the seeds "
                + twice.brief()
                + " are in "
                + named.getKey()
                + " and in another campaign, and would count twice. Merge campaigns of different"
                + " seeds, into a new folder");
      }
    }
    // Probes mean nothing to another build, which therefore reports the largest part's coverage.
    if (!sum.coverage().isEmpty()
        && sum.runs() > largest.totals.runs()
        && largest.build.isRunning()) {
      sum.sampleCoverage(elapsedNanos);
    }
    return new CampaignSummary(largest.build, largest.options, sum, elapsedNanos, isUnfinished);
  }

  /**
   * Rejects a campaign with another build or other options, where a seed would run differently.
   *
   * @param advice the remedy, for the error message
   */
  void requireCompatible(String name, CampaignSummary other, String otherName, String advice) {
    String difference;
    if (!options.equals(other.options)) {
      difference =
          name + " has " + optionsText() + ", but " + otherName + " has " + other.optionsText();
    } else if (!build.fingerprint().equals(other.build.fingerprint())) {
      difference =
          name + " is of the build " + build + ", but " + otherName + " is of " + other.build;
    } else {
      return;
    }
    throw new CampaignRefused(
        difference + ". A campaign has one build and one set of options. " + advice);
  }

  private String optionsText() {
    return options.isEmpty() ? "no options" : "the options " + String.join(" ", options);
  }

  /** Whether it ran a user's own state machine. */
  public boolean isOfGuest() {
    return options.contains(GuestWork.SIMULATION);
  }

  /** The names of the disabled checks. */
  public List<String> checksOff() {
    return IntStream.range(1, options.size())
        .filter(i -> options.get(i - 1).equals(KernelWork.WITHOUT_CHECK))
        .mapToObj(options::get)
        .toList();
  }

  /** The options that a command needs besides its seeds, to run them as this campaign did. */
  public List<String> replayOptions() {
    List<String> words = new ArrayList<>(options);
    if (!build.classPath().isEmpty()) {
      words.addAll(List.of(GuestWork.CLASS_PATH, build.classPath()));
    }
    return words;
  }

  /** One sentence per coverage gap. */
  public List<String> missing() {
    if (totals.runs() == 0) {
      return List.of("no seed has ended");
    }
    List<String> missing = new ArrayList<>(missedThresholds());
    if (isUnfinished) {
      missing.addFirst("it was stopped, or still runs; to finish it, repeat its command");
    }
    return missing;
  }

  private List<String> missedThresholds() {
    if (isOfGuest()) {
      return CoverageThresholds.missingForGuest(totals);
    }
    if (options.contains(CoveredWork.CORPUS)) {
      return CoverageThresholds.missingForCorpus(totals);
    }
    // The other thresholds assume the distribution of plain seeds.
    return isSearch() || options.contains(PlanOptions.VARIANT)
        ? CoverageThresholds.missingForVariants(totals)
        : CoverageThresholds.missing(totals);
  }

  /** Whether it is a guided search. */
  public boolean isSearch() {
    return options.contains(CoveredWork.SEARCH);
  }

  /** Whether no seed failed, and the coverage is sufficient. */
  public boolean passed() {
    return totals.failed().isEmpty() && missing().isEmpty();
  }
}
