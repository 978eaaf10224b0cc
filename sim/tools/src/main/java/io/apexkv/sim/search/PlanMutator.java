package io.apexkv.sim.search;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.PlanOverrides;
import io.apexkv.sim.plan.PlanOverrides.Injection;
import io.apexkv.sim.plan.PlanParameter;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.Profile;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.SwarmOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Generates and mutates the planner's inputs. It never edits a finished plan, so every result is
 * within the fault model (as in Zest: Padhye et al., ISSTA 2019).
 */
public final class PlanMutator {
  /** Each new plan has one of these subsystems, which few plain seeds enable. */
  private static final List<SwarmOption> SUBSYSTEMS =
      List.of(
          SwarmOption.TRANSACTIONS,
          SwarmOption.KEYSPACES,
          SwarmOption.HISTORY,
          SwarmOption.MEMBERSHIP);

  /** The other options only draw clients, and generated plans name their clients. */
  private static final List<SwarmOption> OPTIONS =
      Stream.of(SwarmOption.values())
          .filter(
              option ->
                  option != SwarmOption.SOME_ACTIVITIES && option != SwarmOption.EVERY_ACTIVITY)
          .toList();

  private static final List<PlanParameter> PARAMETERS = List.of(PlanParameter.values());
  private static final List<Integer> NODES =
      List.of(1, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5);
  private static final List<Integer> GROUPS = List.of(1, 1, 1, 1, 2, 2, 2, 2, 2, 3, 3, 5);
  private static final int MAX_SEED = 1_000_000_000;
  private static final int MAX_MUTATIONS = 4;

  private final Prng prng;

  public PlanMutator(long seed) {
    prng = new Prng(seed);
  }

  /**
   * A new plan. A bug needs a feature and a fault to coincide, so it has more features and faults
   * than a plain seed's plan, and fewer nodes, groups and plain requests.
   */
  public SwarmConfig fresh() {
    List<SwarmOption> options = new ArrayList<>(List.of(oneOf(SUBSYSTEMS), oneOf(OPTIONS)));
    OPTIONS.stream().filter(option -> prng.chance(percent(option), 100)).forEach(options::add);
    SortedMap<PlanParameter, Integer> values = new TreeMap<>();
    PARAMETERS.forEach(parameter -> values.put(parameter, value(parameter)));
    return new SwarmConfig(
        below(MAX_SEED),
        options,
        new PlanOverrides(
            Profile.MIXED, values, Optional.of(faults()), Optional.of(clients()), List.of()));
  }

  /** The plan of a random plain seed. */
  SwarmConfig plain() {
    return SwarmConfig.plain(below(MAX_SEED));
  }

  /** A similar plan, with another fault schedule and a few other changes. */
  public SwarmConfig mutate(SwarmConfig parent) {
    List<SwarmOption> options = parent.wanted();
    SortedMap<PlanParameter, Integer> values = new TreeMap<>(parent.overrides().values());
    List<FaultKind> faults = parent.overrides().faults().orElseGet(this::faults);
    List<ExtraWorkload> clients = parent.overrides().clients().orElseGet(this::clients);
    values.put(PlanParameter.SCHEDULE, value(PlanParameter.SCHEDULE));
    // Otherwise single nodes would take over the corpus, because they are cheapest.
    values.replace(PlanParameter.NODES, 1, value(PlanParameter.NODES));
    for (int left = 1 + below(MAX_MUTATIONS); left > 0; left--) {
      switch (below(8)) {
        case 0, 1 -> options = toggled(options, OPTIONS);
        case 2 -> faults = toggled(faults, Planner.SWARM_FAULTS);
        case 3 -> faults = faults();
        case 4 -> clients = toggled(clients, ExtraWorkload.DRAWN);
        default -> values.compute(oneOf(PARAMETERS), (parameter, _) -> value(parameter));
      }
    }
    return new SwarmConfig(
        prng.chance(1, 2) ? parent.seed() : below(MAX_SEED),
        options,
        new PlanOverrides(
            parent.overrides().profile(),
            values,
            Optional.of(faults),
            Optional.of(clients),
            List.of()));
  }

  /**
   * Adds one fault to a plan, right after one of the sightings. Runs are deterministic, so the new
   * run reaches that state again, and the fault hits it.
   */
  SwarmConfig interrupt(SwarmConfig parent, List<Feedback.Sighting> sightings) {
    Feedback.Sighting target = oneOf(sightings);
    PlanOverrides old = parent.overrides();
    List<Injection> injections = new ArrayList<>(old.injections());
    injections.add(
        new Injection(
            oneOf(Injection.KINDS),
            target.node(),
            target.atMicros() + 1 + below(1 << below(12)),
            1 + below(Injection.MAX_MILLIS >> below(5))));
    return new SwarmConfig(
        parent.seed(),
        parent.wanted(),
        new PlanOverrides(old.profile(), old.values(), old.faults(), old.clients(), injections));
  }

  private static int percent(SwarmOption option) {
    return switch (option) {
      case TABLES -> 55; // doubles the cost of a run
      case CROSS_PARTITION -> 40; // plans with one group ignore it
      case COST -> 0; // its probes ignore the plan's faults
      case SALVAGE -> 5; // its drill ignores them too, but has faults of its own
      case UNSAFE, LOST_MAJORITY -> 4; // they suspend features or checks
      default -> SUBSYSTEMS.contains(option) ? 25 : option.percent();
    };
  }

  private int value(PlanParameter parameter) {
    return switch (parameter) {
      case NODES -> oneOf(NODES);
      case GROUPS -> oneOf(GROUPS);
      // Faults are spaced in election timeouts, so a short timeout fits more of them.
      case ELECTION_MS, RATE -> small(parameter);
      // At most twice the minimum: several short plans differ more than one long plan.
      case FAULT_MS -> parameter.min() + below(parameter.min());
      default -> parameter.min() + below(parameter.max() - parameter.min() + 1);
    };
  }

  /** A value that is skewed towards the minimum, on a logarithmic scale. */
  private int small(PlanParameter parameter) {
    double exponent = StrictMath.pow(below(1000) / 1000.0, 3);
    return (int)
        (parameter.min() * StrictMath.pow((parameter.max() + 1.0) / parameter.min(), exponent));
  }

  private List<FaultKind> faults() {
    return subset(Planner.SWARM_FAULTS, 15 + below(45));
  }

  private List<ExtraWorkload> clients() {
    return subset(ExtraWorkload.DRAWN, 35 + below(55));
  }

  private <T> List<T> subset(List<T> all, int percent) {
    return all.stream().filter(_ -> prng.chance(percent, 100)).toList();
  }

  private <T> List<T> toggled(List<T> chosen, List<T> all) {
    List<T> result = new ArrayList<>(chosen);
    T item = oneOf(all);
    if (!result.remove(item)) {
      result.add(item);
    }
    return result;
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  private int below(int bound) {
    return (int) prng.below(bound);
  }
}
