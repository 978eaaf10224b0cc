package io.apexkv.sim.feature.keyspaces;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.run.SavedPlans;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.ScenarioWriter;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class KeyspaceRunTest {

  private static void assertPassesThrough(SwarmConfig recipe, String... marks) {
    RunResult result = new Run(Features.plan(recipe), KernelSubject.FACTORY, Set.of()).run();
    assertNull(result.failure());
    for (String mark : marks) {
      assertTrue(result.marks().containsKey(mark), mark);
    }
  }

  @Test
  void aSloppyKeyspaceKeepsItsPromises() {
    assertPassesThrough(
        SwarmConfig.of(2, SwarmOption.KEYSPACES),
        "sloppy answer",
        "hints delivered",
        "tombstones forgotten");
  }

  @Test
  void soDoesOneThatMoves() {
    assertPassesThrough(
        SwarmConfig.of(4, SwarmOption.KEYSPACES, SwarmOption.MEMBERSHIP, SwarmOption.LEVEL_2),
        "copies moved",
        "epoch refused",
        "read repair");
  }

  /** It was taken for dead, left group 0, and came back before it was gone. */
  @Test
  void aServerThatLeavesAndGetsNoMoreMapsIsNotWaitedFor() {
    Plan plan = SavedPlans.read("leaver-without-maps");
    assertNull(new Run(plan, KernelSubject.FACTORY, Set.of()).run().failure());
  }

  @Tag("full")
  @Test
  void aDeadServerThatLeavesStaysWhileItMayHaveTheOnlyHint() {
    Plan plan = SavedPlans.read("dead-leaver-has-hints");
    assertNull(new Run(plan, KernelSubject.FACTORY, Set.of()).run().failure());
  }

  @Test
  void theKeyspacesOfASeedAreValidAndItsScenarioKeepsThem() {
    for (long seed = 1; seed <= 30; seed++) {
      Plan plan = Features.plan(seed, false, false, true);
      plan.keyspaces().forEach(keyspace -> assertEquals("", keyspace.settings().problem()));
      String scenario = ScenarioWriter.write("A seed.", plan);
      assertEquals(plan, ScenarioReader.read("seed.scenario", scenario).plan());
    }
  }
}
