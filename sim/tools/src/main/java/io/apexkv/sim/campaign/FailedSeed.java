package io.apexkv.sim.campaign;

import io.apexkv.sim.run.RunResult;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A campaign's record of a failed simulation run.
 *
 * @param check the name of the check that failed
 * @param event the number of the event after which it failed
 * @param timeNanos the simulated time of the failure
 * @param events the event count of the whole run
 * @param simulatedNanos the duration of the whole run
 * @param scenario the shrunk plan; empty if it was not shrunk, and in a stored summary
 * @param recipe the {@linkplain io.apexkv.sim.plan.Variants recipe} of a searched plan; else empty
 */
public record FailedSeed(
    long seed,
    String check,
    String message,
    long event,
    long timeNanos,
    long traceHash,
    long events,
    long simulatedNanos,
    String scenario,
    String recipe)
    implements Serializable {
  /** The failure of a plan that follows from its seed. */
  public FailedSeed(
      long seed,
      String check,
      String message,
      long event,
      long timeNanos,
      long traceHash,
      long events,
      long simulatedNanos,
      String scenario) {
    this(seed, check, message, event, timeNanos, traceHash, events, simulatedNanos, scenario, "");
  }

  /** Creates the record of a failed run. */
  public static FailedSeed of(RunResult result) {
    return of(result.plan().seed(), result);
  }

  static FailedSeed of(long seed, RunResult result) {
    RunResult.Failure failure = Objects.requireNonNull(result.failure());
    return new FailedSeed(
        seed,
        failure.check(),
        failure.message(),
        failure.event(),
        failure.timeNanos(),
        result.traceHash(),
        result.events(),
        result.simulatedNanos(),
        "");
  }

  FailedSeed withScenario(String text) {
    return new FailedSeed(
        seed, check, message, event, timeNanos, traceHash, events, simulatedNanos, text, recipe);
  }

  FailedSeed withRecipe(String text) {
    return new FailedSeed(
        seed, check, message, event, timeNanos, traceHash, events, simulatedNanos, scenario, text);
  }

  /** The value of {@code --seed} that replays the run. */
  public long replaySeed() {
    return recipe.isEmpty() ? seed : Long.parseLong(recipe.substring(0, recipe.indexOf(' ')));
  }

  /** The other options that replay the run, given its campaign's options. */
  public List<String> replayOptions(List<String> campaignOptions) {
    List<String> words = new ArrayList<>(campaignOptions);
    if (!recipe.isEmpty()) {
      words.removeAll(List.of(CoveredWork.SEARCH, CoveredWork.CORPUS));
      words.addAll(List.of(PlanOptions.VARIANT, recipe.substring(recipe.indexOf(' ') + 1)));
    }
    return words;
  }
}
