package io.apexkv.sim.mutants.random;

import io.apexkv.sim.scenario.ScenarioReader;
import io.apexkv.sim.scenario.ScenarioWriter;

/**
 * A plan or script with which mutants are hunted.
 *
 * @param text in the format of a scenario file
 */
public record TestPlan(String name, String text) {
  boolean isScript() {
    return ScenarioReader.read(name, text).isScript();
  }

  /** The same cluster, load and faults, with other random choices. Not for scripts. */
  TestPlan withSeed(long seed) {
    String written = ScenarioWriter.write("Reseeded.", ScenarioReader.read(name, text).plan());
    return new TestPlan(
        name + " with seed " + seed,
        written.replaceFirst("(?m)^seed .*", "").replaceFirst("\n", "\nseed " + seed + "\n"));
  }
}
