package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Variants;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Finds a run that takes a path, so that a test does not depend on what one seed happens to do. */
public final class PathSearch {
  private static final int MAX_RUNS = 40;
  private static final int MAX_SEEDS = 10_000;

  private PathSearch() {}

  /** The first plans of a {@linkplain Variants variant} that meet a condition. */
  public static Stream<Plan> plans(String variant, Predicate<Plan> condition) {
    return LongStream.rangeClosed(1, MAX_SEEDS)
        .mapToObj(seed -> Features.plan(Variants.parse(seed, variant)))
        .filter(condition)
        .limit(MAX_RUNS);
  }

  /** The first run of a variant that hits all these marks. Every run until then must pass. */
  public static RunResult reaching(String variant, String... marks) {
    List<String> labels = List.of(marks);
    List<Mark> wanted =
        Features.MARKS.stream().filter(mark -> labels.contains(mark.label())).toList();
    return plans(variant, plan -> wanted.stream().allMatch(mark -> mark.isEnabledBy(plan)))
        .map(PathSearch::passing)
        .filter(result -> result.marks().keySet().containsAll(labels))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no run of " + variant + " hits " + labels));
  }

  /** Runs a plan, which must pass. */
  public static RunResult passing(Plan plan) {
    RunResult result = new Run(plan, KernelSubject.FACTORY, Set.of()).run();
    assertNull(result.failure(), plan::print);
    return result;
  }
}
