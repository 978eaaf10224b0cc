package io.apexkv.sim.guest;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.EndlessRun;
import io.apexkv.sim.page.GuestLog;
import io.apexkv.sim.page.RecordedRun;
import io.apexkv.sim.page.RunRecorder;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.world.Lateness;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.SubjectFactory;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * One run of a plan with guests. After the plan's safety phase all nodes are healed. Clients work
 * on for a while and then stop. At last the final conditions and the history are judged.
 */
final class GuestRun<M, G extends Guest<M>> {

  /** How long clients work on a healed cluster, in units of {@link Simulation#beatNanos}. */
  private static final int HEALED_BEATS = 10;

  /** How long the run then waits for something that must happen, likewise. */
  private static final int PATIENCE_BEATS = 100;

  private static final String STORM_ADVICE =
      ". Look for a storm of messages or timers, or raise eventBound(...).";

  static final String PROGRESS = "progress";

  private record Ending<G>(String name, Predicate<List<G>> holds) {}

  final Simulation<M, G> simulation;
  final Letters<M> letters;
  final World world;

  private final GuestJournal journal = new GuestJournal();
  private final List<GuestClient<M>> clients = new ArrayList<>();
  private final List<@Nullable GuestProcess<M, G>> newestProcesses = new ArrayList<>();
  private final TreeMap<String, Predicate<List<G>>> invariants = new TreeMap<>();
  private @Nullable GuestLog log;
  private @Nullable Throwable thrown;

  /** The check of {@link Simulation#eventually} that the run waits for, until it has held. */
  private @Nullable Ending<G> ending;

  private long leaders;
  private long steps;
  private boolean isIdle;

  GuestRun(Simulation<M, G> simulation, Plan plan) {
    this.simulation = simulation;
    this.letters = new Letters<>(simulation.nodes);
    this.world = new World(plan, new Factory());
    world.queue().bound(simulation.eventBound);
    for (int id = 1; id <= world.size(); id++) {
      newestProcesses.add(null);
    }
    for (int number = 0; number < simulation.clients; number++) {
      clients.add(new GuestClient<>(this, world, number, journal.of(number)));
    }
    simulation.invariants.forEach((name, fresh) -> invariants.put(name, fresh.get()));
  }

  private final class Factory implements SubjectFactory {
    @Override
    public byte[] format(Config config, int level) {
      return new byte[simulation.fileBytes];
    }

    @Override
    public Subject boot(Config config, int level, long seed, Host host, Lateness lateness) {
      GuestProcess<M, G> process = new GuestProcess<>(GuestRun.this, config.node(), seed, host);
      newestProcesses.set(config.node() - 1, process);
      return process;
    }
  }

