package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** What clients may do besides their usual work. The first five go with transactions. */
public enum ExtraWork {
  /** They take leases and locks. */
  LOCKS,
  /** They scan keys that change. */
  SCANS,
  /** They watch keys. */
  WATCHES,
  /** They send long transactions, and mark keys, as a Redis port does. */
  HIDDEN_KEYS,
  /** They send the clauses that only a Redis port has. */
  REDIS_CLAUSES,
  /** Half of the plain reads ask to be served by any replica. */
  REPLICA_READS,
  /** They ask nodes about themselves, and close sessions. */
  INSPECTIONS,
  /** Some have few rights, which an admin changes. Only level 2 has users. */
  USERS,
  /** They use keyspaces with history, at level 2. An {@link Ingredient} of its own draws it. */
  HISTORY;

  /** Those of a scenario that names none. */
  public static final List<ExtraWork> USUAL = List.of(LOCKS, SCANS, WATCHES, HIDDEN_KEYS);

  /** Those of a recipe. */
  static List<ExtraWork> of(Recipe recipe, Prng prng) {
    List<ExtraWork> drawn = new ArrayList<>();
    for (ExtraWork activity : EnumSet.range(LOCKS, USERS)) {
      // Reads at replicas take the place of reads at leaders, in which more can go wrong.
      boolean isOn = prng.chance(1, activity == REPLICA_READS ? 8 : 2);
      if (recipe.has(Ingredient.EVERY_ACTIVITY)
          || (isOn && recipe.has(Ingredient.SOME_ACTIVITIES))) {
        drawn.add(activity);
      }
    }
    return drawn;
  }

  boolean needsTransactions() {
    return compareTo(REDIS_CLAUSES) <= 0;
  }
}
