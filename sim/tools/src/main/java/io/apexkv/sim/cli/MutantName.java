package io.apexkv.sim.cli;

import io.apexkv.sim.mutants.Mutant;
import io.apexkv.sim.mutants.Mutants;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** The name or number of a mutant on a command line. */
final class MutantName {

  private MutantName() {}

  /** That mutant, or an error that says where mutants are. */
  static Mutant find(CommandLine line, String name) {
    Mutant mutant =
        Mutants.find(name)
            .orElseThrow(
                () ->
                    WrongUse.found(
                        line, "mutant '" + name + "', which is unknown", "one of " + examples()));
    Mutants.requireCompiles(mutant);
    return mutant;
  }

  private static String examples() {
    return Mutants.ALL.stream()
            .limit(2)
            .map(mutant -> mutant.number() + " (" + mutant.name() + ")")
            .collect(Collectors.joining(", "))
        + " and the others in docs/reference/mutants.md, or a file NUMBER-NAME.mutant in "
        + Mutants.installedFolder();
  }
}
