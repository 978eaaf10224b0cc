package io.apexkv.sim.campaign;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The minimum coverage of a campaign, so that it can't pass vacuously. Seeds vary widely, so each
 * threshold applies only once the campaign is too large to miss it by chance.
 */
public final class CoverageThresholds {

  private static final long SEEDS = 200;
  private static final long WRITES = 100_000;
  private static final long READS = 50_000;
  private static final long LEADER_CHANGES = 500;
  private static final long CORPUS_BRANCH_PERCENT = 85;

  /** Some fault kinds fire in only half of the plans that enable them. */
  private static final long PLANS_FOR_A_FAULT = 15;

  /** Smaller campaigns need no minimum counts: one seed in four is below the write threshold. */
  public static final long SEEDS_FOR_SUMS = 20;

  /** In smaller campaigns no mark is required. */
  public static final long SEEDS_FOR_MARKS = 100;

  private CoverageThresholds() {}

  /** One sentence per missed threshold; empty if the coverage is sufficient. */
  public static List<String> missing(Totals totals) {
    List<String> missing = new ArrayList<>();
    long runs = totals.runs();
    if (runs >= SEEDS_FOR_SUMS) {
      sums(missing, totals);
      faults(missing, totals);
    }
    undecided(missing, totals);
    profiles(missing, totals);
    if (runs >= SEEDS_FOR_MARKS) {
      for (MarkTally tally : totals.marks()) {
        if (tally.isMissing()) {
          missing.add(
              "mark '"
                  + tally.label()
                  + "' was never hit, though "
                  + tally.enabled()
                  + " seeds enable it: "
                  + tally.story());
        }
      }
    }
    for (OverlapTally pair : totals.pairs().neverOverlapped()) {
      if (pair.isMissing()) {
        missing.add(
            pair.feature()
                + " never met the fault "
                + pair.fault()
                + ", though "
                + pair.seeds()
                + " seeds hold both");
      }
    }
    return missing;
  }

  /** Like {@link #missing}, for plans of any size and any mix of features. */
  static List<String> missingForVariants(Totals totals) {
    List<String> missing = new ArrayList<>();
    if (totals.runs() >= SEEDS_FOR_SUMS) {
      liveness(missing, totals);
    }
    undecided(missing, totals);
    profiles(missing, totals);
    return missing;
  }

  /** Like {@link #missing}, for the packaged corpus, which loses coverage as the kernel changes. */
  static List<String> missingForCorpus(Totals totals) {
    List<String> missing = missingForVariants(totals);
    faults(missing, totals);
    CoverageHistory.Branches branches = totals.coverage().branches();
    if (100 * branches.covered() < CORPUS_BRANCH_PERCENT * branches.total()) {
      missing.add(
          "the corpus covers "
              + branches.percent()
              + " of the kernel's branches, expected at least "
              + CORPUS_BRANCH_PERCENT
              + " %. Regenerate it with --write-corpus");
    }
    return missing;
  }

  /** Most seeds of a profile hit its marks. A third must, less a margin for chance. */
  private static void profiles(List<String> missing, Totals totals) {
    for (Map.Entry<String, Long> mark : totals.table(Totals.PROFILE_SEEDS).entrySet()) {
      long seeds = mark.getValue();
      long hit = totals.table(Totals.PROFILE_HITS).getOrDefault(mark.getKey(), 0L);
      long minimum = seeds / 3 - 1;
      if (hit < minimum) {
        missing.add(
            (mark.getKey() + " was hit in " + hit + " of " + seeds)
                + (" seeds, expected at least " + minimum));
      }
    }
  }

  private static void undecided(List<String> missing, Totals totals) {
    if (!totals.undecided().isEmpty()) {
      missing.add("linearizability is undecided for seeds [" + totals.undecided().brief() + "]");
    }
  }

  private static void sums(List<String> missing, Totals totals) {
    long runs = totals.runs();
    atLeast(missing, "acknowledged writes", totals.acknowledgedWrites(), WRITES, runs);
    atLeast(missing, "acknowledged reads", totals.acknowledgedReads(), READS, runs);
    atLeast(missing, "leader changes", totals.leaderChanges(), LEADER_CHANGES, runs);
    liveness(missing, totals);
  }

  private static void liveness(List<String> missing, Totals totals) {
    if (3 * totals.livenessOk() < 2 * totals.livenessOperations()) {
      missing.add(
          "only "
              + totals.livenessOk()
              + " of "
              + totals.livenessOperations()
              + " operations in the liveness phase succeeded, expected at least two thirds");
    }
  }

  /** Requires enabled fault kinds to have fired. A full campaign also needs the rare kinds. */
  private static void faults(List<String> missing, Totals totals) {
    for (Map.Entry<String, Long> kind : totals.injected().entrySet()) {
      long plans = totals.seedsWithFault(kind.getKey());
      if (kind.getValue() == 0 && (plans >= PLANS_FOR_A_FAULT || totals.runs() >= SEEDS)) {
        missing.add(
            "the fault " + kind.getKey() + " never struck, though " + plans + " seeds enable it");
      }
    }
  }

  /** Like {@link #missing}, for a user's own state machine. */
  static List<String> missingForGuest(Totals totals) {
    return totals.sum(GuestWork.RUNS_WITH_CLIENTS) > 0 && totals.sum(GuestWork.SUCCESSES) == 0
        ? List.of("no client succeeded in any seed")
        : List.of();
  }

  /** The threshold is for {@value #SEEDS} seeds, and is scaled to the number of runs. */
  private static void atLeast(
      List<String> missing, String what, long found, long threshold, long runs) {
    long minimum = threshold * runs / SEEDS;
    if (found < minimum) {
      missing.add(
          "only "
              + found
              + " "
              + what
              + ", expected at least "
              + minimum
              + " in "
              + runs
              + " seeds");
    }
  }
}
