package io.apexkv.sim.plan;

import java.util.List;

/** All that the plan of a seed never has together, and why. Every other mixture comes up. */
public final class Exclusions {
  private Exclusions() {}

  static boolean allow(Ingredient ingredient, Recipe recipe) {
    return switch (ingredient) {
      // It is about how level 2 is reached.
      case UPGRADE -> recipe.has(Ingredient.LEVEL_2);
      // Older programs can't read tables, give no promises for a lease, and keep no history.
      case TABLES, READ_LEASES, HISTORY -> recipe.has(Ingredient.LEVEL_2);
      // At level 2 a refounding gives some keys new versions, which no check of transactions,
      // locks,
      // scans or watches can follow.
      case LOST_MAJORITY ->
          allowDeathsForGood(recipe)
              && !(recipe.has(Ingredient.LEVEL_2) && recipe.has(Ingredient.TRANSACTIONS));
      // Below level 2 a damaged node halts. A refounding may lose what damage has taken, and the
      // checks know only of losses on dead servers.
      case DAMAGE -> recipe.has(Ingredient.LEVEL_2) && !recipe.has(Ingredient.LOST_MAJORITY);
      case FULL_MEMORY -> !movesCopies(recipe);
      // Where all memories are nearly the least, none can be much smaller than the others.
      case UNEVEN_MEMORY -> !movesCopies(recipe) && !recipe.has(Ingredient.FULL_MEMORY);
      // A small memory is full before a page of its table is.
      case CHOSEN_KEYS -> !recipe.hasFewChunks();
      // The usual clients alone must not fill a disk, or no service were owed to them.
      case SMALL_DISKS -> !recipe.hasFewChunks() && !recipe.has(Ingredient.CHOSEN_KEYS);
      default -> true;
    };
  }

  static boolean allow(FaultKind kind, Recipe recipe) {
    return switch (kind) {
      // Below level 2 a restore reuses numbers.
      case RESTORE -> recipe.has(Ingredient.LEVEL_2);
      // Until level 2 nothing tells a stranger from the real node.
      case STRANGER -> recipe.has(Ingredient.LEVEL_2) && !recipe.has(Ingredient.UPGRADE);
      // Their features draw them.
      case DAMAGE, ALTER -> false;
      default -> true;
    };
  }

  /** Copies of keyspaces move only if there is memory for them, and no client deletes them all. */
  private static boolean movesCopies(Recipe recipe) {
    return recipe.has(Ingredient.KEYSPACES) && recipe.changesCluster();
  }

  /** After a crash with unsafe durability an election may need all voters. */
  static boolean allowDeathsForGood(Recipe recipe) {
    return !recipe.has(Ingredient.UNSAFE);
  }

  /** A drawn plan without what its features exclude. */
  public static Plan fit(Plan drawn) {
    // Moves end, copies become equal and replicas in doubt elect only if all servers are healed.
    // A damaged node needs a healthy majority of the others.
    boolean needsAll =
        drawn.changesCluster()
            || !drawn.keyspaces().isEmpty()
            || drawn.cluster().isUnsafe()
            || drawn.enabled().contains(FaultKind.DAMAGE);
    Plan plan = needsAll ? drawn.withWholeCore() : drawn;
    // Like the only voter of a group, such a copy answers before anybody can tell it of its disk.
    boolean servesAlone = plan.keyspaces().stream().anyMatch(PlannedKeyspace::hasQuorumOfOne);
    return servesAlone ? plan.without(List.of(FaultKind.OLD_DISK)) : plan;
  }
}
