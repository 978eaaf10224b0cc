package io.apexkv.sim.mutants.random;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Hunts a sample of mutants, and skips the work that its folder already has. */
public final class SampleRun {
  /** Receives progress. */
  public interface Listener {
    /** The coverage of one more plan is known. */
    void measured();

    void hunted(MutantResult result);

    void warn(String warning);
  }

  private final Mutations mutations;
  private final List<TestPlan> plans;
  private final ResultCache cache;
  private final Listener listener;
  private final String build;
  private @Nullable RandomHunt hunt;

  /**
   * @param build the fingerprint of the running build; results of other builds are ignored
   * @param folder an existing folder for results, if any
   */
  public SampleRun(
      Mutations mutations,
      List<TestPlan> plans,
      String build,
      Optional<Path> folder,
      Listener listener) {
    this.mutations = mutations;
    this.plans = plans;
    this.build = build;
    this.listener = listener;
    cache = new ResultCache(folder);
  }

  /**
   * @param limit the CPU time for each mutant
   */
  public List<MutantResult> run(List<Mutation> sample, Duration limit) throws IOException {
    List<Baseline> all =
        cache.computeAll(plans.stream().map(this::baselineTask).toList(), _ -> listener.measured());
    all.stream().filter(each -> !each.passed()).forEach(each -> listener.warn(each.warning()));
    List<Baseline> passed = all.stream().filter(Baseline::passed).toList();
    String inputs =
        Mutations.hash(
            build + limit + plans.stream().map(plan -> plan.name() + plan.text()).toList());
    List<ResultCache.Task<MutantResult>> tasks = new ArrayList<>();
    for (Mutation mutation : sample) {
      tasks.add(
          new ResultCache.Task<>(
              "mutant-" + mutation.id() + "-" + inputs + ".json",
              () -> hunt().hunt(mutation, mutations.apply(mutation), passed, limit.toNanos()),
              MutantResult::write,
              fields -> MutantResult.of(mutation, fields)));
    }
    return cache.computeAll(tasks, listener::hunted);
  }

  private ResultCache.Task<Baseline> baselineTask(TestPlan plan) {
    return new ResultCache.Task<>(
        "plan-" + Mutations.hash(build + plan.text()) + ".json",
        () -> hunt().baseline(plan),
        Baseline::write,
        fields -> Baseline.of(plan, fields));
  }

  /** Created on demand, because a finished sample needs no kernel. */
  private RandomHunt hunt() {
    if (hunt == null) {
      hunt = new RandomHunt(listener::warn);
    }
    return hunt;
  }
}
