package io.apexkv.sim.cli;

import io.apexkv.console.shell.ShellLine;
import io.apexkv.sim.campaign.Campaign;
import io.apexkv.sim.campaign.CampaignAborted;
import io.apexkv.sim.campaign.CampaignFolder;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.Determinism;
import io.apexkv.sim.campaign.FailedSeed;
import io.apexkv.sim.campaign.SeedQueue;
import io.apexkv.sim.campaign.SeedSet;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.campaign.Workers;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine;

/** One invocation of a campaign: chooses the seeds and the folder, runs them, and reports. */
final class CampaignRun {

  /**
   * New seeds begin at a random multiple of this, so that campaigns on different machines can be
   * merged. They stay below 2^53, so every JSON reader gets them right.
   */
  private static final long SEEDS_APART = 10_000_000;

  private static final int BEGINNINGS = 100_000_000;

  /** No seed begins after the clock has advanced by {@code maxNanos}. */
  record Budget(LongSupplier clock, long maxNanos) {}

  private final CommandLine line;
  private final CampaignOptions options;
  private final PageOptions page;
  private final boolean json;

  /** Where shrunk plans may be. */
  private List<Path> folders = List.of();

  CampaignRun(CommandLine line, CampaignOptions options, PageOptions page, boolean json) {
    this.line = line;
    this.options = options;
    this.page = page;
    this.json = json;
  }

  /** Reports the sum of stored campaigns; false if it has not passed. */
  boolean merge() throws IOException {
    options.check(line);
    CampaignSummary sum = options.merge();
    folders = options.folders();
    printFailures(sum);
    return report(sum);
  }

  /**
   * Runs seeds, and reports; false if the campaign failed or was aborted.
   *
   * @param wanted an empty campaign with the build and options of this command
   * @param workers creates the workers, given the seed that must run twice and the resumed totals
   */
  boolean run(CampaignSummary wanted, BiFunction<Long, Totals, Workers> workers)
      throws IOException, InterruptedException {
    long fresh = freshSeed();
    if (!options.isPersistent()) {
      return run(wanted, Optional.empty(), fresh, workers);
    }
    Path dir = options.dir().orElse(Path.of("campaigns", Long.toString(fresh)));
    folders = List.of(dir);
    try (CampaignFolder folder = CampaignFolder.open(dir)) {
      CampaignSummary before = folder.resume(wanted);
      long runs = before.totals().runs();
      note(
          (runs == 0 ? "the campaign is kept in " : "resuming after " + runs + " seeds in ")
              + dir
              + "; to resume it, repeat this command"
              + (options.dir().isEmpty() ? " with --dir " + ShellLine.quoted(dir.toString()) : ""));
      printFailures(before);
      return run(before, Optional.of(folder), fresh, workers);
    }
  }

  private boolean run(
      CampaignSummary before,
      Optional<CampaignFolder> folder,
      long fresh,
      BiFunction<Long, Totals, Workers> workers)
      throws IOException, InterruptedException {
    SeedSet done = before.totals().seeds();
    Optional<SeedRange> asked = options.range(line);
    // Only --minutes has no range, and it always has a folder.
    SeedRange range =
        asked.isPresent()
            ? asked.get()
            : SeedRange.from(folder.orElseThrow().firstSeed(done.isEmpty() ? fresh : done.first()));
    // With a time limit, only the first seed is sure to run.
    long maxNanos = options.maxNanos(line);
    long sure = maxNanos == CampaignProgress.UNLIMITED ? range.last() : range.first();
    Supplier<Workers> ready =
        () -> workers.apply(Determinism.firstTwice(range.first(), sure), before.totals());
    Budget budget = new Budget(System::nanoTime, maxNanos);
    return runSeeds(before, folder, range, budget, ready, this::report);
  }

  /**
   * Runs the seeds that the campaign lacks, and prints progress and failures. With {@code
   * --changed}, the first failure ends it.
   *
   * @param report prints the result, unless the campaign is aborted; returns whether it has passed
   */
  boolean runSeeds(
      CampaignSummary before,
      Optional<CampaignFolder> folder,
      SeedRange range,
      Budget budget,
      Supplier<Workers> workers,
      Predicate<CampaignSummary> report)
      throws IOException, InterruptedException {
    long startNanos = budget.clock.getAsLong();
    SeedQueue seeds =
        new SeedQueue(
            range.first(),
            range.last(),
            before.totals().seeds(),
            () -> budget.clock.getAsLong() - startNanos >= budget.maxNanos);
    if (seeds.left() == 0) {
      CampaignSummary whole = before.unfinished(false);
      if (folder.isPresent() && before.isUnfinished()) {
        folder.get().save(whole);
      }
      return report.test(whole);
    }
    long count = options.range(line).isPresent() ? seeds.left() : CampaignProgress.UNLIMITED;
    CampaignProgress progress =
        new CampaignProgress(line.getErr(), budget.clock, count, budget.maxNanos);
    CampaignMonitor watch =
        new CampaignMonitor(plans(before), folder, seeds, progress, failuresOut());
    Workers ready = workers.get();
    Campaign campaign = new Campaign(before);
    Totals totals = campaign.summary().totals();
    boolean endsAtFailure = options.search().revision().isPresent();
    try (ShutdownLatch ctrlC = new ShutdownLatch()) {
      try {
        campaign.run(
            ready,
            seeds,
            watch,
            () -> ctrlC.isRequested() || (endsAtFailure && !totals.failed().isEmpty()));
      } catch (CampaignAborted aborted) {
        progress.clear();
        if (!ctrlC.isRequested()) {
          note(
              "apex: the campaign ended after "
                  + totals.runs()
                  + " seeds: "
                  + aborted.getMessage());
          noteSeeds("failed", totals.failed());
          noteSeeds("began and did not end", seeds.inFlight());
          return false;
        }
      } finally {
        progress.clear();
        watch.save(campaign.summary());
      }
      if (ctrlC.isRequested()) {
        note("stopped; the report has only the seeds that ended");
        noteSeeds("began and did not end", seeds.inFlight());
      }
      return report.test(campaign.summary());
    }
  }

  /** The start of a range that no other campaign has. */
  static long freshSeed() {
    return SEEDS_APART * new SecureRandom().nextInt(1, BEGINNINGS);
  }

  private void printFailures(CampaignSummary summary) {
    PrintWriter out = failuresOut();
    for (FailedSeed failure : summary.totals().failures()) {
      out.print(Reports.failure(failure, summary.replayOptions()));
      out.print(plans(summary).line(failure.seed()));
    }
    out.flush();
  }

  private ShrunkPlans plans(CampaignSummary summary) {
    return new ShrunkPlans(summary, folders);
  }

  /** Discards the failure text in JSON mode, because the JSON includes the failures. */
  private PrintWriter failuresOut() {
    return json ? new PrintWriter(Writer.nullWriter()) : line.getOut();
  }

  private boolean report(CampaignSummary summary) {
    PrintWriter out = line.getOut();
    if (json) {
      out.println(CampaignReport.json(summary));
    } else {
      CampaignReport.print(out, summary);
    }
    out.flush();
    boolean isWritten = options.search().writeCorpus(line, summary.totals());
    return page.write(line, plans(summary)) && isWritten && summary.passed();
  }

  private void noteSeeds(String what, SeedSet seeds) {
    if (!seeds.isEmpty()) {
      note("seeds that " + what + ": " + seeds.brief());
    }
  }

  private void note(String text) {
    line.getErr().println(text);
    line.getErr().flush();
  }
}
