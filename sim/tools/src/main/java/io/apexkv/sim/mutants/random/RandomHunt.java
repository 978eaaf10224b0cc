package io.apexkv.sim.mutants.random;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.mutants.CoveredKernel;
import io.apexkv.sim.mutants.KernelProbes;
import io.apexkv.sim.mutants.MutantCompiler;
import io.apexkv.sim.mutants.MutantInjector;
import io.apexkv.sim.mutants.MutantLoader;
import io.apexkv.sim.mutants.SeedResult;
import io.apexkv.sim.mutants.Sources;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Runs plans on one instrumented kernel, first for their coverage and then with mutations. */
final class RandomHunt {
  /** A mutant times out at this multiple of its plan's loop iterations, plus a constant. */
  private static final int TIMEOUT_FACTOR = 10;

  private static final long TIMEOUT_ITERATIONS = 10_000_000;

  /** If this many plans execute a mutation without any effect, no variants are tried. */
  private static final int ENOUGH_UNCHANGED_PLANS = 30;

  private final KernelProbes probes = KernelProbes.get();
  private final Consumer<String> warnings;
  private MutantInjector injector = newInjector();
  private CoveredKernel original = new CoveredKernel(injector.load(Map.of()));
  private final BitSet initializerProbes = original.takeProbes();

  RandomHunt(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  private static MutantInjector newInjector() {
    return new MutantInjector(
        new MutantCompiler(Sources.packaged()),
        (name, bytes) -> LoopInstrumenter.instrument(KernelProbes.get().instrument(name, bytes)));
  }

  /** Runs a plan without a mutation. */
  Baseline baseline(TestPlan plan) {
    injector.load(Map.of()); // reverts the last mutation
    original.takeProbes();
    BoundedRun run = new BoundedRun(Long.MAX_VALUE, Long.MAX_VALUE);
    SeedResult result = run.run(original.loader(), plan).orElseThrow();
    return new Baseline(
        plan, result.failedCheck(), result.traceHash(), run.iterations(), original.takeProbes());
  }

  /**
   * Runs the plans that cover the mutated line, and then variants of the promising ones.
   *
   * @param classes the mutated class file, by name
   * @param baselines all must have passed
   */
  MutantResult hunt(
      Mutation mutation, Map<String, byte[]> classes, List<Baseline> baselines, long limitNanos) {
    long startNanos = BoundedRun.cpuNanos();
    List<Baseline> covering = covering(mutation, baselines);
    Attempts attempts = new Attempts(loader(mutation, classes), startNanos + limitNanos);
    List<Baseline> changed = new ArrayList<>();
    for (Baseline baseline : covering) {
      attempts
          .run(baseline.plan(), baseline)
          .filter(result -> result.passed() && result.traceHash() != baseline.traceHash())
          .ifPresent(_ -> changed.add(baseline));
    }
    List<Baseline> promising = attempts.isOver() ? List.of() : promising(covering, changed);
    for (int i = 0; !promising.isEmpty() && !attempts.isOver(); i++) {
      Baseline parent = promising.get(i % promising.size());
      attempts.run(parent.plan().variant(1 + i / promising.size()), parent);
    }
    long cpuMillis = (BoundedRun.cpuNanos() - startNanos) / 1_000_000;
    return new MutantResult(
        mutation, attempts.killer, covering.size(), attempts.runs, changed.size(), cpuMillis);
  }

  private List<Baseline> covering(Mutation mutation, List<Baseline> baselines) {
    UnaryOperator<BitSet> ofClass = all -> probes.ofClass(all, mutation.className());
    Map<BitSet, Boolean> known = new HashMap<>();
    Predicate<Baseline> covers =
        plan ->
            known.computeIfAbsent(
                ofClass.apply(plan.probes()), _ -> covers(plan.probes(), mutation));
    return PlanOrder.of(baselines.stream().filter(covers).toList(), ofClass);
  }

  private boolean covers(BitSet hit, Mutation mutation) {
    return probes
        .coverage(hit, mutation.className())
        .filter(type -> type.getLine(mutation.line()).getInstructionCounter().getCoveredCount() > 0)
        .isPresent();
  }

  /** Redefinition does not rerun static initializers, so the code that they call is reloaded. */
  private Supplier<MutantLoader> loader(Mutation mutation, Map<String, byte[]> classes) {
    return covers(initializerProbes, mutation)
        ? () -> injector.isolated(classes)
        : () -> injector.load(classes);
  }

  /** Scripts are left out, because their expectations hold only for their own seed. */
  private static List<Baseline> promising(List<Baseline> covering, List<Baseline> changed) {
    List<Baseline> plans = covering.stream().filter(each -> !each.plan().isScript()).toList();
    if (plans.stream().anyMatch(changed::contains)) {
      return plans.stream().filter(changed::contains).toList();
    }
    return plans.size() < ENOUGH_UNCHANGED_PLANS ? plans : List.of();
  }

  private static long maxIterations(Baseline baseline) {
    return TIMEOUT_FACTOR * baseline.iterations() + TIMEOUT_ITERATIONS;
  }

  /** Whether the plan passes without the mutation, so that its failure is a kill. */
  private boolean passesUnmutated(TestPlan plan, Baseline parent) {
    Baseline control = baseline(plan);
    if (!control.passed()) { // a mutant may have corrupted static state
      injector = newInjector();
      original = new CoveredKernel(injector.load(Map.of()));
      control = baseline(plan);
    }
    if (!control.passed()) {
      warnings.accept(control.warning());
    }
    return control.passed() && 2 * control.iterations() < maxIterations(parent);
  }

  /** The runs of one mutant, until it is killed or its CPU time is used up. */
  private final class Attempts {
    private final Supplier<MutantLoader> plant;
    private final long deadlineNanos;
    private @Nullable MutantLoader planted;
    private Optional<MutantResult.Killer> killer = Optional.empty();
    private int runs;

    Attempts(Supplier<MutantLoader> plant, long deadlineNanos) {
      this.plant = plant;
      this.deadlineNanos = deadlineNanos;
    }

    boolean isOver() {
      return killer.isPresent() || BoundedRun.cpuNanos() >= deadlineNanos;
    }

    /** Empty if the hunt was over before the run ended. */
    Optional<SeedResult> run(TestPlan plan, Baseline parent) {
      if (isOver()) {
        return Optional.empty();
      }
      if (planted == null) {
        planted = plant.get();
      }
      Optional<SeedResult> result =
          new BoundedRun(maxIterations(parent), deadlineNanos).run(planted, plan);
      runs += result.isPresent() ? 1 : 0;
      if (result.isPresent() && !result.get().passed()) {
        planted = null;
        if (passesUnmutated(plan, parent)) {
          killer =
              result.map(
                  failure ->
                      new MutantResult.Killer(
                          plan.name(), failure.failedCheck(), failure.message()));
        }
      }
      return result;
    }
  }
}
