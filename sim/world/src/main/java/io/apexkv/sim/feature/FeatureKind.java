package io.apexkv.sim.feature;

import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.SwarmOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The static description of a {@link Feature}: its checks, its coverage marks, and its additions to
 * plans. The feature's class declares them in static initializers, and they never change later.
 */
public final class FeatureKind {

  private record OwnMark(
      String label, String story, Predicate<Plan> needs, int withinSeeds, boolean isLate)
      implements Mark {
    @Override
    public boolean isEnabledBy(Plan plan) {
      return needs.test(plan);
    }
  }

  private final Predicate<Plan> isIn;
  private final Function<RunContext, Feature> factory;
  private final List<String> checks;
  private final List<Mark> marks = new ArrayList<>();
  private BiFunction<Plan, SwarmConfig, Plan> draw = (plan, swarm) -> plan;

  /**
   * @param isIn whether a plan has the feature
   * @param checks the names by which its checks are turned off
   */
  public FeatureKind(
      Predicate<Plan> isIn, Function<RunContext, Feature> factory, String... checks) {
    this.isIn = isIn;
    this.factory = factory;
    this.checks = List.of(checks);
  }

  /** Declares what the feature adds to every seed's plan. */
  public FeatureKind drawing(UnaryOperator<Plan> addition) {
    draw = (plan, swarm) -> addition.apply(plan);
    return this;
  }

  /** Declares what the feature adds to the plans of seeds with this option. */
  public FeatureKind drawing(SwarmOption option, UnaryOperator<Plan> addition) {
    draw = (plan, swarm) -> swarm.has(option) ? addition.apply(plan) : plan;
    return this;
  }

  /** Declares a mark that every plan with the feature may hit. */
  public Mark mark(String label, String story) {
    return mark(label, story, Needs.NOTHING);
  }

  /** Declares a mark that only plans that satisfy {@code needs} may hit. */
  public Mark mark(String label, String story, Predicate<Plan> needs) {
    return mark(label, story, needs, Mark.USUAL_SEEDS);
  }

  /** Declares a mark so rare that a campaign needs {@code withinSeeds} seeds to require it. */
  public Mark mark(String label, String story, Predicate<Plan> needs, int withinSeeds) {
    marks.add(new OwnMark(label, story, isIn.and(needs), withinSeeds, false));
    return marks.getLast();
  }

  /** Declares a {@linkplain Mark#isLate late} mark that every plan with the feature may hit. */
  public Mark lateMark(String label, String story) {
    return lateMark(label, story, Needs.NOTHING, Mark.USUAL_SEEDS);
  }

  /** Declares a {@linkplain Mark#isLate late} mark. */
  public Mark lateMark(String label, String story, Predicate<Plan> needs, int withinSeeds) {
    marks.add(new OwnMark(label, story, isIn.and(needs), withinSeeds, true));
    return marks.getLast();
  }

  public List<String> checks() {
    return checks;
  }

  public List<Mark> marks() {
    return List.copyOf(marks);
  }

  public boolean isIn(Plan plan) {
    return isIn.test(plan);
  }

  /** Applies the feature's additions to a seed's plan. */
  public Plan draw(Plan plan, SwarmConfig swarm) {
    return draw.apply(plan, swarm);
  }

  /** The feature for a run; empty if its plan does not have it. */
  public Optional<Feature> create(RunContext context) {
    if (!isIn(context.plan())) {
      return Optional.empty();
    }
    Feature feature = factory.apply(context);
    context.overlaps().name(feature.name());
    return Optional.of(feature);
  }
}
