package io.apexkv.sim.mutants;

import io.apexkv.sim.scenario.Scenarios;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records one run on a mutant, by the rules of a {@link Hunt}: only the mutant's own checker
 * judges. The kernel's assertions are off, unless that check needs them.
 */
public final class MutantRecording {

  private MutantRecording() {}

  /**
   * Compiles the mutant and runs the seed.
   *
   * @param variant the text of {@code --variant}; empty for the plan that a hunt runs
   * @param moreChecksOff names of checks that don't judge either
   * @param replay the line to paste to run it again
   */
  public static SeedRecorder.Recorded ofSeed(
      Mutant mutant,
      MutantCompiler compiler,
      long seed,
      String variant,
      Set<String> moreChecksOff,
      String replay) {
    return recorder(mutant, compiler)
        .record(seed, variant, checksOff(mutant, moreChecksOff), replay, note(mutant));
  }

  /**
   * The same with a scenario, whose own expectations don't judge either.
   *
   * @param file its name, the title of its page
   * @param text what the file says; a script comes to no page
   */
  public static SeedRecorder.Recorded ofScenario(
      Mutant mutant,
      MutantCompiler compiler,
      String file,
      String text,
      Set<String> moreChecksOff,
      String replay) {
    Set<String> off = checksOff(mutant, moreChecksOff);
    off.add(Scenarios.EXPECTATIONS);
    return recorder(mutant, compiler).recordScenario(file, text, off, replay, note(mutant));
  }

  private static SeedRecorder recorder(Mutant mutant, MutantCompiler compiler) {
    boolean blind = mutant.checker().huntsWithoutAssertions();
    return mutant.onItsPlans(compiler.loader(mutant.allEdits(), blind).recorder());
  }

  private static Set<String> checksOff(Mutant mutant, Set<String> more) {
    Set<String> off = new TreeSet<>(mutant.checker().offWhileHunting());
    off.addAll(more);
    return off;
  }

  private static String note(Mutant mutant) {
    return "A bug was planted on purpose: "
        + mutant
        + ". "
        + mutant.bug()
        + " The rule that it breaks: "
        + mutant.rule();
  }
}
