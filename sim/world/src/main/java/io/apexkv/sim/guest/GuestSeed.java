package io.apexkv.sim.guest;

import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.ScenarioWriter;
import java.util.Optional;

/**
 * The result of one seed, for tools that continue after a failure, such as {@code apex sim
 * --simulation}. Unlike {@link Simulation#run(long)}, it throws no {@link Counterexample} and
 * writes no HTML page.
 */
public final class GuestSeed {

  private final Simulation<?, ?> simulation;
  private final RunResult result;
  private final Simulation.Passed counts;

  private GuestSeed(Simulation<?, ?> simulation, RunResult result, Simulation.Passed counts) {
    this.simulation = simulation;
    this.result = result;
    this.counts = counts;
  }

  /**
   * Runs a seed.
   *
   * @param twice whether a second run checks determinism; a seed that fails always runs twice
   */
  public static <M, G extends Guest<M>> GuestSeed run(
      Simulation<M, G> simulation, long seed, boolean twice) {
    GuestRun<M, G> run = new GuestRun<>(simulation, simulation.plan(seed));
    RunResult result = run.run();
    if (twice || !result.passed()) {
      Optional<String> difference = new Investigation<>(simulation).differenceAgain(run, result);
      if (difference.isPresent()) {
        result = result.failing(Investigation.DETERMINISM, difference.get().strip());
      }
    }
    return new GuestSeed(simulation, result, Simulation.counts(run, result));
  }

  /** Whether no check failed. */
  public boolean passed() {
    return result.passed();
  }

  /** The name of the check that failed; empty if the seed passed. */
  public String check() {
    RunResult.Failure failure = result.failure();
    return failure == null ? "" : failure.check();
  }

  /** The failed check's message; empty if the seed passed. */
  public String message() {
    RunResult.Failure failure = result.failure();
    return failure == null ? "" : failure.message();
  }

  /** What the run did until it ended, also if it failed. */
  public Simulation.Passed counts() {
    return counts;
  }

  /** Whether the simulation has clients, so that some seed must have a success. */
  public boolean hasClients() {
    return simulation.clients > 0;
  }

  /** The hash of all inputs and effects of the run. */
  public long traceHash() {
    return result.traceHash();
  }

  /** The simulated time of the run. */
  public long simulatedNanos() {
    return result.simulatedNanos();
  }

  /**
   * Shrinks the plan, for {@link Simulation#replay}. Returns the full plan if the seed passed, or
   * if its two runs differed.
   */
  public String smallestPlan() {
    boolean stays = passed() || check().equals(Investigation.DETERMINISM);
    return ScenarioWriter.forGuest(
        stays ? result.plan() : new Investigation<>(simulation).shrink(result).after());
  }
}
