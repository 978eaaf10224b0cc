package io.apexkv.sim.search;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.mutants.Checker;
import io.apexkv.sim.mutants.CoveredKernel;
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
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Measures the CPU time that plain seeds or a guided search need to kill a planted bug. Neither
 * method knows the bug: no option is forced, and no plan is skipped. As in any hunt, only the
 * mutant's own check kills, and the plan must pass without the bug.
 *
 * <p>The time is that of the hunting thread, after a warm-up. It includes the search's
 * instrumentation and bookkeeping. Plain seeds run without instrumentation.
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

  /** Loads a kernel, and warms it up. */
  public TimedHunt(boolean isGuided, long limitMillis) {
    this.isGuided = isGuided;
    this.limitMillis = limitMillis;
    injector =
        new MutantInjector(
            new MutantCompiler(Sources.packaged()),
            isGuided ? KernelProbes.get()::instrument : MutantLoader.Transformer.NONE);
    MutantLoader healthy = injector.prepare(List.of(), false).get();
    coverageOf(healthy);
    PlanMutator plans = new PlanMutator(0);
    for (long end = cpuMillis() + Math.min(limitMillis, MAX_WARM_UP_MILLIS); cpuMillis() < end; ) {
      new Task(Variants.recipe(plans.fresh()), Set.of(), isGuided).runIn(healthy);
    }
  }

  /** Hunts with consecutive seeds. A search begins with an empty corpus. */
  public Result hunt(Mutant mutant, long firstSeed) {
    Checker checker = mutant.checker();
    Supplier<MutantLoader> mutated = injector.prepare(mutant.allEdits(), checker.clientVisible());
    Supplier<MutantLoader> healthy = injector.prepare(mutant.ground(), checker.clientVisible());
    MutantLoader loader = mutated.get();
    Supplier<BitSet> coverage = coverageOf(loader);
    var _ = coverage.get(); // discards the probes of earlier runs
    GuidedSearch search = new GuidedSearch(List.of(), List.of());
    long start = cpuMillis();
    for (long seed = firstSeed; ; seed++) {
      SwarmConfig config = isGuided ? search.next(seed) : SwarmConfig.drawn(seed);
      Task task = new Task(Variants.recipe(config), checker.offWhileHunting(), isGuided);
      Outcome outcome = task.runIn(mutated.get());
      long millis = cpuMillis() - start;
      if (millis >= limitMillis) {
        return new Result(limitMillis, seed - firstSeed + 1, false);
      }
      if (outcome.failedCheck.equals(checker.check())
          && task.runIn(healthy.get()).failedCheck.isEmpty()) {
        return new Result(millis, seed - firstSeed + 1, true);
      }
      BitSet probes = coverage.get();
      if (outcome.feedback != null) {
        search.passed(config, outcome.feedback, probes);
      }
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
