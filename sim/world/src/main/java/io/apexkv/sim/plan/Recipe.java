package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.Luck;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the plan of a seed is made of. The seed decides everything else.
 *
 * @param wanted some of these may {@linkplain Exclusions exclude} others
 */
public record Recipe(long seed, List<Ingredient> wanted) {
  public Recipe {
    wanted = wanted.stream().distinct().sorted().toList();
  }

  /** With these ingredients and no others. */
  public static Recipe of(long seed, Ingredient... ingredients) {
    return new Recipe(seed, List.of(ingredients));
  }

  /** With the ingredients that the seed draws. */
  public static Recipe drawn(long seed) {
    Prng prng = Planner.section(new Luck(seed), 78);
    List<Ingredient> drawn = new ArrayList<>();
    for (Ingredient ingredient : Ingredient.values()) {
      // This section leaves history out of the first seeds, which tests and the manual quote.
      Prng its = ingredient == Ingredient.HISTORY ? Planner.section(new Luck(seed), 609) : prng;
      if (its.chance(ingredient.percent(), 100)) {
        drawn.add(ingredient);
      }
    }
    return new Recipe(seed, drawn);
  }

  /** The same with these too. */
  public Recipe with(Ingredient... more) {
    return new Recipe(seed, Stream.concat(wanted.stream(), Stream.of(more)).toList());
  }

  /** The same without these. */
  public Recipe without(Ingredient... fewer) {
    return new Recipe(
        seed, wanted.stream().filter(each -> !List.of(fewer).contains(each)).toList());
  }

  /** Whether it is wanted, and nothing excludes it. */
  public boolean has(Ingredient ingredient) {
    return wanted.contains(ingredient) && Exclusions.allow(ingredient, this);
  }

  boolean changesCluster() {
    return has(Ingredient.MEMBERSHIP) || has(Ingredient.LOST_MAJORITY);
  }

  boolean hasFewChunks() {
    return has(Ingredient.FULL_MEMORY) || has(Ingredient.UNEVEN_MEMORY);
  }
}
