package io.apexkv.sim.cli;

import io.apexkv.console.text.Facts;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.CoverageHistory;
import io.apexkv.sim.campaign.CoverageJson;
import io.apexkv.sim.campaign.CoverageThresholds;
import io.apexkv.sim.campaign.FailedSeed;
import io.apexkv.sim.campaign.GuestWork;
import io.apexkv.sim.campaign.MarkTally;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.TraceHash;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The report of a campaign, for people and as JSON. Except for the elapsed time, the speed and the
 * count of seeds that ran twice, it depends only on the build, the options and the seeds.
 */
final class CampaignReport {

  private CampaignReport() {}

  static void print(PrintWriter out, CampaignSummary summary) {
    Totals totals = summary.totals();
    if (summary.isOfGuest()) {
      printGuest(out, totals);
    } else {
      printKernel(out, totals);
    }
    if (!totals.coverage().isEmpty()) {
      CoverageHistory.Branches branches = totals.coverage().branches();
      out.println(
          "coverage: "
              + branches.covered()
              + " of "
              + branches.total()
              + " kernel branches ("
              + branches.percent()
              + "), "
              + totals.corpus().states()
              + " abstract states");
      out.println("plans kept: " + totals.corpus().entries().size());
    }
    out.println("determinism: " + totals.runsTwice() + " seeds were run twice");
    out.println("build: " + summary.build());
    out.println("seeds: " + totals.seeds().brief());
    out.println("hash of all traces: " + TraceHash.hex(totals.hash()));
    printSpeed(out, totals, summary.elapsedNanos());
    if (!summary.checksOff().isEmpty()) {
      out.println("checks that were off: " + String.join(", ", summary.checksOff()));
    }
    for (String sentence : summary.missing()) {
      out.println("TESTED TOO LITTLE: " + sentence);
    }
    out.println(
        "verdict: "
            + (summary.passed() ? "passed" : "FAILED")
            + ", "
            + totals.failed().size()
            + " seeds failed"
            + failedSeeds(totals));
  }

  private static void printKernel(PrintWriter out, Totals totals) {
    Reports.counts(out, "faults", totals.injected());
    MarkTable.print(out, totals.marks(), totals.runs());
    OverlapReport.print(out, totals.pairs());
    printExemptions(out, totals);
    out.println(
        "operations: "
            + totals.acknowledgedWrites()
            + " writes and "
            + totals.acknowledgedReads()
            + " linearizable reads acknowledged, "
            + totals.failedOperations()
            + " failed, "
            + totals.unknownOperations()
            + " unknown");
    out.println("leader changes: " + totals.leaderChanges());
    out.println(
        "liveness phase: "
            + totals.livenessOk()
            + " of "
            + totals.livenessOperations()
            + " operations ok");
    if (totals.runs() < CoverageThresholds.SEEDS_FOR_SUMS) {
      out.println(
          "Operations and faults are required only from "
              + CoverageThresholds.SEEDS_FOR_SUMS
              + " seeds on.");
    }
  }

  private static void printExemptions(PrintWriter out, Totals totals) {
    if (!totals.exemptions().isEmpty()) {
      Map<String, Long> used = new TreeMap<>(totals.exemptions());
      used.values().removeIf(seeds -> seeds == 0);
      if (!used.isEmpty()) {
        Reports.counts(out, "seeds by exemption", used);
      }
      long skipping = totals.seedsSkippingCheckClass();
      out.println(
          String.format(
              Locale.ROOT,
              "seeds that skipped a whole class of checks: %d of %d (%.1f %%)",
              skipping,
              totals.runs(),
              100.0 * skipping / totals.runs()));
    }
  }

  private static void printGuest(PrintWriter out, Totals totals) {
    out.println("faults: " + totals.sum(GuestWork.FAULTS));
    out.println(
        "clients: "
            + totals.sum(GuestWork.ANSWERS)
            + " answers, "
            + totals.sum(GuestWork.SUCCESSES)
            + " successes; idle after the faults in "
            + totals.sum(GuestWork.IDLE_RUNS)
            + " seeds");
  }

  private static void printSpeed(PrintWriter out, Totals totals, long elapsedNanos) {
    long millis = Math.max(1, elapsedNanos / 1_000_000);
    out.println(
        totals.runs()
            + " seeds in "
            + Plan.seconds(elapsedNanos)
            + ": "
            + totals.events()
            + " events ("
            + totals.events() * 1000 / millis
            + "/s), "
            + Plan.seconds(totals.simulatedNanos())
            + " simulated ("
            + totals.simulatedNanos() / 1_000_000 / millis
            + " s/s)");
  }

  private static String failedSeeds(Totals totals) {
    List<FailedSeed> failures = totals.failures();
    String seeds =
        failures.stream().map(failure -> " " + failure.seed()).collect(Collectors.joining());
    long more = totals.failed().size() - failures.size();
    return (seeds.isEmpty() ? "" : ":" + seeds) + (more > 0 ? " and " + more + " more" : "");
  }

  static String json(CampaignSummary summary) {
    Totals totals = summary.totals();
    Facts json =
        new Facts()
            .add("seeds", totals.runs())
            .add("passed", summary.passed())
            .add("elapsedNanos", summary.elapsedNanos())
            .add("build", summary.build().fingerprint())
            .add("commit", summary.build().commit())
            .add("options", summary.options())
            .add("ranges", totals.seeds().toString())
            .add("traceHash", TraceHash.hex(totals.hash()))
            .add("events", totals.events())
            .add("simulatedNanos", totals.simulatedNanos())
            .add("seedsRunTwice", totals.runsTwice());
    if (summary.isOfGuest()) {
      List.of(GuestWork.FAULTS, GuestWork.ANSWERS, GuestWork.SUCCESSES, GuestWork.IDLE_RUNS)
          .forEach(sum -> json.add(sum, totals.sum(sum)));
    } else {
      kernel(json, totals);
    }
    if (!totals.coverage().isEmpty()) {
      json.add("coverage", CoverageJson.of(totals.coverage()));
      json.add("keptPlans", totals.corpus().entries().size());
    }
    return json.add("missing", summary.missing()).add("failures", failures(totals)).json();
  }

  private static void kernel(Facts json, Totals totals) {
    json.add("acknowledgedWrites", totals.acknowledgedWrites())
        .add("acknowledgedReads", totals.acknowledgedReads())
        .add("leaderChanges", totals.leaderChanges())
        .add("livenessOperations", totals.livenessOperations())
        .add("livenessOk", totals.livenessOk())
        .addMap("faults", totals.injected())
        .add("pairs", totals.pairs().all().stream().map(OverlapReport::json).toList())
        .addMap("idleFaults", totals.pairs().idle());
    if (!totals.exemptions().isEmpty()) {
      json.addMap("exemptions", totals.exemptions());
      json.add("seedsSkippingCheckClass", totals.seedsSkippingCheckClass());
    }
    Facts marks = json.object("marks");
    for (MarkTally tally : totals.marks()) {
      Facts mark = marks.object(tally.label()).add("enabled", tally.enabled());
      mark.add("askedFrom", tally.requiredFrom())
          .add("runs", tally.runs())
          .add("hits", tally.hits());
    }
  }

  /** Every failed seed; only its number if {@link Totals} kept no details. */
  static List<Facts> failures(Totals totals) {
    List<Facts> all = new ArrayList<>(totals.failures().stream().map(Reports::json).toList());
    totals.failed().stream()
        .skip(all.size())
        .forEach(seed -> all.add(new Facts().add("seed", seed).add("passed", false)));
    return all;
  }
}
