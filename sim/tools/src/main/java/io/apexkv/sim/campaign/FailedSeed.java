package io.apexkv.sim.campaign;

import io.apexkv.sim.run.RunResult;
import java.io.Serializable;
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
    String scenario)
    implements Serializable {

  /** Creates the record of a failed run. */
  public static FailedSeed of(RunResult result) {
    RunResult.Failure failure = Objects.requireNonNull(result.failure());
    return new FailedSeed(
        result.plan().seed(),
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
        seed, check, message, event, timeNanos, traceHash, events, simulatedNanos, text);
  }
}
