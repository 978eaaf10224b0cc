package io.apexkv.sim.plan;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decisions that replace some of the planner's random draws. They are inputs of the planner, which
 * still applies all {@link Exclusions}. So any overrides give a plan within the fault model.
 *
 * @param profile decides the triggers of faults, and the pace of the extra workloads
 * @param faults the enabled fault kinds
 * @param injections additional faults at exact times
 */
public record PlanOverrides(
    Profile profile,
    SortedMap<PlanParameter, Integer> values,
    Optional<List<FaultKind>> faults,
    Optional<List<ExtraWorkload>> clients,
    List<Injection> injections) {
  public static final PlanOverrides NONE =
      new PlanOverrides(
          Profile.MIXED, new TreeMap<>(), Optional.empty(), Optional.empty(), List.of());

  /** A fault of one node at an exact time. */
  public record Injection(FaultKind kind, int node, int atMicros, int millis) {
    /** The faults that any plan may have at any time of its fault phase. */
    public static final List<FaultKind> KINDS =
        List.of(FaultKind.CRASH, FaultKind.PARTITION, FaultKind.PAUSE);

    public static final int MAX_MILLIS = 1_000;

    /** As for drawn faults, no injection begins this close to either end of the fault phase. */
    private static final long MARGIN_NANOS = 300_000_000;

    /** Whether a plan accepts an injection at this time. */
    public static boolean isAllowedAt(Plan plan, long nanos) {
      return nanos >= MARGIN_NANOS && nanos < plan.safetyNanos() - MARGIN_NANOS;
    }

    private boolean fits(Plan plan) {
      int nodes = plan.cluster().nodes();
      return isAllowedAt(plan, atMicros * 1000L)
          && node <= nodes
          && (nodes > 1 || kind != FaultKind.PARTITION);
    }

    private Fault fault() {
      long atNanos = atMicros * 1000L;
      return new Fault(kind, atNanos, atNanos + millis * 1_000_000L, 1 << (node - 1), 0, 0, 0);
    }
  }

  public PlanOverrides {
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    faults = faults.map(kinds -> kinds.stream().distinct().sorted().toList());
    clients = clients.map(kinds -> kinds.stream().distinct().sorted().toList());
    injections = List.copyOf(injections);
  }

  long valueOr(PlanParameter parameter, long drawn) {
    Integer value = values.get(parameter);
    return value == null ? drawn : value;
  }

  boolean enables(FaultKind kind, boolean drawn) {
    return faults.map(kinds -> kinds.contains(kind)).orElse(drawn);
  }

  /** Adds the injections that fit a plan. */
  Plan inject(Plan plan) {
    return plan.plus(
        injections.stream().filter(each -> each.fits(plan)).map(Injection::fault).toList());
  }

  /** Applies the rate limit. Features slow the plain clients too, so this comes after them. */
  public Plan limitRate(Plan plan) {
    Integer rate = values.get(PlanParameter.RATE);
    return rate == null ? plan : plan.with(plan.cluster(), plan.workload().atMost(rate));
  }
}
