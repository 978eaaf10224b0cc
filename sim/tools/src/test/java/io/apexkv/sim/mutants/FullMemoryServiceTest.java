package io.apexkv.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.PathSearch;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.ScenarioWriter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What a cluster owes whose memory was full: answers to GET and DEL all the time, and once all is
 * deleted to PUT as well. A kernel that refuses more than it has to is found.
 */
@Tag("full")
@Tag("long")
class FullMemoryServiceTest {

  /** One group with few chunks, and clients whose values exceed them. */
  private static final String VARIANT =
      "options=full-memory,faults=,nodes=3,groups=1,fault-ms=2500,rate=300";

  private static void isFound(List<Edit> bug, String saying) {
    SeedRunner runner =
        new MutantLoader(new MutantCompiler(Sources.packaged()).compile(bug)).runner();
    assertTrue(
        PathSearch.plans(VARIANT, _ -> true)
            .anyMatch(
                plan -> {
                  SeedResult found =
                      runner.runScenario("plan", ScenarioWriter.write("A plan.", plan), Set.of());
                  return found.failedCheck().equals("convergence")
                      && found.message().contains(saying)
                      && PathSearch.passing(plan).passed();
                }));
  }

  /** A copy whose liveness phase takes all of its time. */
  private static Plan withWholeLiveness(Plan plan) {
    return new Plan(
        plan.seed(),
        plan.cluster(),
        plan.shapes(),
        plan.workload(),
        plan.enabled(),
        plan.faults(),
        plan.safetyNanos(),
        plan.livenessNanos(),
        plan.core(),
        plan.outsiders(),
        plan.strikes(),
        0);
  }

  @Test
  void theKernelServesWhatNeedsNoRoomAndTakesWritesWhenThereIsRoomAgain() {
    Plan plan = PathSearch.reaching(VARIANT, RarePath.MEMORY_FULL.label()).plan();
    RunResult result = PathSearch.passing(withWholeLiveness(plan));
    assertTrue(result.marks().containsKey(RarePath.MEMORY_FULL.label()), "memory was full");
    assertTrue(result.livenessOperations() > 100, () -> result.livenessOperations() + " counted");
    assertTrue(4 * result.livenessOk() > 3 * result.livenessOperations());
  }

  @Test
  void aLeaderThatNeverTakesAWriteAgainIsFound() {
    isFound(PlantedBugs.NEVER_TAKES_A_WRITE_AGAIN, "writes were refused");
  }

  @Test
  void aLeaderThatDeletesNothingOnceItIsFullIsFound() {
    isFound(PlantedBugs.DELETES_NOTHING_ONCE_FULL, "keys could not be deleted");
  }

  @Test
  void aLeaderThatServesNobodyWhileItIsFullIsFound() {
    isFound(PlantedBugs.SERVES_NOBODY_WHILE_FULL, "the healed core answered only");
  }
}
