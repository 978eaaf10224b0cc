package io.apexkv.sim.feature;

import io.apexkv.checker.history.History;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.oracle.Convergence;
import io.apexkv.sim.oracle.ExactlyOnce;
import io.apexkv.sim.oracle.Linearizable;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.oracle.Oracles;
import io.apexkv.sim.oracle.StrictlySerializable;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** The state that a simulation run's features share: the world, clients, histories and checks. */
public final class RunContext {

  private static final long DRAIN_STEP_NANOS = 20_000_000;

  /**
   * How long {@link #drain} waits after a request completes. It exceeds the clients' attempt
   * timeout. Mutant 47 leaves requests unanswered beyond it.
   */
  private static final long DRAIN_IDLE_NANOS = 1_000_000_000;

  private final World world;
  private final Set<String> off;
  private final Oracles oracles;
  private final FaultOverlaps overlaps;
  private final Convergence convergence;
  private final Journal journal = new Journal();
  private final TransactionJournal transactions;
  private final List<SimClient> clients = new ArrayList<>();
  private final List<Consumer<World>> restoreChecks = new ArrayList<>();
  private Linearizable linearizable = new Linearizable();
  private boolean isUndecided;
  private BooleanSupplier isBackupRunning = () -> false;
  private long livenessBeganNanos;
  private boolean isStopped;
  private boolean isServiceRequired = true;

  /**
   * @param off the names of the disabled checks
   */
  public RunContext(World world, Set<String> off) {
    this.world = world;
    this.off = new TreeSet<>(off);
    livenessBeganNanos = world.plan().safetyNanos();
    oracles = new Oracles(world, off);
    world.observe(oracles);
    overlaps = new FaultOverlaps(world);
    world.observe(overlaps);
    convergence = new Convergence(isOn(Convergence.NAME));
    transactions = new TransactionJournal(world);
  }

  public World world() {
    return world;
  }

  public Plan plan() {
    return world.plan();
  }

  /** The invariant checks that observe every simulation. */
  public Oracles oracles() {
    return oracles;
  }

  /** The liveness check for a healed cluster. It throws nothing if it is disabled. */
  public Convergence convergence() {
    return convergence;
  }

  /** The history of the plain keys. */
  public Journal journal() {
    return journal;
  }

  /** The history of the keys of transactions, which other features use too. */
  public TransactionJournal transactions() {
    return transactions;
  }

  /** The run will start and stop this client, and wait for its answers. */
  public <C extends SimClient> C add(C client) {
    clients.add(client);
    client.checkRejections(isOn(SimClient.VALIDATION));
    track(client::isUnderWay);
    return client;
  }

  /** Tracks non-client work of the feature under construction, for fault coverage. */
  public void track(BooleanSupplier isInFlight) {
    overlaps.track(isInFlight);
  }

  /** Which faults overlapped the work of which features. */
  public FaultOverlaps overlaps() {
    return overlaps;
  }

  /** The clients, in the order in which they were added. */
  public List<SimClient> clients() {
    return clients;
  }

  /**
   * The network endpoint for a feature's client, which is partitioned along with a plain client.
   */
  public int endpoint(int client) {
    return client % (plan().workload().clients() + 1);
  }

  /** When the faults ended, or the repairs if later. Liveness deadlines count from then. */
  public long livenessBeganNanos() {
    return livenessBeganNanos;
  }

  /** Starts the liveness deadlines now. */
  public void beginLiveness() {
    livenessBeganNanos = world.nowNanos();
  }

  /** Extends the liveness deadlines by time spent on work that they do not cover. */
  public void delayLiveness(long nanos) {
    livenessBeganNanos += nanos;
  }

  /** Records that corruption has legitimately stopped the cluster. Only safety is checked then. */
  public void stop() {
    isStopped = true;
    world.mark(Exemption.STOPPED_CLUSTER);
    convergence.stopJudging();
    off.add(Convergence.NAME);
  }

  /** Whether {@link #stop} was called. */
  public boolean isStopped() {
    return isStopped;
  }

  /** Whether a check is enabled. */
  public boolean isOn(String check) {
    return !off.contains(check);
  }

  /** Whether a history check applies. None does after unsafe durability has lost writes. */
  public boolean checksHistory(Oracle check) {
    return isOn(check.name()) && !oracles.mayHaveLostWrites();
  }

  /** Checks the {@link #journal} for exactly-once execution and linearizability. */
  public void checkJournal() {
    History history = journal.history();
    ExactlyOnce exactlyOnce = new ExactlyOnce();
    if (checksHistory(exactlyOnce)) {
      exactlyOnce.check(history);
    }
    isUndecided |= checksHistory(linearizable) && !linearizable.check(history);
  }

  /** Checks a transaction history for strict serializability. */
  public void checkTransactions(TransactionJournal history) {
    StrictlySerializable serializable = new StrictlySerializable();
    isUndecided |=
        checksHistory(serializable) && !serializable.check(history.submissions(), history);
  }

  /** Like {@link #track}, for the run's backup. */
  public void trackBackup(BooleanSupplier isRunning) {
    isBackupRunning = isRunning;
    track(isRunning);
  }

  public boolean isBackupRunning() {
    return isBackupRunning.getAsBoolean();
  }

  /** Adds a check of each cluster that is restored from this run's backup. */
  public void onRestore(Consumer<World> check) {
    restoreChecks.add(check);
  }

  public List<Consumer<World>> restoreChecks() {
    return restoreChecks;
  }

