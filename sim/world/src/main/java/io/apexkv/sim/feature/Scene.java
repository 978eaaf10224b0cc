package io.apexkv.sim.feature;

import io.apexkv.checker.history.History;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.oracle.Convergence;
import io.apexkv.sim.oracle.ExactlyOnce;
import io.apexkv.sim.oracle.Linearizable;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.oracle.Oracles;
import io.apexkv.sim.oracle.StrictlySerializable;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** What the features of one run share: the world, the clients, their journals, and the checks. */
public final class Scene {

  private static final long REST_STEP_NANOS = 20_000_000;

  private final World world;
  private final Set<String> off;
  private final Oracles oracles;
  private final Meetings meetings;
  private final Convergence convergence;
  private final Journal journal = new Journal();
  private final TransactionJournal transactions;
  private final List<SimClient> clients = new ArrayList<>();
  private final List<Consumer<World>> restoreChecks = new ArrayList<>();
  private Linearizable linearizable = new Linearizable();
  private boolean isUndecided;
  private long livenessBeganNanos;
  private boolean isStopped;

  /**
   * @param off names of checks that don't judge
   */
  public Scene(World world, Set<String> off) {
    this.world = world;
    this.off = new TreeSet<>(off);
    livenessBeganNanos = world.plan().safetyNanos();
    oracles = new Oracles(world, off);
    world.observe(oracles);
    meetings = new Meetings(world);
    world.observe(meetings);
    convergence = new Convergence(isOn(Convergence.NAME));
    transactions = new TransactionJournal(world);
  }

  public World world() {
    return world;
  }

  public Plan plan() {
    return world.plan();
  }

  /** The checks that watch every world. */
  public Oracles oracles() {
    return oracles;
  }

  /** The check of what a healed cluster owes. It throws nothing if it is off. */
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
    follow(client::isUnderWay);
    return client;
  }

  /** Declares work of the feature that is being made, which is not that of a client. */
  public void follow(BooleanSupplier isUnderWay) {
    meetings.follow(isUnderWay);
  }

  /** Which faults met the work of which features. */
  public Meetings meetings() {
    return meetings;
  }

  /** In the order in which they were added. */
  public List<SimClient> clients() {
    return clients;
  }

  /** A place in the network for a feature's client, where it is cut off with a plain client. */
  public int endpoint(int client) {
    return client % (plan().workload().clients() + 1);
  }

  /** When the faults ended, or later the repairs. The bounds of liveness count from then. */
  public long livenessBeganNanos() {
    return livenessBeganNanos;
  }

  /** That moment is now. */
  public void beginLiveness() {
    livenessBeganNanos = world.nowNanos();
  }

  /** So much time was work that the bounds do not cover. */
  public void delayLiveness(long nanos) {
    livenessBeganNanos += nanos;
  }

  /** Damage has stopped the cluster, as the rules allow. From now on it owes only safety. */
  public void stop() {
    isStopped = true;
    convergence.stopJudging();
    off.add(Convergence.NAME);
  }

  /** Whether that has happened. */
  public boolean isStopped() {
    return isStopped;
  }

  /** Whether a check judges. */
  public boolean isOn(String check) {
    return !off.contains(check);
  }

  /** Whether a check of a history judges. None can after unsafe durability has lost writes. */
  public boolean judgesHistory(Oracle check) {
    return isOn(check.name()) && !oracles.mayHaveLostWrites();
  }

  /** Judges the {@link #journal}. */
  public void judgeJournal() {
    History history = journal.history();
    ExactlyOnce exactlyOnce = new ExactlyOnce();
    if (judgesHistory(exactlyOnce)) {
      exactlyOnce.check(history);
    }
    isUndecided |= judgesHistory(linearizable) && !linearizable.check(history);
  }

  /** Judges a history of transactions. */
  public void judge(TransactionJournal history) {
    StrictlySerializable serializable = new StrictlySerializable();
    isUndecided |= judgesHistory(serializable) && !serializable.check(history.submissions());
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

  /** Another budget for the checker of linearizability, for tests. */
  public void boundSteps(long most) {
    linearizable = new Linearizable(most);
  }

  /** Lets time pass until nothing is objected. After the bound it throws, if that check is on. */
  public void await(long mostNanos, long stepNanos, Supplier<@Nullable Violation> objection) {
    await(mostNanos, stepNanos, objection, () -> 0);
  }

  /** The same, but a step in which some lag has become less than ever does not count. */
  public void await(
      long mostNanos, long stepNanos, Supplier<@Nullable Violation> objection, LongSupplier lag) {
    long bound = world.nowNanos() + mostNanos;
    long leastLag = lag.getAsLong();
    Violation found = objection.get();
    while (found != null && world.nowNanos() < bound) {
      world.runUntil(world.nowNanos() + stepNanos);
      if (lag.getAsLong() < leastLag) {
        leastLag = lag.getAsLong();
        bound += stepNanos;
      }
      found = objection.get();
    }
    if (found != null && isOn(found.check())) {
      throw found;
    }
  }

  /** Nobody asks anything; within a bound, what is under way is answered. */
  public void rest(long mostNanos) {
    await(mostNanos, REST_STEP_NANOS, () -> convergence.unanswered(sum(SimClient::pending)));
  }

  /** A number summed over all clients. */
  public int sum(ToIntFunction<SimClient> number) {
    return clients.stream().mapToInt(number).sum();
  }

  /** The replicas of a group in the core that serve now. */
  public List<ReplicaView> core(int group) {
    List<ReplicaView> replicas = new ArrayList<>();
    for (int id = 1; id <= world.size(); id++) {
      Subject subject = world.node(id).subject();
      boolean inCore = (plan().core() & 1 << (id - 1)) != 0;
      if (inCore
          && subject != null
          && subject.bootId() != 0
          && !world.newestMap().isGone(id)
          && group >= subject.firstGroup()) {
        replicas.add(subject.replica(group));
      }
    }
    return replicas;
  }

  /**
   * Whether room in a small memory was refused. A large one is never full, only for as long as its
   * snapshots are loaded.
   */
  public boolean isMemoryFull() {
    return plan().cluster().hasFewChunks() && world.traced(Trace.MEMORY_FULL) > 0;
  }

  /** Not where there may be too few sessions for all who use them. */
  public boolean isServiceOwed() {
    return sum(SimClient::sessions) <= plan().cluster().limits().sessions();
  }

  /**
   * Whether the data has outgrown disks of a fixed size, so that the cluster must refuse values.
   */
  public boolean areMostDisksFull() {
    long full =
        IntStream.rangeClosed(1, world.size())
            .mapToObj(world::node)
            .filter(node -> node.disk().hasSize() && node.saysDiskIsFull())
            .count();
    return 2 * full > world.size();
  }

  /** Where a small memory is full, all that asks for no room in it: GET and DEL. */
  public Journal.Service serviceOwed() {
    if (!isServiceOwed()) {
      return Journal.Service.NONE;
    }
    return isMemoryFull() ? journal.serviceWithoutRoom() : journal.service();
  }

  /**
   * Disks of a fixed size get room only by deletions, also if the usual clients have filled them.
   */
  public boolean isSomeDiskFull() {
    return IntStream.rangeClosed(1, world().size())
        .anyMatch(id -> world().node(id).saysDiskIsFull());
  }
}
