package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.plan.KeyspacePlanner;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.ScenarioWriter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class KeyspaceRunTest {

  private static void assertPassesThrough(long seed, RarePath... paths) {
    RunResult result = new Run(KeyspacePlanner.plan(seed), KernelSubject.FACTORY, Set.of()).run();
    assertNull(result.failure());
    for (RarePath path : paths) {
      assertTrue(result.marks().containsKey(path.label()), path::label);
    }
  }

  @Test
  void aSloppyKeyspaceKeepsItsPromises() {
    assertPassesThrough(
        2, RarePath.SLOPPY_ANSWER, RarePath.HINTS_DELIVERED, RarePath.TOMBSTONES_FORGOTTEN);
  }

  @Test
  void soDoesOneThatMoves() {
    assertPassesThrough(4, RarePath.COPIES_MOVED, RarePath.EPOCH_REFUSED, RarePath.READ_REPAIR);
  }

  /** It was taken for dead, left group 0, and came back before it was gone. */
  @Test
  void aServerThatLeavesAndGetsNoMoreMapsIsNotWaitedFor() {
    Plan plan = KeyspacePlanner.withKeyspaces(Planner.withMembership(485));
    assertNull(new Run(plan, KernelSubject.FACTORY, Set.of()).run().failure());
  }

  @Test
  void onlyTheOptionGivesASeedKeyspacesAndItsScenarioKeepsThem() {
    for (long seed = 1; seed <= 30; seed++) {
      assertEquals(List.of(), Planner.plan(seed).keyspaces());
      Plan plan = KeyspacePlanner.plan(seed);
      plan.keyspaces().forEach(keyspace -> assertEquals("", keyspace.settings().problem()));
      String scenario = ScenarioWriter.write("A seed.", plan);
      assertEquals(plan, ScenarioReader.read("seed.scenario", scenario).plan());
    }
  }
}
