package io.apexkv.sim.mutants;

import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.Scenario;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.ScenarioResult;
import io.apexkv.sim.scenario.Scenarios;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Runs seeds with the classes of its own class loader. If a {@link MutantLoader} defined it, these
 * are the mutated ones.
 */
public final class OwnRunner implements SeedRunner {

  /** About ten times as many as a usual seed has. */
  private static final long MOST_EVENTS_OF_A_HUNT = 2_000_000;

  private final LongFunction<Plan> plans;

  /** A runner in the world of its class loader. */
  public OwnRunner() {
    this(Features::plan);
  }

  private OwnRunner(LongFunction<Plan> plans) {
    this.plans = plans;
  }

  @Override
  public SeedRunner with(boolean membership, boolean keyspaces) {
    return new OwnRunner(seed -> Features.plan(seed, membership, false, keyspaces));
  }

  @Override
  public SeedResult run(long seed, Set<String> faultsOff, Set<String> checksOff) {
    List<FaultKind> without = new ArrayList<>();
    for (FaultKind kind : FaultKind.values()) {
      if (faultsOff.contains(kind.label())) {
        without.add(kind);
      }
    }
    Plan plan = plans.apply(seed);
    if (!without.isEmpty()) {
      plan = plan.without(without).withWholeCore();
    }
    if (without.contains(FaultKind.DELAY)) {
      plan = plan.withoutTails(); // ordinary delays have long ones too
    }
    if (without.contains(FaultKind.CONNECTION_RESET)) {
      plan = plan.withoutTransactions(); // their clients lose answers on purpose
    }
    RunResult result = new Run(plan, KernelSubject.FACTORY, checksOff).run();
    return result.passed() && result.undecided()
        ? new SeedResult(seed, "undecided", "a checker gave up", result.traceHash())
        : resultOf(seed, result);
  }

  @Override
  public SeedResult hunt(long seed, String check, Set<String> faults, Set<String> checksOff) {
    Plan plan = plans.apply(seed);
    boolean hasFaults =
        faults.isEmpty()
            || plan.faults().stream().anyMatch(fault -> faults.contains(fault.kind().label()));
    if (!hasFaults || !Features.appliesTo(plan, check)) {
      return new SeedResult(seed, "", "", 0);
    }
    Run run = new Run(plan, KernelSubject.FACTORY, checksOff);
    run.boundEvents(MOST_EVENTS_OF_A_HUNT);
    return resultOf(seed, run.run());
  }

  private static SeedResult resultOf(long seed, RunResult result) {
    RunResult.Failure failure = result.failure();
    return failure == null
        ? new SeedResult(seed, "", "", result.traceHash())
        : new SeedResult(seed, failure.check(), failure.message(), result.traceHash());
  }

  @Override
  public SeedResult runScenario(String file, String text, Set<String> checksOff) {
    Scenario scenario = ScenarioReader.read(file, text);
    ScenarioResult result = Scenarios.run(scenario, KernelSubject.FACTORY, checksOff);
    ScenarioResult.Failure failure = result.failure();
    long seed = scenario.plan().seed();
    return failure == null
        ? new SeedResult(seed, "", "", result.traceHash())
        : new SeedResult(seed, failure.check(), failure.message(), result.traceHash());
  }
}
