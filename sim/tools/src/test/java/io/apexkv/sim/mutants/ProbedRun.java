package io.apexkv.sim.mutants;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.ScenarioReader;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/** Runs a plan inside the class loader that has the probes of {@link SearchFindingsTest}. */
public final class ProbedRun implements BiPredicate<String, String> {
  /** These checks use separate clusters or inputs, which must not count as reaching a path. */
  private static final Set<String> DRILLS =
      Set.of("cost", "salvaged", "zone-loss", "decoders", "fault-free");

  private static final ThreadLocal<Set<String>> REACHED = ThreadLocal.withInitial(TreeSet::new);

  /** Called by the probes. */
  public static void reach(String probe) {
    REACHED.get().add(probe);
  }

  /** Whether a scenario's plan, which must pass, reaches a probe. */
  @Override
  public boolean test(String probe, String scenario) {
    REACHED.get().clear();
    Plan plan = ScenarioReader.read(probe, scenario).plan();
    RunResult result = new Run(plan, KernelSubject.FACTORY, DRILLS).run();
    if (!result.passed()) {
      throw new AssertionError(result.failure());
    }
    return REACHED.get().contains(probe);
  }
}
