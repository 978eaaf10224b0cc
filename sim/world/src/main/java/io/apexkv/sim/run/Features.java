package io.apexkv.sim.run;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.feature.downtimes.DowntimeFeature;
import io.apexkv.sim.feature.healing.AlterationFeature;
import io.apexkv.sim.feature.healing.HealingFeature;
import io.apexkv.sim.feature.inspections.InspectionFeature;
import io.apexkv.sim.feature.keyspaces.KeyspaceFeature;
import io.apexkv.sim.feature.locks.LockFeature;
import io.apexkv.sim.feature.membership.MembershipFeature;
import io.apexkv.sim.feature.parking.ParkingFeature;
import io.apexkv.sim.feature.plain.PlainFeature;
import io.apexkv.sim.feature.raft.RaftFeature;
import io.apexkv.sim.feature.restores.RestoreFeature;
import io.apexkv.sim.feature.revisions.RevisionFeature;
import io.apexkv.sim.feature.room.RoomFeature;
import io.apexkv.sim.feature.scans.ScanFeature;
import io.apexkv.sim.feature.tables.TableFeature;
import io.apexkv.sim.feature.transactions.TransactionFeature;
import io.apexkv.sim.feature.users.UserFeature;
import io.apexkv.sim.feature.watches.WatchFeature;
import io.apexkv.sim.marks.KnobMark;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.plan.Exclusions;
import io.apexkv.sim.plan.Ingredient;
import io.apexkv.sim.plan.KnobPlanner;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.Recipe;
import java.util.List;
import java.util.stream.Stream;

/** All features of the simulator, and what follows from them: plans, checks and marks. */
public final class Features {

  /**
   * In the order in which a run calls them. Whatever writes while it settles comes before {@link
   * RaftFeature}, which waits until all is applied. Restores and membership judge by letting the
   * world go on. An alteration waits until all else has settled.
   */
  private static final List<FeatureKind> ALL =
      List.of(
          PlainFeature.KIND,
          RoomFeature.KIND,
          TransactionFeature.KIND,
          LockFeature.KIND,
          ScanFeature.KIND,
          DowntimeFeature.KIND,
          KeyspaceFeature.KIND,
          RevisionFeature.KIND,
          TableFeature.KIND,
          InspectionFeature.KIND,
          UserFeature.KIND,
          ParkingFeature.KIND,
          HealingFeature.KIND,
          RaftFeature.KIND,
          WatchFeature.KIND,
          RestoreFeature.KIND,
          MembershipFeature.KIND,
          AlterationFeature.KIND);

  /** The names of all checks that can be turned off, sorted. A campaign adds one of its own. */
  public static final List<String> CHECKS =
      Stream.concat(Stream.of("determinism"), ALL.stream().flatMap(kind -> kind.checks().stream()))
          .distinct()
          .sorted()
          .toList();

  /** All marks. */
  public static final List<Mark> MARKS =
      Stream.of(
              Stream.of(RarePath.values()),
              ALL.stream().flatMap(kind -> kind.marks().stream()),
              KnobMark.ALL.stream())
          .<Mark>flatMap(marks -> marks)
          .toList();

  private Features() {}

  /** The plan of a seed. */
  public static Plan plan(long seed) {
    return plan(Recipe.drawn(seed));
  }

  /** The plan of a seed with the options of {@code apex sim} that force some ingredients on. */
  public static Plan plan(long seed, boolean membership, boolean features, boolean keyspaces) {
    Recipe recipe = Recipe.drawn(seed);
    recipe = membership ? recipe.with(Ingredient.MEMBERSHIP) : recipe;
    recipe = features ? recipe.with(Ingredient.TRANSACTIONS, Ingredient.EVERY_ACTIVITY) : recipe;
    return plan(keyspaces ? recipe.with(Ingredient.KEYSPACES) : recipe);
  }

  /** The plan of a recipe. */
  public static Plan plan(Recipe recipe) {
    Plan plan = Planner.base(recipe);
    for (FeatureKind kind : ALL) {
      plan = kind.draw(plan, recipe);
    }
    Plan fitted = Exclusions.fit(plan);
    return recipe.has(Ingredient.TINY_KNOBS)
        ? KnobPlanner.addTo(fitted, knob -> new KnobMark(knob).isUsedIn(fitted))
        : fitted;
  }

  /** Whether a check has anything to judge in a plan. Those that are never off always have. */
  public static boolean judge(Plan plan, String check) {
    return !CHECKS.contains(check)
        || ALL.stream().anyMatch(kind -> kind.checks().contains(check) && kind.isIn(plan));
  }

  /** Makes those that the plan of a scene has. */
  static List<Feature> in(Scene scene) {
    return ALL.stream().flatMap(kind -> kind.make(scene).stream()).toList();
  }
}
