package io.apexkv.sim.mutants;

import io.apexkv.sim.shrink.OwnPlanRunner;
import io.apexkv.sim.shrink.PlanRunner;
import io.apexkv.sim.shrink.Trials;
import java.util.Optional;

/** Runs plans on mutants. As in a hunt, only the mutant's own checker judges. */
public final class MutantPlans {

  private MutantPlans() {}

  /**
   * What shrinking a plan that kills a mutant is after: its checker finds the bug, and has nothing
   * to say of the kernel without it.
   */
  public static Trials.Goal goal(Mutant mutant, MutantCompiler compiler) {
    Checker checker = mutant.checker();
    boolean blind = checker.huntsWithoutAssertions();
    PlanRunner healthy =
        mutant.ground().isEmpty()
            ? new OwnPlanRunner()
            : compiler.loader(mutant.ground(), blind).planRunner();
    return new Trials.Goal(
        compiler.loader(mutant.allEdits(), blind).planRunner(),
        Optional.of(healthy),
        checker.check(),
        checker.offWhileHunting());
  }
}
