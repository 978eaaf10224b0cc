package io.apexkv.sim.campaign;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.RunResult;
import java.util.SortedMap;
import java.util.TreeMap;

/** Results of runs that never took place, for tests of reports. */
public final class ExampleResults {

  private ExampleResults() {}

  /** A run without features, which has hit all its marks during faults. */
  public static RunResult of(
      Plan plan,
      RunResult.@Nullable Failure failure,
      long traceHash,
      long events,
      long simulatedNanos,
      long writes,
      long reads,
      long failed,
      long unknown,
      long leaderTerms,
      long livenessOperations,
      long livenessOk,
      boolean undecided,
      SortedMap<String, Long> injected,
      SortedMap<String, Long> marks) {
    return new RunResult(
        plan,
        failure,
        traceHash,
        events,
        simulatedNanos,
        writes,
        reads,
        failed,
        unknown,
        leaderTerms,
        livenessOperations,
        livenessOk,
        undecided,
        injected,
        marks,
        marks,
        new TreeMap<>(),
        new TreeMap<>());
  }
}
