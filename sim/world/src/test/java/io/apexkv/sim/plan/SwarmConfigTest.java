package io.apexkv.sim.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.run.Features;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SwarmConfigTest {
  private static final List<SwarmConfig> RECIPES =
      LongStream.rangeClosed(1, 4000).mapToObj(SwarmConfig::drawn).toList();

  @Test
  void aCampaignOf200SeedsHasEveryIngredientSeveralTimes() {
    for (SwarmOption ingredient : SwarmOption.values()) {
      long count = RECIPES.stream().limit(200).filter(recipe -> recipe.has(ingredient)).count();
      assertTrue(count >= 4 && count < 180, ingredient + " is in " + count);
    }
  }

  @Test
  void twoIngredientsMeetUnlessOneExcludesTheOther() {
    for (SwarmOption one : SwarmOption.values()) {
      for (SwarmOption other : SwarmOption.values()) {
        Predicate<SwarmConfig> hasBoth = recipe -> recipe.has(one) && recipe.has(other);
        SwarmConfig min = SwarmConfig.of(1, one, other);
        assertEquals(hasBoth.test(min), RECIPES.stream().anyMatch(hasBoth), one + " and " + other);
      }
    }
  }

  @Test
  void theOptionsForceTheirPartsOnWhateverTheSeedDraws() {
    for (long seed = 1; seed <= 100; seed++) {
      Plan plan = Features.plan(seed, true, true, true);
      assertTrue(plan.changesCluster() && !plan.keyspaces().isEmpty());
      assertTrue(
          Stream.of(ExtraWorkload.values())
              .filter(ExtraWorkload.DRAWN::contains)
              .allMatch(plan.workload()::has));
      assertEquals(Features.plan(seed), Features.plan(seed, false, false, false));
    }
  }
}
