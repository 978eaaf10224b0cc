package io.apexkv.sim.cli;

import io.apexkv.sim.campaign.Determinism;
import io.apexkv.sim.campaign.KernelWork;
import io.apexkv.sim.campaign.PlanOptions;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.Scenario;
import io.apexkv.sim.shrink.OwnPlanRunner;
import io.apexkv.sim.shrink.Trials;
import io.apexkv.sim.world.SubjectFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;

/** {@code apex sim --seed S --shrink}: shrinks a seed that has failed. */
final class SeedShrink {

  private SeedShrink() {}

  /** The file that a seed is written to when it was shrunk. */
  static Path file(Path folder, long seed) {
    return folder.resolve("seed-" + seed + Scenario.ENDING);
  }

  /**
   * Shrinks what came out of a seed; a seed that passed is left alone.
   *
   * @param factory makes the kernels that failed
   * @return false if a seed that seemed to pass fails {@code determinism}, which is not shrunk
   */
  static boolean shrink(
      CommandLine line,
      SubjectFactory factory,
      Trials.Bounds bounds,
      RunResult result,
      PlanOptions plans,
      Set<String> off,
      Path file) {
    Plan plan = result.plan();
    List<String> options = KernelWork.options(plans, off);
    RunResult.Failure failure = result.failure();
    if (failure == null) {
      return nothingToShrink(line, factory, result, options, off);
    }
    String without = CheckOptions.options(off);
    Shrinking.Commands commands =
        new Shrinking.Commands(
            Reports.replay(plan.seed(), options),
            Reports.apex("scenario") + without,
            Reports.apex("scenario") + without);
    Trials.Goal goal =
        new Trials.Goal(new OwnPlanRunner(factory), Optional.empty(), failure.check(), off);
    new Shrinking(line, bounds).shrink("seed " + plan.seed(), plan, goal, commands, file);
    return true;
  }

  /** Shrinking asks whether one run fails, but a failure of determinism shows only in two. */
  private static boolean nothingToShrink(
      CommandLine line,
      SubjectFactory factory,
      RunResult result,
      List<String> options,
      Set<String> off) {
    long seed = result.plan().seed();
    boolean repeats = Determinism.repeats(result, factory, off);
    String answer =
        repeats
            ? (result.undecided() ? " is undecided" : " passes") + ": there is nothing to shrink"
            : " passes, but a second run gives another result: it fails the check determinism. Such"
                + " failures are not shrunk. To see where the runs differ: "
                + Reports.replayTwice(seed, options);
    line.getOut().println("seed " + seed + answer);
    line.getOut().flush();
    return repeats;
  }
}
