package io.apexkv.sim.search;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.mutants.CoveredKernel;
import io.apexkv.sim.mutants.Edit;
import io.apexkv.sim.mutants.KernelProbes;
import io.apexkv.sim.mutants.LoaderTask;
import io.apexkv.sim.mutants.Mutant;
import io.apexkv.sim.mutants.MutantCompiler;
import io.apexkv.sim.mutants.MutantInjector;
import io.apexkv.sim.mutants.MutantLoader;
import io.apexkv.sim.mutants.Sources;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.Variants;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Measures the CPU time that plain seeds or a guided search need to kill planted bugs. Neither
 * method knows the bugs: no option is forced, and no plan is skipped.
 *
 * <p>All bugs are planted in one kernel, so the hunt takes as long as its hardest bug. A bug is
 * killed, and removed, if its own check fails, and that failure disappears without the bug. Only
 * the bugs' checks are on, and the kernel's assertions are off.
 *
 * <p>The time is that of the hunting thread, after a warm-up. It includes the search's
 * instrumentation and bookkeeping, but not the attribution of failures. Plain seeds run without
 * instrumentation.
 */
public final class TimedHunt {
  private static final long MAX_EVENTS = 2_000_000;
  private static final long MAX_WARM_UP_MILLIS = 20_000;

  /** The outcome of a hunt. A hunt that reaches its limit has no kill, and counts as the limit. */
  public record Result(long cpuMillis, long runs, boolean isKill) {}

  private record Outcome(String failedCheck, @Nullable Feedback feedback) implements Serializable {}

  private record Task(String recipe, Set<String> off, boolean isGuided)
      implements LoaderTask<Outcome> {
    @Override
    public Outcome get() {
      Run run = new Run(Features.plan(Variants.parseRecipe(recipe)), KernelSubject.FACTORY, off);
      run.boundEvents(MAX_EVENTS);
      AbstractStates states = isGuided ? new AbstractStates(run.world()) : null;
      RunResult.Failure failure = run.run().failure();
      return failure != null
          ? new Outcome(failure.check(), null)
          : new Outcome("", states == null ? null : states.feedback());
    }
  }

  private final boolean isGuided;
  private final long limitMillis;
  private final MutantInjector injector;
  private final Map<MutantLoader, CoveredKernel> kernels = new HashMap<>();
  private final Map<List<Edit>, Supplier<MutantLoader>> compiled = new HashMap<>();

  /** Loads a kernel, and warms it up. */
  public TimedHunt(boolean isGuided, long limitMillis) {
    this.isGuided = isGuided;
    this.limitMillis = limitMillis;
    injector =
        new MutantInjector(
            new MutantCompiler(Sources.packaged()),
            isGuided ? KernelProbes.get()::instrumentBranches : MutantLoader.Transformer.NONE);
    MutantLoader healthy = injector.prepare(List.of(), false).get();
    coverageOf(healthy);
    PlanMutator plans = new PlanMutator(0);
    for (long end = cpuMillis() + Math.min(limitMillis, MAX_WARM_UP_MILLIS); cpuMillis() < end; ) {
      new Task(Variants.recipe(plans.fresh()), Set.of(), isGuided).runIn(healthy);
    }
  }

  /**
   * Hunts with consecutive seeds. A search begins with an empty corpus.
   *
   * @param results receives each mutant once: when it is killed, or at the time limit
   */
  public void hunt(List<Mutant> mutants, long firstSeed, BiConsumer<Mutant, Result> results) {
    Set<String> off = new TreeSet<>(Features.CHECKS);
    mutants.forEach(mutant -> off.retainAll(mutant.checker().offWhileHunting()));
    List<Mutant> alive = new ArrayList<>(mutants);
    GuidedSearch search = new GuidedSearch(List.of(), List.of());
    long millis = 0;
    long runs = 0;
    while (!alive.isEmpty() && millis < limitMillis) {
      MutantLoader loader = plant(mutants, alive);
      Supplier<BitSet> coverage = coverageOf(loader);
      var _ = coverage.get(); // discards the probes of earlier runs
      long start = cpuMillis();
      long seed = firstSeed + runs++;
      SwarmConfig config = isGuided ? search.next(seed) : SwarmConfig.plain(seed);
      Task task = new Task(Variants.recipe(config), off, isGuided);
      Outcome outcome = task.runIn(loader);
      if (outcome.feedback != null) {
        search.passed(config, outcome.feedback, coverage.get());
      }
      millis += cpuMillis() - start;
      if (millis < limitMillis) {
        for (Mutant killed : culprits(mutants, alive, task, outcome)) {
          alive.remove(killed);
          results.accept(killed, new Result(millis, runs, true));
        }
      }
    }
    for (Mutant survivor : alive) {
      results.accept(survivor, new Result(limitMillis, runs, false));
    }
  }

  /** The mutant that causes a failure, and those whose failures it hides in the same plan. */
  private List<Mutant> culprits(List<Mutant> all, List<Mutant> alive, Task task, Outcome outcome) {
    for (Mutant suspect : alive) {
      if (suspect.checker().check().equals(outcome.failedCheck)) {
        List<Mutant> others = alive.stream().filter(each -> !each.equals(suspect)).toList();
        Outcome without = task.runIn(plant(all, others));
        if (!without.failedCheck.equals(outcome.failedCheck)) {
          return Stream.concat(Stream.of(suspect), culprits(all, others, task, without).stream())
              .toList();
        }
      }
    }
    return List.of();
  }

  private MutantLoader plant(List<Mutant> all, List<Mutant> alive) {
    return compiled
        .computeIfAbsent(edits(all, alive), edits -> injector.prepare(edits, true))
        .get();
  }

  private static List<Edit> edits(List<Mutant> all, List<Mutant> alive) {
    return all.stream()
        .flatMap(each -> (alive.contains(each) ? each.allEdits() : each.ground()).stream())
        .distinct()
        .toList();
  }

  /** Whether the mutants fit into one kernel, because their edits do not overlap. */
  public static boolean canCombine(List<Mutant> mutants) {
    try {
      return !new MutantCompiler(Sources.packaged()).compile(edits(mutants, mutants)).isEmpty();
    } catch (IllegalStateException conflict) {
      return false;
    }
  }

  /** The first call for a loader must precede its first run. */
  private Supplier<BitSet> coverageOf(MutantLoader loader) {
    return isGuided
        ? kernels.computeIfAbsent(loader, _ -> new CoveredKernel(loader))::takeProbes
        : BitSet::new;
  }

  private static long cpuMillis() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000_000;
  }
}
