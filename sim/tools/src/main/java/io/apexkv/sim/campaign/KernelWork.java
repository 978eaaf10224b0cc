package io.apexkv.sim.campaign;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.ScenarioWriter;
import io.apexkv.sim.shrink.OwnPlanRunner;
import io.apexkv.sim.shrink.Shrinker;
import io.apexkv.sim.shrink.Trials;
import io.apexkv.sim.world.SubjectFactory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Runs seeds on simulated ApexKV clusters, some of them twice ({@link Determinism}).
 *
 * @param off the names of the disabled checks
 * @param alsoTwice a seed that runs twice even if it is not chosen
 * @param shrinkRuns the run limit for shrinking a failure; 0 disables shrinking
 * @param shrinkNanos the time limit for shrinking a failure
 */
public record KernelWork(
    PlanOptions plans, Set<String> off, long alsoTwice, int shrinkRuns, long shrinkNanos)
    implements SeedWork {

  public static final String WITHOUT_CHECK = "--without-check";

  /** Stands for the failed check of a searched plan whose verdict is unknown. */
  static final String UNDECIDED = "undecided";

  @Override
  public List<String> options() {
    return options(plans, off);
  }

  /** The options that give a seed this plan and these checks. */
  public static List<String> options(PlanOptions plans, Set<String> off) {
    List<String> words = plans.words();
    off.stream().sorted().forEach(check -> words.addAll(List.of(WITHOUT_CHECK, check)));
    return words;
  }

  @Override
  public LongFunction<Totals> prepare(
      SubjectFactory kernels, ClassLoader classes, Consumer<FailedSeed> shrinking) {
    return seed -> run(seed, kernels, shrinking);
  }

  private Totals run(long seed, SubjectFactory kernels, Consumer<FailedSeed> shrinking) {
    boolean twice = runsTwice(seed);
    Plan plan = plans.plan(seed);
    RunResult result =
        Watchdog.await(
            0,
            () ->
                twice
                    ? Determinism.runTwice(plan, kernels, off)
                    : new Run(plan, kernels, off).run());
    Totals one = Totals.of(result, Features.MARKS);
    if (plans.keepsProfile()) {
      one.countProfile(plans.config(seed).overrides().profile());
    }
    one.count("runsTwice", twice ? 1 : 0);
    if (!result.passed()) {
      one.fail(shrunk(FailedSeed.of(result), plan, kernels, shrinking));
    }
    return one;
  }

  boolean runsTwice(long seed) {
    return Determinism.runsTwice(seed, alsoTwice) && !off.contains(Determinism.CHECK);
  }

  /** Adds the shrunk plan to a failure, unless shrinking is disabled or the run had no result. */
  FailedSeed shrunk(
      FailedSeed failure, Plan plan, SubjectFactory kernels, Consumer<FailedSeed> shrinking) {
    if (shrinkRuns == 0 || failure.events() == 0) {
      return failure;
    }
    shrinking.accept(failure);
    return failure.withScenario(scenario(failure.seed(), plan, failure.check(), kernels));
  }

  /** The smallest plan that fails the check, or the whole plan if it can't be shrunk. */
  private String scenario(long seed, Plan plan, String check, SubjectFactory kernels) {
    String whose = "seed " + seed + ", which fails the check " + check;
    if (check.equals(Determinism.CHECK) || check.equals(UNDECIDED)) {
      return ScenarioWriter.write("The whole plan of " + whose + ".", plan);
    }
    Trials.Goal goal = new Trials.Goal(new OwnPlanRunner(kernels), Optional.empty(), check, off);
    Trials.Bounds bounds = new Trials.Bounds(shrinkRuns, shrinkNanos);
    try {
      Shrinker.Shrunk shrunk =
          Watchdog.await(
              shrinkNanos,
              () ->
                  Shrinker.shrink(
                      new Trials(goal, bounds, System::nanoTime, (_, _, _) -> {}, plan)));
      String story = ScenarioWriter.SHRUNK_FROM + whose + ".\n" + shrunk.afterAttempt().message();
      return ScenarioWriter.write(story, shrunk.after());
    } catch (RuntimeException | AssertionError | VirtualMachineError bug) {
      return ScenarioWriter.write(
          "The whole plan of " + whose + ".\nShrinking failed: " + bug, plan);
    }
  }
}
