package io.apexkv.sim.mutants.random;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Orders plans so that a mutant is killed early: by additional coverage per cost. Most mutants fail
 * in the first, cheapest plan. The others need a different path more than a repetition.
 */
final class PlanOrder {
  /** A new probe of the mutated class counts as much as this many other probes. */
  private static final int OWN_CLASS_WEIGHT = 500;

  /** The cost of setting up a run, in loop iterations. */
  private static final long SETUP_ITERATIONS = 200_000;

  private PlanOrder() {}

  /**
   * @param ofMutatedClass selects the probes of the mutated class
   */
  static List<Baseline> of(List<Baseline> plans, UnaryOperator<BitSet> ofMutatedClass) {
    List<Baseline> remaining = new ArrayList<>(plans);
    List<Baseline> ordered = new ArrayList<>();
    BitSet covered = new BitSet();
    Comparator<Baseline> byGain =
        Comparator.comparingDouble(
            plan -> {
              BitSet added = (BitSet) plan.probes().clone();
              added.andNot(covered);
              double gain =
                  1.0
                      + added.cardinality()
                      + OWN_CLASS_WEIGHT * ofMutatedClass.apply(added).cardinality();
              return gain / (SETUP_ITERATIONS + plan.iterations());
            });
    while (!remaining.isEmpty()) {
      Baseline best = Collections.max(remaining, byGain);
      remaining.remove(best);
      ordered.add(best);
      covered.or(best.probes());
    }
    return ordered;
  }
}
