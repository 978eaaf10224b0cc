package io.apexkv.sim.guest;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.GuestPlanner;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.RunResult;
import io.apexkv.sim.scenario.Scenario;
import io.apexkv.sim.scenario.ScenarioReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tests your replicated state machine under the faults of many seeds.
 *
 * <pre>{@code
 * Simulation.of("counter", Counter::new).clients(3, CounterClient::start).run(1, 100);
 * }</pre>
 *
 * <p>Each setting changes this simulation and returns it. A value outside its bounds throws {@link
 * IllegalArgumentException}. One thread at a time may use a simulation. If that thread is
 * interrupted, the next run throws {@link java.util.concurrent.CancellationException}, so a timeout
 * can end a test.
 *
 * @param <M> the type of all messages, requests and answers
 * @param <G> your state machine
 */
public final class Simulation<M, G extends Guest<M>> {

  private static final long MICRO = 1_000L;
  private static final long MILLI = 1_000_000L;
  private static final long DEFAULT_TIMEOUT_NANOS = 150 * MILLI;
  private static final int FAULTY_BEATS = 20;

  /**
   * What a simulation that passed has tested.
   *
   * @param runs seeds or plans
   * @param faults in their plans
   * @param events that happened
   * @param answers that clients got in time
   * @param successes operations that ended with {@code ok}; answers, if clients keep no history
   * @param idleRuns runs that did not test progress, because no client was at work after the faults
   */
  public record Passed(
      long runs, long faults, long events, long answers, long successes, long idleRuns) {
    private static final Passed NOTHING = new Passed(0, 0, 0, 0, 0, 0);
  }

  final String name;
  final Function<NodeContext<M>, G> guests;
  final TreeMap<String, Supplier<Predicate<List<G>>>> invariants = new TreeMap<>();
  final TreeMap<String, Predicate<List<G>>> endings = new TreeMap<>();
  final TreeMap<String, Object> initialValues = new TreeMap<>();
  int nodes = 3;
  int clients;
  Consumer<ClientContext<M>> client = _ -> {};
  int fileBytes = 64 << 10;
  long timeoutNanos = DEFAULT_TIMEOUT_NANOS;
  int shrinkRuns = 500;
  int eventBound = 1_000_000;
  Path folder = Path.of("target", "simulation");

  private final List<FaultKind> kinds = new ArrayList<>(GuestPlanner.KINDS);
  private @Nullable Predicate<G> leader;

  private Simulation(String name, Function<NodeContext<M>, G> guests) {
    this.name = name;
    this.guests = guests;
  }

  /**
   * A simulation without clients and invariants.
   *
   * @param name for reports and their files: letters, digits, '-' and '_'
   * @param guests makes a new guest at each start of a node
   */
  public static <M, G extends Guest<M>> Simulation<M, G> of(
      String name, Function<NodeContext<M>, G> guests) {
    require(name.matches("[\\w-]+"), "a name has only letters, digits, '-' and '_'", name);
    return new Simulation<>(name, guests);
  }

  /** Sets the number of nodes, 1 to 9. Default: 3. */
  public Simulation<M, G> nodes(int count) {
    require(count >= 1 && count <= 9, "a simulation has 1 to 9 nodes", count);
    nodes = count;
    return this;
  }

  /**
   * Sets the clients. Default: none.
   *
   * @param count 1 to 8
   * @param start runs once for each client, when a run begins
   */
  public Simulation<M, G> clients(int count, Consumer<ClientContext<M>> start) {
    require(count >= 1 && count <= 8, "a simulation has 1 to 8 clients", count);
    clients = count;
    client = start;
    return this;
  }

  /** Tells the checker the first value of a key, as a write of client 1. Default: no value. */
  public Simulation<M, G> initially(String key, Object value) {
    initialValues.put(key, value);
    return this;
  }

  /**
   * Adds a check that runs after every call of a guest.
   *
   * @param holds gets the guests that run, in the order of their ids; it must change nothing
   */
  public Simulation<M, G> invariant(String check, Predicate<List<G>> holds) {
    return statefulInvariant(check, () -> holds);
  }

  /**
   * Adds an invariant that remembers earlier steps, also those before a crash.
   *
   * @param fresh makes a new one for each run
   */
  public Simulation<M, G> statefulInvariant(String check, Supplier<Predicate<List<G>>> fresh) {
    invariants.put(unused(check), fresh);
    return this;
  }

  /**
   * Adds a check that must hold once after faults and clients have stopped: within 100 timeouts, or
   * 15 s if that is longer. Several checks are awaited in turn, each for that long.
   *
   * @param holds gets the guests of all nodes, in the order of their ids; it must change nothing
   */
  public Simulation<M, G> eventually(String check, Predicate<List<G>> holds) {
    endings.put(unused(check), holds);
    return this;
  }

  /** Says whether a guest believes that it leads. Many faults then aim at the newest leader. */
  public Simulation<M, G> leader(Predicate<G> leads) {
    leader = leads;
    return this;
  }

  /**
   * Sets the typical timeout of your protocol, 10 ms to 10 s. It scales the phases of a run, and
   * how long nodes are down or cut off. Default: 150 ms.
   */
  public Simulation<M, G> timeout(Duration timeout) {
    boolean fits =
        timeout.compareTo(Duration.ofMillis(10)) >= 0
            && timeout.compareTo(Duration.ofSeconds(10)) <= 0;
    require(fits, "the timeout is 10 ms to 10 s", timeout);
    timeoutNanos = timeout.toNanos();
    return this;
  }

  /** Leaves out kinds of faults that your protocol does not claim to survive. */
  public Simulation<M, G> without(FaultKind... unwanted) {
    kinds.removeAll(List.of(unwanted));
    return this;
  }

