package io.apexkv.sim.feature;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.world.World;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FaultOverlapsTest {

  private static final long MILLI = 1_000_000;

  private static Plan plan(String lines) {
    return ScenarioReader.read("test.scenario", "# A test.\n" + lines).plan();
  }

  /** A world whose only feature works from 100 to 150 ms. */
  private static FaultOverlaps withWork(String faults) {
    World world =
        new World(plan("election 30ms\nheartbeat 10ms\n" + faults), KernelSubject.FACTORY);
    RunContext scene = new RunContext(world, Set.of());
    scene.track(() -> world.nowNanos() >= 100 * MILLI && world.nowNanos() <= 150 * MILLI);
    scene.overlaps().name("work");
    scene.overlaps().name("nothing");
    world.runUntil(300 * MILLI);
    return scene.overlaps();
  }

  @Test
  void aFaultMeetsWhatIsUnderWayWhenItStrikesOrWhileItLasts() {
    FaultOverlaps meetings =
        withWork(
            """
            fault pause on 1 from 20ms until 60ms
            fault crash on 2 from 50ms until 120ms
            fault connection-reset on 1 from 110ms
            fault connection-reset on 1 from 200ms
            fault stop on 3 from 1s until 2s
            """);
    assertEquals(
        Map.of("work/pause", 0L, "work/crash", 1L, "work/connection-reset", 1L, "work/stop", 0L),
        meetings.overlaps());
    assertEquals(Map.of("pause", 1L, "crash", 1L, "connection-reset", 1L), meetings.idle());
  }

  @Test
  void weatherIsIdleOnlyIfItMeetsNothingAtAll() {
    FaultOverlaps meetings =
        withWork(
            """
            fault drop on all from 20ms until 250ms magnitude 1000
            fault delay on all from 200ms until 250ms magnitude 1000
            """);
    assertEquals(Map.of("work/drop", 1L, "work/delay", 0L), meetings.overlaps());
    assertEquals(Map.of("delay", 1L), meetings.idle());
  }

  @Test
  void aRunHasThePairsOfTheFeaturesThatWorkInItsPlan() {
    Plan plan = plan("safety 700ms\nliveness 0s\nfault pause on all from 500ms until 600ms\n");
    RunResult result = new Run(plan, KernelSubject.FACTORY, Set.of()).run();
    assertNull(result.failure());
    assertEquals(Map.of("plain/pause", 1L), result.met());
  }
}
