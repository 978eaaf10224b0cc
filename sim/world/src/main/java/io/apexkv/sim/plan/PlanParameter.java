package io.apexkv.sim.plan;

/** A number that a {@link PlanOverrides} can fix. Otherwise the planner draws it from the seed. */
public enum PlanParameter {
  /** The founders of a cluster without membership changes. An even number is rounded up. */
  NODES(1, 5),
  GROUPS(1, 8),
  ELECTION_MS(50, 199),
  /** The length of the fault phase. */
  FAULT_MS(2_500, 11_000),
  /** The maximum operations per second of the plain clients. */
  RATE(100, 4_000),
  /** The seed of the cluster's limits. Like the following seeds, it replaces the plan's seed. */
  LIMITS,
  WORKLOAD,
  LATENCIES,
  /** The seed of the times, targets and triggers of faults. */
  SCHEDULE,
  MEMBERSHIP,
  KNOBS;

  private final int min;
  private final int max;

  PlanParameter() {
    this(0, 999_999);
  }

  PlanParameter(int min, int max) {
    this.min = min;
    this.max = max;
  }

  public int min() {
    return min;
  }

  public int max() {
    return max;
  }
}
