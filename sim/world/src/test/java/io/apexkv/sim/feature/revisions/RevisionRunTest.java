package io.apexkv.sim.feature.revisions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.plan.Ingredient;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Recipe;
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
      Recipe recipe = Recipe.drawn(seed).with(Ingredient.LEVEL_2).without(Ingredient.TINY_KNOBS);
      Plan with = Features.plan(recipe.with(Ingredient.HISTORY));
      Plan without = Features.plan(recipe.without(Ingredient.HISTORY));
      assertTrue(RevisionFeature.KIND.isIn(with) && !RevisionFeature.KIND.isIn(without));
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
        Features.plan(Recipe.of(62, Ingredient.LEVEL_2, Ingredient.HISTORY, Ingredient.TABLES));
    RunResult result = new Run(plan, KernelSubject.FACTORY, Set.of()).run();
    assertNull(result.failure());
    assertTrue(
        result
            .marks()
            .keySet()
            .containsAll(List.of("spilled", RevisionFeature.READ_AT_FLOOR.label())),
        () -> "marks: " + result.marks());
    assertEquals(result, new Run(plan, KernelSubject.FACTORY, Set.of()).run());
  }
}
