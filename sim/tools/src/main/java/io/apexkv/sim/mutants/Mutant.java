package io.apexkv.sim.mutants;

import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.Features;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A deliberate bug.
 *
 * @param number by which it is known, forever
 * @param name short, in words joined by hyphens
 * @param bug what is wrong, as a sentence
 * @param rule the rule that it breaks, and where that stands
 * @param edits of the sources; together they are the bug
 * @param families of faults that can bring it to light; with all of them off it is harmless. None
 *     if it does harm without any fault
 * @param checker that has to find it
 * @param ground edits that are no bug, on which this one stands; mostly none
 * @param scenario the directed scenario in which its checker has to find it too
 * @param rare why seeds hardly ever bring what it needs; then its scenario alone may kill it
 */
public record Mutant(
    int number,
    String name,
    String bug,
    String rule,
    List<Edit> edits,
    Set<FaultFamily> families,
    Checker checker,
    List<Edit> ground,
    Optional<String> scenario,
    Optional<String> rare) {

  public Mutant {
    edits = List.copyOf(edits);
    families = Set.copyOf(families);
    ground = List.copyOf(ground);
    if (rare.isPresent() && scenario.isEmpty()) {
      throw new IllegalArgumentException(name + " is rare, and so it needs a scenario");
    }
  }

  /** Its ground, and then the bug. */
  public List<Edit> allEdits() {
    return Stream.concat(ground.stream(), edits.stream()).toList();
  }

  /** The plan of a seed, with the changes of servers or the keyspaces that this bug needs. */
  public Plan plan(long seed) {
    return Features.plan(seed, needsMembership(), false, checker.needsKeyspaces());
  }

  /** Another class loader has its own {@link Plan}, so its runner is only told what to draw. */
  SeedRunner onItsPlans(SeedRunner runner) {
    return runner.with(needsMembership(), checker.needsKeyspaces());
  }

  SeedRecorder onItsPlans(SeedRecorder recorder) {
    return recorder.with(needsMembership(), checker.needsKeyspaces());
  }

  private boolean needsMembership() {
    return families.equals(Set.of(FaultFamily.SERVERS));
  }

  /** Labels of the kinds of faults that are off when its families are. */
  public Set<String> faultKinds() {
    Set<String> labels = new TreeSet<>();
    for (FaultFamily family : families) {
      family.kinds().forEach(kind -> labels.add(kind.label()));
    }
    return labels;
  }

  /** The letters of its families: {@code C L}, or {@code -} if it needs no fault. */
  public String familyLetters() {
    return families.isEmpty()
        ? "-"
        : families.stream().sorted().map(FaultFamily::letter).collect(Collectors.joining(" "));
  }

  @Override
  public String toString() {
    return "mutant " + number + " (" + name + ")";
  }
}
