package io.apexkv.sim.mutants;

import io.apexkv.sim.page.Origin;
import io.apexkv.sim.page.RecordedRun;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Variants;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.Scenario;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.ScenarioResult;
import io.apexkv.sim.scenario.Scenarios;
import java.util.Set;
import java.util.function.LongFunction;

/** Records seeds with the classes that its own class loader knows; see {@link OwnRunner}. */
public final class OwnRecorder implements SeedRecorder {
  private final LongFunction<Plan> plans;

  /** A recorder in the world of its class loader. */
  public OwnRecorder() {
    this(Features::plan);
  }

  private OwnRecorder(LongFunction<Plan> plans) {
    this.plans = plans;
  }

  @Override
  public SeedRecorder with(boolean membership, boolean keyspaces) {
    return new OwnRecorder(seed -> Features.plan(seed, membership, false, keyspaces));
  }

  @Override
  public Recorded record(
      long seed, String variant, Set<String> checksOff, String replay, String note) {
    Plan plan =
        variant.isEmpty() ? plans.apply(seed) : Features.plan(Variants.parse(seed, variant));
    return record(plan, checksOff, new Origin("Seed " + seed, replay, note));
  }

  private static Recorded record(Plan plan, Set<String> checksOff, Origin origin) {
    RecordedRun run = RecordedRun.of(plan, KernelSubject.FACTORY, checksOff);
    RunResult.Failure failure = run.result().failure();
    return new Recorded(
        failure == null ? "" : failure.check(),
        failure == null ? "" : failure.message(),
        run.result().traceHash(),
        run.result().undecided(),
        run.page(origin));
  }

  @Override
  public Recorded recordScenario(
      String file, String text, Set<String> checksOff, String replay, String note) {
    Scenario scenario = ScenarioReader.read(file, text);
    if (!scenario.isScript()) {
      String title = "Scenario " + scenario.name();
      return record(scenario.plan(), checksOff, new Origin(title, replay, note));
    }
    ScenarioResult result = Scenarios.run(scenario, KernelSubject.FACTORY, checksOff);
    ScenarioResult.Failure failure = result.failure();
    return new Recorded(
        failure == null ? "" : failure.check(),
        failure == null ? "" : failure.message(),
        result.traceHash(),
        false,
        "");
  }
}
