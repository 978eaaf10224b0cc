package io.apexkv.sim.feature.revisions;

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
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RevisionRunTest {
  @Test
  void historyChangesNothingElseInAPlan() {
    for (long seed = 1; seed <= 20; seed++) {
      SwarmConfig recipe =
          SwarmConfig.drawn(seed).with(SwarmOption.LEVEL_2).without(SwarmOption.TINY_KNOBS);
      Plan with = Features.plan(recipe.with(SwarmOption.HISTORY));
      Plan without = Features.plan(recipe.without(SwarmOption.HISTORY));
      assertTrue(MvccFeature.KIND.isIn(with) && !MvccFeature.KIND.isIn(without));
      assertEquals(
          without,
          with.with(
              with.cluster(), with.workload().withActivities(without.workload().activities())));
    }
  }

  @Tag("full")
  @Test
  void aRunWithColdHistoryPassesAndRepeatsItself() {
    Plan plan =
        Features.plan(
            SwarmConfig.of(62, SwarmOption.LEVEL_2, SwarmOption.HISTORY, SwarmOption.TABLES));
    RunResult result = new Run(plan, KernelSubject.FACTORY, Set.of()).run();
    assertNull(result.failure());
    assertTrue(
        result
            .marks()
            .keySet()
            .containsAll(List.of("spilled", MvccFeature.READ_AT_COMPACT_REVISION.label())),
        () -> "marks: " + result.marks());
    assertEquals(result, new Run(plan, KernelSubject.FACTORY, Set.of()).run());
  }
}
