package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.scenario.ScenarioReader;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class LateMarksTest {
  @Test
  void onlyALateMarkCountsAfterTheFaults() {
    Mark late = Features.MARKS.stream().filter(Mark::isLate).findFirst().orElseThrow();
    Mark usual = RarePath.STRANGER;
    Run run =
        new Run(
            ScenarioReader.read("a", "# A seed.\nseed 1\n").plan(),
            KernelSubject.FACTORY,
            Set.of());
    run.world().mark(usual);
    run.world()
        .after(
            run.world().plan().safetyNanos() + 1,
            () -> {
              run.world().mark(usual);
              run.world().mark(late);
            });

    RunResult result = run.run();

    assertEquals(2, result.marks().get(usual.label()));
    assertEquals(1, result.hits(usual));
    assertEquals(1, result.hits(late));
  }
}
