package io.apexkv.sim.campaign;

import io.apexkv.sim.mutants.LineHits;
import io.apexkv.sim.mutants.LineProbes;
import io.apexkv.sim.mutants.LoaderTask;
import io.apexkv.sim.mutants.MutantLoader;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.Variants;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.search.AimedSearch;
import io.apexkv.sim.search.Feedback;
import io.apexkv.sim.world.SubjectFactory;
import java.io.Serializable;
import java.util.Set;
import java.util.function.LongFunction;

/** Runs the plans of an {@link AimedSearch}, and reports their hits to it. It is thread-safe. */
public final class AimedWork implements LongFunction<Totals> {

  private record Outcome(Totals totals, long[] duringFaults, long[] all, long cost)
      implements Serializable {}

  private record Task(long seed, String recipe, SubjectFactory kernels, Set<String> off)
      implements LoaderTask<Outcome> {
    @Override
    public Outcome get() {
      long[] duringFaults = LineHits.soFar();
      Run run = new Run(Features.plan(Variants.parseRecipe(recipe)), kernels, off);
      run.afterFaults(
          () -> System.arraycopy(LineHits.soFar(), 0, duringFaults, 0, duringFaults.length));
      RunResult result = run.run();
      long[] all = LineHits.soFar(); // without a second run
      boolean twice = Determinism.isChosen(seed) && !off.contains(Determinism.CHECK);
      Totals one = CoveredWork.judge(seed, result, twice, kernels, off);
      return new Outcome(one, duringFaults, all, Feedback.cost(run.world()));
    }
  }

  private final AimedSearch search;
  private final MutantLoader loader;
  private final int probes;
  private final SubjectFactory kernels;
  private final Set<String> off;

  /**
   * @param off the names of the disabled checks
   */
  public AimedWork(AimedSearch search, LineProbes lines, SubjectFactory kernels, Set<String> off) {
    this.search = search;
    loader = lines.newLoader();
    probes = lines.probes().size();
    this.kernels = kernels;
    this.off = off;
  }

  @Override
  public Totals apply(long seed) {
    SwarmConfig config = search.next(seed);
    Task task = new Task(seed, Variants.recipe(config), kernels, off);
    Totals one = SeedWork.run(_ -> run(task, config), SeedSet.of(seed, seed));
    one.failures().forEach(failure -> one.fail(failure.withRecipe(task.recipe)));
    return one;
  }

  private Totals run(Task task, SwarmConfig config) {
    Outcome outcome = Watchdog.await(0, LineHits.counting(probes), () -> task.runIn(loader));
    search.ran(config, outcome.duringFaults, outcome.all, outcome.cost);
    return outcome.totals;
  }
}
