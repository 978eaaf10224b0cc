package io.apexkv.cli.exchange;

import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.ProgressLine;

/** Shows on a terminal how many keys are done, with a bar if the total is known. */
final class KeyProgress {

  private static final long REDRAW_NANOS = 100_000_000;

  private final ProgressLine line;
  private long dueNanos = System.nanoTime();

  KeyProgress(ProgressLine line) {
    this.line = line;
  }

  /**
   * Redraws at a limited rate, so it may be called for each key.
   *
   * @param done the completed work, in any unit
   * @param all the total in the same unit; 0 if unknown
   */
  void show(long keys, long done, long all) {
    if (line.moves() && System.nanoTime() - dueNanos >= 0) {
      if (all > 0) {
        line.showBar(done, all, Amounts.count(keys, "key"));
      } else {
        line.show(Amounts.count(keys, "key"));
      }
      dueNanos = System.nanoTime() + REDRAW_NANOS;
    }
  }
}
