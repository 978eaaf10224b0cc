package io.apexkv.sim.feature.keyspaces;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.PathSearch;
import io.apexkv.sim.run.SavedPlans;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.ScenarioWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Tag("long")
class KeyspaceRunTest {

  private static final String SMALL = ",faults=crash+partition,groups=1,fault-ms=3000,rate=100";

  @Test
  void aSloppyKeyspaceKeepsItsPromises() {
    PathSearch.reaching(
        "options=keyspaces" + SMALL, "sloppy answer", "hints delivered", "tombstones forgotten");
  }

  @Test
  void soDoesOneThatMoves() {
    PathSearch.reaching(
        "options=keyspaces+membership" + SMALL, "copies moved", "epoch refused", "read repair");
  }

  /** It was taken for dead, left group 0, and came back before it was gone. */
  @Test
  void aServerThatLeavesAndGetsNoMoreMapsIsNotWaitedFor() {
    SavedPlans.assertPasses("leaver-without-maps");
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aDeadServerThatLeavesStaysWhileItMayHaveTheOnlyHint() {
    SavedPlans.assertPasses("dead-leaver-has-hints");
  }

  @Test
  void aFullDiskIsFreedByPullsThatListOneKeyAtATime() {
    SavedPlans.assertPasses("pulls-of-one-key-free-a-disk");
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
