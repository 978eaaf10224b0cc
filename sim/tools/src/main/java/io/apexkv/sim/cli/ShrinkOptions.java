package io.apexkv.sim.cli;

import io.apexkv.sim.shrink.Trials;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options of commands that shrink failing plans. */
final class ShrinkOptions {

  static final String SHRINK = "--shrink";

  static final String SECONDS = "--shrink-seconds";
  static final String RUNS = "--shrink-runs";
  private static final long SECOND = 1_000_000_000L;
  private static final long MOST_SECONDS = 86_400;

  @Option(
      names = SHRINK,
      description =
          "Minimizes the failing plan, and writes it as a scenario into the working"
              + " directory. Failures of determinism are not shrunk.")
  private boolean shrink;

  @Option(
      names = SECONDS,
      paramLabel = "N",
      description = "Stops shrinking after N seconds. Default: ${DEFAULT-VALUE}.")
  private long seconds = 60;

  @Option(
      names = RUNS,
      paramLabel = "N",
      description = "Stops shrinking after N runs. Default: ${DEFAULT-VALUE}.")
  private int runs = 2000;

  /** Whether it is wanted. */
  boolean isWanted() {
    return shrink;
  }

  /** The bounds, if they make sense. */
  Trials.Bounds bounds(CommandLine line) {
    WrongUse.needs(line, SECONDS, SHRINK);
    WrongUse.needs(line, RUNS, SHRINK);
    return limits(line);
  }

  /** The same for a command that shrinks without {@code --shrink}. */
  Trials.Bounds limits(CommandLine line) {
    if (seconds < 1 || seconds > MOST_SECONDS) {
      throw WrongUse.found(line, SECONDS + " " + seconds, "1 to " + MOST_SECONDS);
    }
    WrongUse.atLeastOne(line, RUNS, runs);
    return new Trials.Bounds(runs, seconds * SECOND);
  }
}
