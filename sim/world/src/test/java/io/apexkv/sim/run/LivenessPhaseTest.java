package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.client.Journal;
import io.apexkv.sim.client.Reply;
import io.apexkv.sim.client.SimRequest;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.world.World;
import java.util.Set;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

class LivenessPhaseTest {

  private static final long MILLI = 1_000_000;

  /** How long the phase lasts if so many operations come, one each millisecond. */
  private static long millis(String enough, int operations, IntPredicate isServed) {
    String text = "# A test.\nsafety 0s\nliveness 1s\nenough-service " + enough + "\n";
    Plan plan = ScenarioReader.read("test.scenario", text).plan();
    World world = World.idle(plan, KernelSubject.FACTORY);
    RunContext scene = new RunContext(world, Set.of());
    for (int i = 0; i < operations; i++) {
      boolean isOk = isServed.test(i);
      world.after(i * MILLI, () -> get(scene.journal(), isOk));
    }
    new LivenessPhase(scene).run();
    return world.nowNanos() / MILLI;
  }

  private static void get(Journal journal, boolean isOk) {
    SimRequest request = SimRequest.get(0);
    int operation = journal.invoke(0, request);
    if (isOk) {
      new Reply(Reply.Word.ABSENT, SimRequest.ABSENT, "").enter(journal, operation, request);
    } else {
      journal.failed(operation);
    }
  }

  @Test
  void goodServiceEndsThePhaseUnlessThePlanWantsAllOfIt() {
    assertEquals(200, millis("200ms", 1000, i -> true));
    assertEquals(1000, millis("0s", 1000, i -> true));
  }

  @Test
  void serviceThatOnlyPassesTheCheckGoesOnUntilTheDeadline() {
    assertEquals(1000, millis("200ms", 1000, i -> i % 5 > 0));
  }

  @Test
  void fewOperationsShowNothing() {
    assertEquals(1000, millis("200ms", 49, i -> true));
  }

  @Test
  void aBadBeginningMustBeOutweighed() {
    long millis = millis("200ms", 1000, i -> i >= 190);
    assertTrue(millis >= 3 * 190 && millis < 1000, () -> millis + " ms");
  }
}
