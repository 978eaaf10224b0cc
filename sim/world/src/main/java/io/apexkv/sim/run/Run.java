package io.apexkv.sim.run;

import io.apexkv.checker.history.History;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.EventQueue;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One run of a plan: safety phase, liveness phase, rest, verdict. In each phase it walks through
 * the plan's {@linkplain Feature features}.
 */
public final class Run {

  private static final long MILLI = 1_000_000L;

  /** Time for clients to hear the last answers: a client's patience and more. */
  private static final long REST_NANOS = 4_000 * MILLI;

  private static final long READ_ALL_NANOS = 6_000 * MILLI;

  /** Time for a client to delete its keys, as often as it tries, until its patience is over. */
  private static final long DELETE_ALL_NANOS = 20_000 * MILLI;

  private final Plan plan;
  private final World world;
  private final RunContext scene;
  private final List<Feature> features;
  private Runnable afterFaults = () -> {};
  private @Nullable SortedMap<String, Long> marksDuringFaults;

  /**
   * @param factory makes the kernels
   * @param off names of checks that don't judge
   */
  public Run(Plan plan, SubjectFactory factory, Set<String> off) {
    this.plan = plan;
    world = new World(plan, factory);
    scene = new RunContext(world, off);

    features = Features.in(scene);
  }

  /** The world that it runs in, for those who listen. */
  public World world() {
    return world;
  }

  /** Another bound than {@link EventQueue#MOST_EVENTS}. */
  public void boundEvents(long most) {
    world.queue().bound(most);
  }

  /** Another budget for the checker of linearizability, for tests. */
  void boundSteps(long most) {
    scene.boundSteps(most);
  }

  /** Lets somebody watch besides the oracles; to be called before the run. */
  public void watch(Watcher watcher) {
    watcher.begins(world);
    world.observe(watcher);
    world.observeFrames(watcher);
    scene.journal().listen(watcher);
  }

  /** Sets an action for the end of the fault phase. It must not change the world. */
  public void afterFaults(Runnable action) {
    afterFaults = action;
  }

  /** What clients did and were told, so far. */
  public History history() {
    return scene.journal().history();
  }

  /** Runs to the end, or to the first failure. */
  public RunResult run() {
    RunResult.Failure failure = null;
    try {
      live();
      features.forEach(Feature::verify);
    } catch (RuntimeException end) {
      Violation violation = Violation.of(end);
      failure = failure(violation.check(), String.valueOf(violation.getMessage()));
    }
    return result(failure);
  }

  private void live() {
    features.forEach(Feature::prepare);
    scene.clients().forEach(SimClient::start);
    world.runUntil(plan.safetyNanos());
    marksDuringFaults = world.marks();
    afterFaults.run();

    unlessStopped(Feature::recover);
    if (scene.isStopped()) {
      return;
    }
    scene.clients().forEach(SimClient::endBudget);
    new LivenessPhase(scene).run();
    scene.clients().forEach(SimClient::stop);
    scene.drain(REST_NANOS);

    features.forEach(Feature::steady);
    scene.clients().forEach(SimClient::readAll);
    scene.drain(READ_ALL_NANOS);
    scene.convergence().readable(scene.sum(SimClient::unserved));
    // The long values of a small memory may leave a small disk just short of full.
    boolean mayBeNearlyFull = plan.cluster().hasFewChunks() && world.node(1).disk().hasSize();
    if (scene.isMemoryFull() || scene.isSomeDiskFull() || mayBeNearlyFull) {
      scene.clients().forEach(SimClient::deleteAll);
      scene.drain(DELETE_ALL_NANOS);
    }
    unlessStopped(Feature::settle);
  }

  private void unlessStopped(Consumer<Feature> phase) {
    for (int i = 0; i < features.size() && !scene.isStopped(); i++) {
      phase.accept(features.get(i));
    }
  }

  private long acknowledged(boolean areReads) {
    return features.stream().mapToLong(feature -> feature.acknowledged(areReads)).sum();
  }

  private RunResult.Failure failure(String check, String message) {
    return new RunResult.Failure(check, message, world.queue().happened(), world.nowNanos());
  }

  private RunResult result(RunResult.@Nullable Failure failure) {
    SortedMap<String, Long> injected = new TreeMap<>();
    for (FaultKind kind : plan.enabled()) {
      injected.put(kind.label(), world.faults().injected(kind));
    }
    Journal.Service owed = scene.requiredService();
    return new RunResult(
        plan,
        failure,
        world.traceHash().value(),
        world.queue().happened(),
        world.nowNanos(),
        acknowledged(false),
        acknowledged(true),
        scene.journal().failed(),
        scene.journal().unknown(),
        scene.oracles().leaderTerms(),
        owed.all(),
        owed.ok(),
        scene.isUndecided(),
        injected,
        world.marks(),
        marksDuringFaults == null ? world.marks() : marksDuringFaults,
        scene.overlaps().overlaps(),
        scene.overlaps().idle());
  }
}
