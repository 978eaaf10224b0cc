package io.apexkv.junit;

import io.apexkv.checker.history.History;
import io.apexkv.sim.page.Origin;
import io.apexkv.sim.page.PageTemplate;
import io.apexkv.sim.page.RecordedRun;
import io.apexkv.sim.page.RunRecorder;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.world.World;

/** The page that {@code ./apex sim --html} makes of a run, of a test's cluster. */
final class TestPage {

  private TestPage() {}

  static String of(
      World world, History history, RunRecorder recorder, Origin origin, String message) {
    RunResult result =
        RunResult.of(world, world.plan().withPhases(world.nowNanos(), 0)).failing("test", message);
    RecordedRun run = new RecordedRun(result, history, recorder);
    return PageTemplate.page(run.page(origin));
  }
}
