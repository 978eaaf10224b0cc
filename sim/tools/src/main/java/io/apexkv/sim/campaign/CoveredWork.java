package io.apexkv.sim.campaign;

import io.apexkv.sim.mutants.CoveredKernel;
import io.apexkv.sim.mutants.LoaderTask;
import io.apexkv.sim.plan.SwarmConfig;
import io.apexkv.sim.plan.Variants;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.run.Run;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.search.AbstractStates;
import io.apexkv.sim.search.Corpus;
import io.apexkv.sim.search.Feedback;
import io.apexkv.sim.search.GuidedSearch;
import io.apexkv.sim.world.SubjectFactory;
import java.io.Serializable;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Runs plans on a kernel that records its coverage: a guided search, or the packaged corpus. In a
 * search, a seed decides which plan is mutated and how. In the corpus, it is the plan's number.
 *
 * <p>The threads of a process share one search. Spark's executors search independently, and the
 * driver merges their corpora.
 *
 * @param base has the checks, and the limits for shrinking
 * @param searches whether it mutates plans
 * @param usesCorpus whether it runs the packaged corpus. A resumed search has already done so
 * @param resumed the plans that the campaign has kept so far
 * @param id lets the tasks of one command find their process's search
 */
public record CoveredWork(
    KernelWork base, boolean searches, boolean usesCorpus, List<Corpus.Entry> resumed, UUID id)
    implements SeedWork {
  public static final String SEARCH = "--search";
  public static final String CORPUS = "--corpus";

  /** Kernels are reused, because each one is JIT-compiled separately. */
  private static final Deque<CoveredKernel> IDLE_KERNELS = new ConcurrentLinkedDeque<>();

  private static final Map<UUID, GuidedSearch> SEARCHES = new ConcurrentHashMap<>();

  private record Outcome(Totals totals, Feedback feedback) implements Serializable {}

  private record Task(
      long seed, String recipe, SubjectFactory kernels, Set<String> off, boolean twice)
      implements LoaderTask<Outcome> {
    @Override
    public Outcome get() {
      Run run = new Run(Features.plan(Variants.parseRecipe(recipe)), kernels, off);
      AbstractStates states = new AbstractStates(run.world());
      return new Outcome(judge(seed, run.run(), twice, kernels, off), states.feedback());
    }
  }

  /** The totals of a run whose plan has a recipe. */
  static Totals judge(
      long seed, RunResult first, boolean twice, SubjectFactory kernels, Set<String> off) {
    RunResult result = twice ? Determinism.confirm(first, kernels, off) : first;
    if (result.passed() && result.undecided()) { // as a failure, it keeps its recipe
      result = result.failing(KernelWork.UNDECIDED, "a history checker exceeded its budget");
    }
    Totals one = Totals.of(seed, result, Features.MARKS);
    one.count("runsTwice", twice ? 1 : 0);
    return one;
  }

  @Override
  public List<String> options() {
    return Stream.concat(Stream.of(searches ? SEARCH : CORPUS), base.options().stream()).toList();
  }

  @Override
  public LongFunction<Totals> prepare(
      SubjectFactory kernels, ClassLoader classes, Consumer<FailedSeed> shrinking) {
    List<SwarmConfig> packaged = usesCorpus ? Corpus.packaged() : List.of();
    GuidedSearch search =
        SEARCHES.computeIfAbsent(
            id, _ -> new GuidedSearch(resumed, resumed.isEmpty() ? packaged : List.of()));
    return seed -> {
      SwarmConfig config = searches ? search.next(seed) : packaged.get((int) seed - 1);
      Totals one = SeedWork.run(_ -> run(seed, config, kernels, search), SeedSet.of(seed, seed));
      for (FailedSeed failure : one.failures()) {
        one.fail(
            base.shrunk(
                failure.withRecipe(Variants.recipe(config)),
                Features.plan(config),
                kernels,
                shrinking));
      }
      return one;
    };
  }

  private Totals run(long seed, SwarmConfig config, SubjectFactory kernels, GuidedSearch search) {
    CoveredKernel kernel = Objects.requireNonNullElseGet(IDLE_KERNELS.poll(), CoveredKernel::new);
    Task task = new Task(seed, Variants.recipe(config), kernels, base.off(), base.runsTwice(seed));
    Outcome outcome = Watchdog.await(0, () -> task.runIn(kernel.loader()));
    BitSet probes = kernel.takeProbes();
    IDLE_KERNELS.push(kernel); // not after an exception: a hung run would still set probes
    if (outcome.totals.failed().isEmpty()) {
      outcome.totals.corpus().addAll(List.of(search.passed(config, outcome.feedback, probes)));
    }
    return outcome.totals;
  }
}
