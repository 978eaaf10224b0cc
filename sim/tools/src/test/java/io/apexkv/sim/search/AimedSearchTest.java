package io.apexkv.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.mutants.ChangedSource;
import io.apexkv.sim.mutants.LineProbes.Probe;
import io.apexkv.sim.mutants.LineProbes.Scope;
import io.apexkv.sim.plan.Profile;
import io.apexkv.sim.plan.SwarmConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

class AimedSearchTest {
  private static final int RUNS = 200;

  /** The plans for one changed line of a class, given its hits with faults and after them. */
  private static List<SwarmConfig> plans(
      String className, ToLongFunction<Profile> early, ToLongFunction<Profile> late) {
    ChangedSource source = new ChangedSource("", className, List.of(), Set.of());
    AimedSearch search = new AimedSearch(List.of(new Probe(source, 1, Scope.LINE)), List.of());
    List<SwarmConfig> plans = new ArrayList<>();
    for (int seed = 1; seed <= RUNS; seed++) {
      plans.add(search.next(seed));
      Profile profile = plans.getLast().overrides().profile();
      long hits = early.applyAsLong(profile);
      search.ran(
          plans.getLast(), new long[] {hits}, new long[] {hits + late.applyAsLong(profile)}, 1);
    }
    return plans;
  }

  private static long runs(List<SwarmConfig> plans, Profile profile) {
    return plans.stream().filter(plan -> plan.overrides().profile() == profile).count();
  }

  @Test
  void coverageOverridesAWrongHint() {
    List<SwarmConfig> plans = plans("mvcc.A", profile -> profile == Profile.LOG ? 1 : 0, _ -> 0);

    assertEquals(Profile.HISTORY, plans.getFirst().overrides().profile());
    assertEquals(1, runs(plans, Profile.HISTORY));
    assertTrue(runs(plans, Profile.LOG) > RUNS * 2 / 3);
  }

  @Test
  void hitsDuringFaultsCountMoreThanLaterOnes() {
    List<SwarmConfig> plans =
        plans(
            "mvcc.lsm.A",
            profile -> profile == Profile.TABLES ? 1 : 0,
            profile -> profile == Profile.HISTORY ? 2 : 0);

    assertTrue(runs(plans, Profile.TABLES) > 3 * runs(plans, Profile.HISTORY));
    assertTrue(runs(plans, Profile.HISTORY) > 1);
  }

  @Test
  void anUnreachedChangeGetsEveryProfileAndTheSamePlansEachTime() {
    List<SwarmConfig> plans = plans("A", _ -> 0, _ -> 0);

    assertEquals(plans, plans("A", _ -> 0, _ -> 0));
    for (Profile profile : Profile.values()) {
      assertTrue(runs(plans, profile) > 0, profile::label);
    }
  }
}
