package io.apexkv.sim.campaign;

import io.apexkv.sim.event.Luck;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.world.SubjectFactory;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The check that a seed decides everything. One seed of {@value #ONE_IN} runs twice, and both runs
 * must give the same result and the same hash of all inputs and effects. If they don't, a decision
 * depends on something outside the seed: an identity hash, the order of a set, a clock. {@link
 * LockStep} finds where this first shows.
 */
public final class Determinism {

  /** The name of the check. */
  public static final String CHECK = "determinism";

  private static final int ONE_IN = 20;

  private Determinism() {}

  /** Whether a seed is one of those that run twice in any campaign. */
  static boolean isChosen(long seed) {
    return new Luck(seed).below(ONE_IN, Purpose.RUN_TWICE, 0, 0, 0) == 0;
  }

  /** The first seed of a range that runs twice: one that is chosen, or else the first of all. */
  public static long firstTwice(long first, long last) {
    return LongStream.rangeClosed(first, last)
        .filter(Determinism::isChosen)
        .findFirst()
        .orElse(first);
  }

  /** Whether a seed runs twice in a campaign with this {@link #firstTwice}. */
  static boolean runsTwice(long seed, long firstTwice) {
    return seed == firstTwice || isChosen(seed);
  }

  /** The result of a plan that runs twice: that of the one run, if the other's is the same. */
  static RunResult runTwice(Plan plan, SubjectFactory factory, Set<String> off) {
    return confirm(new Run(plan, factory, off).run(), factory, off);
  }

  /** Runs a result's plan again. Returns the result if the runs are equal, or else a failure. */
  static RunResult confirm(RunResult one, SubjectFactory factory, Set<String> off) {
    Plan plan = one.plan();
    RunResult other = new Run(plan, factory, off).run();
    return one.equals(other) ? one : differing(one, other, LockStep.compare(plan, factory, off));
  }

  /** Whether a second run of a plan comes to the same; true if the check is off. */
  public static boolean repeats(RunResult result, SubjectFactory factory, Set<String> off) {
    return off.contains(CHECK) || new Run(result.plan(), factory, off).run().equals(result);
  }

  private static RunResult differing(
      RunResult one, RunResult other, Optional<LockStep.Difference> difference) {
    String what =
        "two runs of one seed differ"
            + LockStep.row("one", outcome(one))
            + LockStep.row("another", outcome(other));
    String where =
        difference
            .map(LockStep.Difference::print)
            .orElse("\n  two more runs, in lock-step, did not differ: this happens rarely");
    return one.failing(CHECK, what + where);
  }

  private static String outcome(RunResult result) {
    RunResult.Failure failure = result.failure();
    return (failure == null ? "passes" : "fails " + failure.check())
        + " after "
        + result.events()
        + " events with trace hash "
        + Long.toHexString(result.traceHash());
  }
}
