package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Mutants that have no file, and variants of those that have one. */
public final class ExampleMutants {

  private ExampleMutants() {}

  /** A mutant of the unchanged kernel, for which seeds are enough. */
  static Mutant of(
      int number,
      String name,
      String bug,
      String rule,
      Edit edit,
      Set<FaultFamily> families,
      Checker checker) {
    return new Mutant(
        number,
        name,
        bug,
        rule,
        List.of(edit),
        families,
        checker,
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  /** A copy whose kernel has an earlier edit. */
  static Mutant on(Mutant mutant, Edit ground) {
    return copy(mutant, List.of(ground), mutant.scenario(), mutant.rare());
  }

  /** A copy that must also die in a scenario. */
  public static Mutant alsoIn(Mutant mutant, String scenario) {
    return copy(mutant, mutant.ground(), Optional.of(scenario), mutant.rare());
  }

  /** A copy that may survive all seeds. */
  public static Mutant rareSince(Mutant mutant, String why) {
    return copy(mutant, mutant.ground(), mutant.scenario(), Optional.of(why));
  }

  private static Mutant copy(
      Mutant of, List<Edit> ground, Optional<String> scenario, Optional<String> rare) {
    return new Mutant(
        of.number(),
        of.name(),
        of.bug(),
        of.rule(),
        of.edits(),
        of.families(),
        of.checker(),
        ground,
        scenario,
        rare);
  }
}
