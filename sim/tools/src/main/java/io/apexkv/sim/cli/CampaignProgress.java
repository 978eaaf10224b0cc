package io.apexkv.sim.cli;

import io.apexkv.console.text.StandardError;
import io.apexkv.console.text.StatusLine;
import io.apexkv.sim.campaign.CoverageHistory;
import io.apexkv.sim.campaign.FailedSeed;
import io.apexkv.sim.campaign.SeedQueue;
import io.apexkv.sim.campaign.Totals;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Shows the progress of a campaign: on a terminal as a moving bar, elsewhere as a line from time to
 * time, for logs. It counts only the seeds of this command, not those that were resumed.
 */
final class CampaignProgress {

  /** Stands for no seed limit or no time limit. */
  static final long UNLIMITED = Long.MAX_VALUE;

  /** Shorter campaigns need no lines, and the lines of a day still fit into a log. */
  private static final long LINE_NANOS = 30_000_000_000L;

  /** Twice the default time for shrinking. A seed that passes takes seconds. */
  private static final long STALL_NANOS = 120_000_000_000L;

  private static final long BAR_NANOS = 200_000_000L;
  private static final long STEPS = 1000;

  private final PrintWriter out;
  private final StatusLine line;
  private final LongSupplier clock;
  private final long seeds;
  private final long maxNanos;
  private final long startNanos;
  private long nextNanos;
  private long lastEndNanos;
  private boolean hasReportedStall;
  private long done;
  private long failed;
  private long events;
  private long simulatedNanos;
  private String coverage = "";

  CampaignProgress(PrintWriter out, LongSupplier clock, long seeds, long maxNanos) {
    this(out, StandardError.isTerminal(), clock, seeds, maxNanos);
  }

  /**
   * @param isTerminal whether {@code out}, which is standard error, is a terminal
   * @param clock monotonic, in nanoseconds
   */
  CampaignProgress(
      PrintWriter out, boolean isTerminal, LongSupplier clock, long seeds, long maxNanos) {
    this.out = out;
    line = new StatusLine(out, isTerminal);
    this.clock = clock;
    this.seeds = seeds;
    this.maxNanos = maxNanos;
    startNanos = clock.getAsLong();
    lastEndNanos = startNanos;
    nextNanos = isTerminal ? 0 : LINE_NANOS;
  }

  void ended(Totals some) {
    lastEndNanos = clock.getAsLong();
    hasReportedStall = false;
    done += some.runs();
    failed += some.failed().size();
    events += some.events();
    simulatedNanos += some.simulatedNanos();
  }

  /** Shows the coverage instead of the speed, if the campaign measures it. */
  void covered(CoverageHistory history) {
    if (!history.isEmpty()) {
      coverage = history.branches().percent() + " of branches";
    }
  }

  /** Shows the state, if that is due. */
  void show() {
    long nanos = clock.getAsLong() - startNanos;
    if (nanos < nextNanos || done == seeds) {
      return;
    }
    nextNanos = nanos + (line.moves() ? BAR_NANOS : LINE_NANOS);
    if (line.moves()) {
      double part = Math.max((double) done / seeds, (double) nanos / maxNanos);
      line.show(StatusLine.bar((long) (part * STEPS), STEPS) + figures(nanos));
    } else {
      out.println(figures(nanos));
      out.flush();
    }
  }

  /** Lists the seeds in flight once if progress stalls. No check stops a loop within one event. */
  void showStall(SeedQueue queue) {
    if (!hasReportedStall && clock.getAsLong() - lastEndNanos >= STALL_NANOS) {
      hasReportedStall = true;
      clear();
      out.println(
          "no seed has ended for two minutes; under way: ["
              + queue.inFlight().brief()
              + "]. To see whether one hangs, run it with --seed");
      out.flush();
    }
  }

  /** Announces a failure at once, from any thread. The full report follows after shrinking. */
  static void showShrinking(PrintWriter err, FailedSeed failure) {
    new StatusLine(err).printOver("FAILED seed " + failure.seed() + "; shrinking its plan");
  }

  void clear() {
    line.erase();
  }

  private String figures(long nanos) {
    long millis = Math.max(1, nanos / 1_000_000);
    String speed =
        String.format(
            Locale.ROOT,
            "%,dk events/s, %,d simulated s/s",
            events / millis,
            simulatedNanos / 1_000_000 / millis);
    return String.format(
        Locale.ROOT,
        "%,d%s seeds, %,d failed, %s, %,d%s s",
        done,
        limit(seeds, 1),
        failed,
        coverage.isEmpty() ? speed : coverage,
        millis / 1000,
        limit(maxNanos, 1_000_000_000));
  }

  private static String limit(long max, long unit) {
    return max == UNLIMITED ? "" : String.format(Locale.ROOT, "/%,d", max / unit);
  }
}
