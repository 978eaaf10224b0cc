package io.apexkv.sim.cli;

import io.apexkv.sim.campaign.Campaign;
import io.apexkv.sim.campaign.CampaignFolder;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.FailedSeed;
import io.apexkv.sim.campaign.SeedQueue;
import io.apexkv.sim.campaign.Totals;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;

/** Prints a running campaign's progress and failures, and checkpoints it to its folder. */
final class CampaignMonitor implements Campaign.Listener {

  /** The checkpoint interval. After a crash, the seeds since the last checkpoint run again. */
  private static final long SAVE_NANOS = 2_000_000_000L;

  /** The summary of a search holds its corpus, which takes megabytes. */
  private static final long SEARCH_SAVE_NANOS = 20_000_000_000L;

  private final ShrunkPlans plans;
  private final CampaignSummary before;
  private final Optional<CampaignFolder> folder;
  private final SeedQueue seeds;
  private final CampaignProgress progress;
  private final PrintWriter out;
  private CampaignSummary saved;
  private boolean isDirty;
  private boolean hasNewFailure;

  /**
   * @param plans has the campaign as it was when the command began
   * @param out where failures are printed
   */
  CampaignMonitor(
      ShrunkPlans plans,
      Optional<CampaignFolder> folder,
      SeedQueue seeds,
      CampaignProgress progress,
      PrintWriter out) {
    this.plans = plans;
    before = plans.campaign();
    this.folder = folder;
    this.seeds = seeds;
    this.progress = progress;
    this.out = out;
    saved = before;
  }

  @Override
  public void ended(Totals some) throws IOException {
    for (FailedSeed failure : some.failures()) {
      String report = Reports.failure(failure, before.replayOptions());
      progress.clear();
      print(report); // first, because the disk may be full
      if (folder.isPresent()) {
        folder.get().saveFailure(failure, before.build(), report);
        print(plans.line(failure.seed()));
      }
      hasNewFailure = true;
    }
    progress.ended(some);
    isDirty = true;
  }

  private void print(String text) {
    out.print(text);
    out.flush();
  }

  @Override
  public void progressed(CampaignSummary summary) throws IOException {
    progress.covered(summary.totals().coverage());
    progress.show();
    progress.showStall(seeds);
    // A failure of determinism may not show again if its seed runs again after a crash.
    boolean isUrgent = hasNewFailure && summary.totals().failed().size() <= Totals.MAX_FAILURES;
    if (isUrgent
        || summary.elapsedNanos() - saved.elapsedNanos()
            >= (summary.isSearch() ? SEARCH_SAVE_NANOS : SAVE_NANOS)) {
      save(summary);
    }
  }

  /** Stores the summary, if it has changed since the last time. */
  void save(CampaignSummary summary) throws IOException {
    if ((isDirty || summary.isUnfinished() != saved.isUnfinished()) && folder.isPresent()) {
      folder.get().save(summary);
      saved = summary;
      isDirty = false;
      hasNewFailure = false;
    }
  }
}