  /** Sets the size of each node's file: a multiple of 4 KiB, at most 64 MiB. Default: 64 KiB. */
  public Simulation<M, G> fileBytes(int bytes) {
    boolean fits = bytes > 0 && bytes <= 64 << 20 && bytes % GuestFile.PAGE_BYTES == 0;
    require(fits, "a file has a multiple of 4096 bytes, at most 64 MiB", bytes);
    fileBytes = bytes;
    return this;
  }

  /** Sets after how many runs shrinking ends, at least 1. Default: 500. */
  public Simulation<M, G> shrinkRuns(int most) {
    require(most >= 1, "shrinking makes at least 1 run", most);
    shrinkRuns = most;
    return this;
  }

  /**
   * Sets the most events of a run, at least 1000. The sum of its messages, timers and syncs has the
   * same bound. Shrinking ends when its runs have used 20 times as many. Default: 1,000,000.
   */
  public Simulation<M, G> eventBound(int most) {
    require(most >= 1000, "the event bound is at least 1000", most);
    eventBound = most;
    return this;
  }

  /** Sets the folder for the pages of failures. Default: {@code target/simulation}. */
  public Simulation<M, G> pagesIn(Path pages) {
    folder = pages;
    return this;
  }

  /** Runs one seed, as {@link #run(long, long)} does. */
  public Passed run(long seed) {
    return run(seed, seed);
  }

  /**
   * Runs the seeds from the first to the last. The first one runs twice, to check determinism.
   *
   * @throws Counterexample at the first seed that fails, after its plan was shrunk; or at the end,
   *     if there are clients and none succeeded in any seed
   */
  public Passed run(long firstSeed, long lastSeed) {
    require(firstSeed <= lastSeed, "the last seed is at least " + firstSeed, lastSeed);
    Passed sum = Passed.NOTHING;
    for (long done = 0; done <= lastSeed - firstSeed; done++) {
      GuestRun<M, G> run = new GuestRun<>(this, plan(firstSeed + done));
      RunResult result = run.run();
      if (done == 0 || !result.passed()) {
        new Investigation<>(this).requireSameAgain(run, result);
      }
      if (!result.passed()) {
        throw new Investigation<>(this).shrunk(result);
      }
      sum = plus(sum, run, result);
    }
    if (clients > 0 && sum.successes == 0) {
      throw new Investigation<>(this).withoutSuccess(firstSeed);
    }
    return sum;
  }

  /**
   * Runs one plan, without shrinking.
   *
   * @param plan the lines of a report, or {@link Counterexample#plan}
   * @throws Counterexample if it fails
   * @throws io.apexkv.sim.scenario.ScenarioError if a line is invalid
   * @throws IllegalArgumentException if the plan is not one for this simulation
   */
  public Passed replay(String plan) {
    String lines = plan.replaceFirst("^\uFEFF", "").stripIndent();
    Scenario scenario = ScenarioReader.read("the plan", "# " + name + "\n" + lines);
    require(scenario.script().isEmpty(), "a plan has settings, faults and strikes", "steps");
    Plan read = scenario.plan();
    int planned = read.cluster().nodes();
    require(planned == nodes, "a plan of " + name + " has " + nodes + " nodes", planned);
    read.faults().forEach(fault -> requireForGuests(fault.kind()));
    read.strikes().forEach(strike -> requireForGuests(strike.kind()));
    GuestRun<M, G> run = new GuestRun<>(this, read);
    RunResult result = run.run();
    if (!result.passed()) {
      throw new Investigation<>(this).replayed(result);
    }
    return counts(run, result);
  }

  /** The plan of a seed. */
  Plan plan(long seed) {
    String quiet =
        String.join(
            "\n",
            "# " + name,
            "seed " + seed,
            "nodes " + nodes,
            "election " + timeoutNanos / MICRO + "us",
            "heartbeat " + timeoutNanos / 5 / MICRO + "us",
            "session-clients " + Math.max(0, clients - 1), // and one plain client
            "safety " + FAULTY_BEATS * beatNanos() / MICRO + "us");
    return GuestPlanner.plan(ScenarioReader.read(name, quiet).plan(), kinds, leader != null);
  }

  /**
   * The unit of the phases of a run. A short timeout does not shorten them, because some faults
   * last for seconds whatever the timeout is.
   */
  long beatNanos() {
    return Math.max(timeoutNanos, DEFAULT_TIMEOUT_NANOS);
  }

  boolean leads(G guest) {
    return leader != null && leader.test(guest);
  }

  static Passed counts(GuestRun<?, ?> run, RunResult result) {
    return plus(Passed.NOTHING, run, result);
  }

  private static Passed plus(Passed sum, GuestRun<?, ?> run, RunResult result) {
    return new Passed(
        sum.runs + 1,
        sum.faults + result.plan().faults().size() - result.plan().lateFaults().size(),
        sum.events + result.events(),
        sum.answers + run.answers(),
        sum.successes + run.successes(),
        sum.idleRuns + (run.isIdle() ? 1 : 0));
  }

  private static void requireForGuests(FaultKind kind) {
    require(GuestPlanner.KINDS.contains(kind), "a plan has only faults for guests", kind.label());
  }

  private String unused(String check) {
    boolean isNew =
        !check.isBlank() && !invariants.containsKey(check) && !endings.containsKey(check);
    require(isNew, "each check has a name of its own", "\"" + check + "\"");
    return check;
  }

  private static void require(boolean holds, String expected, Object found) {
    if (!holds) {
      throw new IllegalArgumentException(expected + ", not " + found);
    }
  }
}
