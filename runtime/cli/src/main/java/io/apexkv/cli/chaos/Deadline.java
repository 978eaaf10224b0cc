package io.apexkv.cli.chaos;

import io.apexkv.cli.text.ProgressLine;
import java.util.concurrent.TimeUnit;

/** The time of a run, whose end may come sooner than planned. For use by several threads. */
final class Deadline {

  /** How often a run looks at what goes on. */
  static final long LOOK_MILLIS = 200;

  private static final long LOOKS_A_LINE = 50; // where a line can't move

  /** Of {@link System#nanoTime}. */
  final long beganNanos = System.nanoTime();

  private final int seconds;
  private volatile boolean ended;

  /** A run that begins now. */
  Deadline(int seconds) {
    this.seconds = seconds;
  }

  long elapsedNanos() {
    return System.nanoTime() - beganNanos;
  }

  /** Whether the run is over. */
  boolean isOver() {
    return ended || elapsedNanos() >= TimeUnit.SECONDS.toNanos(seconds);
  }

  /** It is over now. */
  void endNow() {
    ended = true;
  }

  /** Whether a line of progress is due at this look, counted from 0. */
  static boolean isLineDue(ProgressLine progress, long look) {
    return progress.moves() || look % LOOKS_A_LINE == 0;
  }
}
