package io.apexkv.sim.feature.revisions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.SwarmOption;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.PathSearch;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RevisionRunTest {
  @Test
  void historyChangesOnlyClientsAndTheMinimumMemory() {
    for (long seed = 1; seed <= 20; seed++) {
      SwarmConfig recipe = SwarmConfig.drawn(seed).without(SwarmOption.TINY_KNOBS);
      Plan with = Features.plan(recipe.with(SwarmOption.HISTORY));
      Plan without = Features.plan(recipe.without(SwarmOption.HISTORY));
      assertTrue(MvccFeature.KIND.isIn(with) && !MvccFeature.KIND.isIn(without));
      assertEquals(without.cluster().withLargeMemory(), with.cluster().withLargeMemory());
      int moreChunks = with.cluster().memoryChunks() - without.cluster().memoryChunks();
      assertTrue(moreChunks >= 0 && moreChunks <= 2, moreChunks + " more chunks");
      assertEquals(
          without,
          with.with(
              without.cluster(), with.workload().withActivities(without.workload().activities())));
    }
  }

  @Tag("full")
  @Tag("long")
  @Test
  void aRunWithColdHistoryPassesAndRepeatsItself() {
    RunResult result =
        PathSearch.reaching(
            "options=history+tables,groups=1,fault-ms=3000,rate=100",
            "spilled",
            MvccFeature.READ_AT_COMPACT_REVISION.label());
    assertEquals(result, new Run(result.plan(), KernelSubject.FACTORY, Set.of()).run());
  }
}