  /** Runs to the end, or to the first failure. */
  RunResult run() {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("interrupted before a run of seed " + world.plan().seed());
    }
    try {
      live();
      journal.judge();
      return RunResult.of(world, world.plan());
    } catch (Violation violation) {
      thrown = violation.getCause();
      return failing(violation.check(), String.valueOf(violation.getMessage()));
    } catch (EndlessRun endless) {
      return failing(EndlessRun.CHECK, endless.getMessage() + STORM_ADVICE);
    }
  }

  /** The same run, with all that a page shows. */
  RecordedRun record() {
    log = new GuestLog(letters::text);
    RunRecorder recorder = new RunRecorder(log);
    recorder.begins(world);
    world.observe(recorder);
    world.observeFrames(recorder);
    journal.listen(recorder);
    RunResult result = run();
    return new RecordedRun(result, journal.history(), recorder);
  }

  /** What the user's code threw, if that ended the run. */
  @Nullable
  Throwable thrown() {
    return thrown;
  }

  /** Answers that clients got in time. */
  long answers() {
    return clients.stream().mapToLong(GuestClient::answers).sum();
  }

  /** Operations that ended with {@code ok}. If clients keep no history, answers are all we know. */
  long successes() {
    return journal.isUsed() ? journal.endedOk() : answers();
  }

  /** Whether all clients were finished before one could show that the healed cluster works. */
  boolean isIdle() {
    return isIdle;
  }

  /** Keeps a message, a request or an answer, and returns its place. */
  int post(M message) {
    step();
    return letters.post(message);
  }

  /** Counts a message, timer or sync. One event can make any number, so they need a bound too. */
  void step() {
    if (++steps > simulation.eventBound) {
      throw new Violation(
          EndlessRun.CHECK,
          "more than " + simulation.eventBound + " messages, timers and syncs" + STORM_ADVICE);
    }
  }

  /** What the run has used of its bound. */
  long cost() {
    return Math.max(steps, world.queue().happened());
  }

  private RunResult failing(String check, String reason) {
    return RunResult.of(world, world.plan()).failing(check, reason);
  }

  private void live() {
    simulation.initialValues.forEach(journal::initially);
    for (GuestClient<M> client : clients) {
      client.after(Duration.ZERO, () -> simulation.client.accept(client));
    }
    world.runUntil(world.plan().safetyNanos());
    world.runUntil(world.nowNanos() + HEALED_BEATS * simulation.beatNanos());
    awaitProgress();
    clients.forEach(GuestClient::stop);
    await(() -> clients.stream().noneMatch(GuestClient::isWaiting));
    simulation.endings.forEach((name, holds) -> guarded(name, () -> awaitEnding(name, holds)));
  }

  private void awaitProgress() {
    long before = successes();
    if (!await(() -> successes() > before || clients.stream().allMatch(GuestClient::isFinished))) {
      String lack = journal.isUsed() ? "no operation ends with ok" : "no client gets an answer";
      throw new Violation(PROGRESS, "all faults have ended, but " + lack);
    }
    isIdle = successes() <= before;
  }

  private void awaitEnding(String name, Predicate<List<G>> holds) {
    ending = new Ending<>(name, holds);
    if (!await(this::hasEndingHeld)) {
      throw new Violation(name, "it does not hold in the end" + states());
    }
  }

  /** Asked after each call too, because a guest's timers may be in step with the beats. */
  private boolean hasEndingHeld() {
    Ending<G> awaited = ending;
    if (awaited != null && running().size() == world.size()) {
      guarded(awaited.name, () -> ending = awaited.holds.test(running()) ? null : awaited);
    }
    return ending == null;
  }

  /** Lets time pass until something holds; false if it does not in time. */
  private boolean await(BooleanSupplier condition) {
    for (int left = PATIENCE_BEATS; left > 0 && !condition.getAsBoolean(); left--) {
      world.runUntil(world.nowNanos() + simulation.beatNanos());
    }
    return condition.getAsBoolean();
  }

  /** A call of a guest has returned. */
  void called(int id, G guest) {
    if (log != null) {
      log.state(world.nowNanos(), id, stateOf(guest));
    }
    List<G> guests = running();
    invariants.forEach(
        (name, holds) -> {
          if (!holds.test(guests)) {
            throw new Violation(name, "it does not hold after a step of node " + id + states());
          }
        });
    var _ = hasEndingHeld();
  }

  /** The guests that run now, in the order of their ids. */
  private List<G> running() {
    List<G> guests = new ArrayList<>();
    for (int id = 1; id <= world.size(); id++) {
      G guest = guestAt(id);
      if (guest != null) {
        guests.add(guest);
      }
    }
    return guests;
  }

  private @Nullable G guestAt(int id) {
    GuestProcess<M, G> process = newestProcesses.get(id - 1);
    return process == null || world.node(id).subject() == null ? null : process.guest();
  }

  private String states() {
    StringBuilder text = new StringBuilder();
    for (int id = 1; id <= world.size(); id++) {
      G guest = guestAt(id);
      String state = guest == null ? "down" : stateOf(guest);
      text.append(state.isEmpty() ? "" : "; node " + id + ": " + state);
    }
    return text.toString();
  }

  /** Empty without a {@code toString} of its own: that of Object differs between runs. */
  private static String stateOf(Guest<?> guest) {
    String text = guest.toString();
    return text.startsWith(guest.getClass().getName() + "@") ? "" : text;
  }

  /** The number of a guest that begins to lead. */
  long nextLeader() {
    return ++leaders;
  }

  void requireNode(int id) {
    if (id < 1 || id > world.size()) {
      throw new IllegalArgumentException(
          "nodes have the ids 1 to " + world.size() + ", there is no " + id);
    }
  }

  static int random(Prng prng, int bound) {
    if (bound < 1) {
      throw new IllegalArgumentException("the bound of random is at least 1, not " + bound);
    }
    return (int) prng.below(bound);
  }

  /** A delay that means "never" must not overflow the clock. */
  static long nanosOf(Duration delay) {
    return Math.min(TimeUnit.NANOSECONDS.convert(delay), Long.MAX_VALUE / 4);
  }

  /** Runs the user's code. What it throws names the check, so shrinking keeps to the same kind. */
  static void guarded(String who, Runnable code) {
    try {
      code.run();
    } catch (Violation | EndlessRun found) {
      throw found;
    } catch (RuntimeException | AssertionError | StackOverflowError bug) {
      throw new Violation(bug.getClass().getSimpleName(), who, bug);
    }
  }
}
