package io.apexkv.sim.client;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;

/**
 * A client of a simulated cluster. A run starts all clients and later stops them. In the healed
 * cluster it then lets them read their keys, and delete them if memory is full.
 */
public abstract class SimClient {

  /** The check that nodes reject invalid requests, and no others. */
  public static final String VALIDATION = "validation";

  // The budget of a dense workload.
  private static final long PERIOD_NANOS = 500_000_000;
  private static final long COST_PER_PERIOD = 30_000;

  /** About the cost of a median run, with half as much again. */
  private static final long RUN_BUDGET = 450_000;

  /** The pause after each operation at twice the run's budget, and beyond. */
  private static final long MAX_PAUSE_NANOS = 500_000_000;

  protected final World world;
  private int submitted;
  private int completed;
  private boolean isStopped;
  private boolean hasBudget;
  private boolean checksRejections = true;

  protected SimClient(World world) {
    this.world = world;
    hasBudget = world.plan().workload().has(ExtraWorkload.COST_BUDGET);
  }

  /** Sets whether the rejection of a request fails {@link #VALIDATION}. */
  public final void checkRejections(boolean isOn) {
    checksRejections = isOn;
  }

  /** Begins to work. */
  public abstract void start();

  /** Resumes the full rate, so that the checks of the healed cluster see the usual load. */
  public final void endBudget() {
    hasBudget = false;
  }

  /** Invokes nothing more; what is under way may still be answered. */
  public void stop() {
    isStopped = true;
  }

  /** Requests that the run has to wait for: by default, those that went through {@link #submit}. */
  public int pending() {
    return submitted;
  }

  /** The number of {@linkplain #submit submitted} requests that have an outcome. */
  public final int completed() {
    return completed;
  }

  /** Whether a fault would meet one of its operations now. */
  public boolean isUnderWay() {
    return pending() > 0;
  }

  /** How many sessions of a group it may use up. */
  public int sessions() {
    return 0;
  }

  /** Begins to read every key that a check wants to see in the end. */
  public void readAll() {}

  /** Reads of {@link #readAll} that were not served. */
  public int unserved() {
    return 0;
  }

  /** Begins to delete all that it keeps in a small memory. */
  public void deleteAll() {}

  protected final boolean sendsUncommonRequests() {
    return world.plan().workload().has(ExtraWorkload.UNCOMMON_REQUESTS);
  }

  protected final boolean isStopped() {
    return isStopped;
  }

  /**
   * Draws the time between two operations. During the faults, the plan's pace divides it. While the
   * run is over its budget, the pace multiplies it instead, so an expensive workload comes in
   * bursts.
   */
  protected final long thinkNanos(Prng prng, long meanNanos) {
    long nanos = prng.below(2 * meanNanos);
    long now = world.nowNanos();
    int pace = now < world.plan().safetyNanos() ? world.plan().workload().pace() : 1;
    boolean isOverBudget = world.traceHash().cost() > (1 + now / PERIOD_NANOS) * COST_PER_PERIOD;
    return 1 + (isOverBudget ? nanos * pace : nanos / pace) + budgetPauseNanos();
  }

  /** The extra time between two operations, which grows with the run's cost beyond its budget. */
  protected final long budgetPauseNanos() {
    long excess = Math.clamp(world.traceHash().cost() - RUN_BUDGET, 0, RUN_BUDGET);
    return hasBudget ? MAX_PAUSE_NANOS * excess / RUN_BUDGET : 0;
  }

  /** Does something after a delay, unless it is stopped by then. */
  protected final void later(long delayNanos, Runnable action) {
    world.after(
        delayNanos,
        () -> {
          if (!isStopped) {
            action.run();
          }
        });
  }

  /** Workloads send only valid requests. */
  private static boolean blamesRequest(String error) {
    return ErrorWord.MALFORMED.matches(error) || ErrorWord.UNSUPPORTED.matches(error);
  }

  /** Submits a request, which is pending until its outcome is told. */
  protected final void submit(CoreDriver core, ClientRequest request, Completion then) {
    submitted++;
    core.submit(
        request,
        outcome -> {
          submitted--;
          completed++;
          if (checksRejections
              && outcome instanceof Outcome.Failed(String error)
              && blamesRequest(error)) {
            throw new Violation(VALIDATION, "a valid request was rejected with " + error);
          }
          then.completed(outcome);
        });
  }
}