  /** Whether the search of a history ran out of its budget. */
  public boolean isUndecided() {
    return isUndecided;
  }

  /** Sets the step budget of the linearizability checker, for tests. */
  public void boundSteps(long maxSteps) {
    linearizable = new Linearizable(maxSteps);
  }

  /** Advances time until there is no violation. On timeout, throws it if its check is enabled. */
  public void await(long maxNanos, long stepNanos, Supplier<@Nullable Violation> violation) {
    await(maxNanos, stepNanos, violation, () -> 0);
  }

  /**
   * Like {@link #await(long, long, Supplier)}, but each step in which the lag hits a new low
   * extends the timeout.
   */
  public void await(
      long maxNanos, long stepNanos, Supplier<@Nullable Violation> violation, LongSupplier lag) {
    await(maxNanos, stepNanos, 0, violation, lag);
  }

  /**
   * Each new minimum of the lag extends the timeout by a step, and to at least {@code idleNanos}
   * from now.
   */
  private void await(
      long maxNanos,
      long stepNanos,
      long idleNanos,
      Supplier<@Nullable Violation> violation,
      LongSupplier lag) {
    long timeoutNanos = world.nowNanos() + maxNanos;
    long bound = timeoutNanos;
    long minLag = lag.getAsLong();
    Violation found = violation.get();
    while (found != null && world.nowNanos() < bound) {
      world.exempts(Exemption.SLOW_PROGRESS, world.nowNanos() >= timeoutNanos);
      world.runUntil(world.nowNanos() + stepNanos);
      if (lag.getAsLong() < minLag) {
        minLag = lag.getAsLong();
        bound = Math.max(bound + stepNanos, world.nowNanos() + idleNanos);
      }
      found = violation.get();
    }
    if (found != null && isOn(found.check())) {
      throw found;
    }
  }

  /** Waits, with a timeout, for the responses to all requests in flight. */
  public void drain(long maxNanos) {
    // With tiny pages, one operation takes hundreds of requests. An endless one hits the event
    // bound.
    await(
        maxNanos,
        DRAIN_STEP_NANOS,
        DRAIN_IDLE_NANOS,
        () -> convergence.unanswered(sum(SimClient::pending)),
        () -> -sum(SimClient::completed));
  }

  /** A number summed over all clients. */
  public int sum(ToIntFunction<SimClient> number) {
    return clients.stream().mapToInt(number).sum();
  }

  /** A group's running replicas on the core: the nodes that are healed for the liveness phase. */
  public List<ReplicaView> core(int group) {
    List<ReplicaView> replicas = new ArrayList<>();
    for (SimNode node : coreNodes()) {
      Subject subject = Objects.requireNonNull(node.subject());
      if (group >= subject.firstGroup()) {
        replicas.add(subject.replica(group));
      }
    }
    return replicas;
  }

  /** The nodes of the core that have recovered, and are members of the cluster. */
  public List<SimNode> coreNodes() {
    List<SimNode> nodes = new ArrayList<>();
    for (int id = 1; id <= world.size(); id++) {
      Subject subject = world.node(id).subject();
      boolean inCore = (plan().core() & 1 << (id - 1)) != 0;
      if (inCore && subject != null && subject.bootId() != 0 && !world.newestMap().isGone(id)) {
        nodes.add(world.node(id));
      }
    }
    return nodes;
  }

  /**
   * Whether a node with little memory has run out of it. A large memory is full only temporarily,
   * while snapshots load.
   */
  public boolean isMemoryFull() {
    return plan().cluster().hasFewChunks() && world.traced(Trace.MEMORY_FULL) > 0;
  }

  /** Whether an error is excused, because several groups share a memory that stays full. */
  public boolean lacksSharedMemory(String error) {
    return world.exempts(
        Exemption.FULL_MEMORY_OF_SEVERAL_GROUPS,
        plan().cluster().groups() > 1
            && plan().cluster().hasFewChunks()
            && ErrorCause.LEADER_MEMORY_FULL.matches(ErrorCause.unwrap(error)));
  }

  /**
   * Whether the data has outgrown disks of a fixed size, so that the cluster must refuse values.
   */
  public boolean areMostDisksFull() {
    long full =
        IntStream.rangeClosed(1, world.size())
            .mapToObj(world::node)
            .filter(node -> node.disk().hasSize() && reportsFullDisk(node))
            .count();
    return world.exempts(Exemption.FULL_DISKS, 2 * full > world.size());
  }

  private static boolean reportsFullDisk(SimNode node) {
    Subject subject = node.subject();
    return node.saysDiskIsFull() || (subject != null && subject.lacksFetchSpace());
  }

  /** Records that clients exceed the session limit for too long to require service. */
  public void waiveService() {
    isServiceRequired = false;
    world.mark(Exemption.SESSION_LIMIT);
  }

  /** False after {@link #waiveService}. */
  public boolean isServiceRequired() {
    return isServiceRequired;
  }

  /** The operations that count for liveness: only GET and DEL if memory is full. */
  public Journal.Service requiredService() {
    if (!isServiceRequired) {
      return Journal.Service.NONE;
    }

    return world.exempts(Exemption.FULL_MEMORY, isMemoryFull())
        ? journal.serviceWithoutRoom()
        : journal.service();
  }

  /**
   * Whether any disk is full. Only deletions free a fixed-size disk, whichever client filled it.
   */
  public boolean isSomeDiskFull() {
    return IntStream.rangeClosed(1, world().size()).anyMatch(id -> reportsFullDisk(world.node(id)));
  }
}
