package io.apexkv.sim.mutants.random;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.ScenarioWriter;
import io.apexkv.sim.search.PlanMutator;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A plan or script with which mutants are hunted.
 *
 * @param text in the format of a scenario file
 * @param config the planner's input, if the plan was generated
 */
public record TestPlan(String name, String text, Optional<SwarmConfig> config) {
  /** The name of a {@link #variant}: the plan's name and the variant's number. */
  public static final Pattern VARIANT = Pattern.compile("(.+)~(\\d{1,9})");

  public TestPlan(String name, String text) {
    this(name, text, Optional.empty());
  }

  public TestPlan(String name, SwarmConfig config) {
    this(name, write(Features.plan(config)), Optional.of(config));
  }

  public boolean isScript() {
    return ScenarioReader.read(name, text).isScript();
  }

  /** A mutation of a generated plan, or a written plan with another seed. Not for scripts. */
  public TestPlan variant(int number) {
    String variantName = name + "~" + number;
    if (config.isPresent()) {
      return new TestPlan(
          variantName, new PlanMutator(variantName.hashCode()).mutate(config.get()));
    }
    String unseeded =
        write(ScenarioReader.read(name, text).plan()).replaceFirst("(?m)^seed .*", "");
    return new TestPlan(variantName, unseeded.replaceFirst("\n", "\nseed " + number + "\n"));
  }

  private static String write(Plan plan) {
    return ScenarioWriter.write("Generated.", plan);
  }
}
