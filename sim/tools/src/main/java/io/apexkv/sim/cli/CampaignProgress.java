package io.apexkv.sim.cli;

import io.apexkv.sim.run.RunResult;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Shows the progress of a campaign: on a terminal as a moving bar, elsewhere as a line from time to
 * time, for logs.
 */
final class CampaignProgress {

  /** Shorter campaigns need no lines, and the lines of a day still fit into a log. */
  private static final long LINE_NANOS = 30_000_000_000L;

  private final PrintWriter out;
  private final StatusLine line;
  private final LongSupplier clock;
  private final long seeds;
  private final long startNanos;
  private long nextLineNanos = LINE_NANOS;
  private long done;
  private long failed;
  private long events;
  private long simulatedNanos;

  CampaignProgress(PrintWriter out, long seeds) {
    this(out, StandardError.isTerminal(), System::nanoTime, seeds);
  }

  /**
   * @param isTerminal whether {@code out}, which is standard error, is one
   * @param clock monotonic, in nanoseconds
   */
  CampaignProgress(PrintWriter out, boolean isTerminal, LongSupplier clock, long seeds) {
    this.out = out;
    line = new StatusLine(out, isTerminal);
    this.clock = clock;
    this.seeds = seeds;
    startNanos = clock.getAsLong();
  }

  long elapsedNanos() {
    return clock.getAsLong() - startNanos;
  }

  void ended(RunResult result) {
    done++;
    failed += result.passed() ? 0 : 1;
    events += result.events();
    simulatedNanos += result.simulatedNanos();
    if (line.moves()) {
      line.show(StatusLine.bar(done, seeds) + figures());
    } else if (elapsedNanos() >= nextLineNanos && done < seeds) {
      nextLineNanos = elapsedNanos() + LINE_NANOS;
      out.println(figures());
      out.flush();
    }
  }

  void clear() {
    line.erase();
  }

  private String figures() {
    long millis = Math.max(1, elapsedNanos() / 1_000_000);
    return String.format(
        Locale.ROOT,
        "%,d/%,d seeds, %,d failed, %,dk events/s, %,d simulated s/s, %,d s",
        done,
        seeds,
        failed,
        events / millis,
        simulatedNanos / 1_000_000 / millis,
        millis / 1000);
  }
}
