package io.apexkv.junit;

import io.apexkv.checker.history.History;
import io.apexkv.checker.transactions.Submission;
import io.apexkv.client.ApexClient;
import io.apexkv.client.Lock;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.sim.oracle.Oracles;
import io.apexkv.sim.oracle.StrictlySerializable;
import io.apexkv.sim.page.Origin;
import io.apexkv.sim.page.RunRecorder;
import io.apexkv.sim.run.KernelSubject;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A cluster inside this process: the real servers and clients, with a simulated network, simulated
 * disks and simulated clocks. Servers have numbers from 1.
 *
 * <p>Simulated time stands still while your code runs. It passes while your code waits for an
 * answer or calls {@link #advance}. So with one thread and its {@linkplain #spawn tasks}, a run
 * depends only on its seed. You can start other threads, but then each run is different.
 *
 * <p>The simulator checks the cluster after each event. If a check finds a bug of ApexKV, the call
 * during which time passed throws an {@link AssertionError}, and so do all later calls and {@link
 * #verify}.
 */
public final class SimulatedCluster implements AutoCloseable {

  /** Clients that a cluster may have. */
  public static final int MOST_CLIENTS = 16;

  /** Groups that a cluster may have. */
  public static final int MOST_GROUPS = 16;

  private static final long ELECTION_NANOS = 30_000_000_000L;

  private final World world;
  private final RunRecorder recorder = new RunRecorder();
  private final Chronicle chronicle;
  private final List<ClientProcess> clients = new ArrayList<>();
  private final Timeline events;
  private final Narrator narrator;
  private final Scheduler scheduler;
  private final SpawnedTasks spawned;
  private final SimulatedTime time;
  private final StandIn standIn;
  private final Breakage breakage;
  private final Trouble trouble;

  private SimulatedCluster(long seed, int servers, int groups, Faults faults) {
    world = World.idle(TestPlan.of(seed, servers, groups), KernelSubject.FACTORY);
    events = new Timeline(world::nowNanos);
    narrator = new Narrator(events);
    chronicle = new Chronicle(world, recorder, narrator::applied);
    recorder.begins(world);
    world.observe(new Oracles(world, Set.of()));
    world.observe(chronicle.observer());
    world.observe(recorder);
    world.observeFrames(recorder);
    scheduler = new Scheduler(this, world.luck());
    time = new SimulatedTime(scheduler, world.queue());
    standIn = new StandIn(this, time);
    breakage = new Breakage(world);
    spawned = new SpawnedTasks(scheduler, time, standIn);
    trouble = new Trouble(this, breakage, faults, new FaultDraws(world.luck(), groups));
    everyServer().forEach(this::reboot);
    IntStream.rangeClosed(1, groups).forEach(this::awaitLeader);
    awaitMap(map -> map.identity().incarnation() != 0);
    if (groups > 1) {
      changeMap(new MapChange.EnableCrossPartitionTransactions());
      awaitMap(map -> map.policy().crossPartitionTransactions());
    }
  }

  /** Starts a cluster with one group; see {@link #start(long, int, int, Faults)}. */
  public static SimulatedCluster start(long seed, int servers, Faults faults) {
    return start(seed, servers, 1, faults);
  }

  /**
   * Starts a cluster. Each group has a leader when this returns. The run of a seed may change with
   * each release.
   *
   * @param seed of everything that luck decides
   * @param servers 1 to 9
   * @param groups Raft groups, 1 to 16
   * @param faults what goes wrong by itself
   */
  public static SimulatedCluster start(long seed, int servers, int groups, Faults faults) {
    if (servers < 1 || servers > 9) {
      throw new IllegalArgumentException("a cluster has 1 to 9 servers, not " + servers);
    }
    if (groups < 1 || groups > MOST_GROUPS) {
      throw new IllegalArgumentException(
          "a cluster has 1 to " + MOST_GROUPS + " groups, not " + groups);
    }
    return new SimulatedCluster(seed, servers, groups, faults);
  }

  /** A new client, with the settings that {@link ApexClient#connect} gives. */
  public ApexClient newClient() {
    return new SimulatedClient(this, scheduler.call(this::newProcess), ReadFrom.LEADER);
  }

  private ClientProcess newProcess() {
    if (clients.size() == MOST_CLIENTS) {
      throw new IllegalStateException(
          "a simulated cluster has at most " + MOST_CLIENTS + " clients");
    }
    clients.add(new ClientProcess(this, clients.size()));
    return clients.getLast();
  }

  /**
   * Starts blocking code beside the test. Tasks run one at a time while the test lets time pass,
   * each until it blocks, in an order that the seed decides. A task that throws fails the test.
   *
   * @return completes when the task has returned. Cancelling it stops the task like a crash: from
   *     then on, each of its calls throws an error. The end of the test stops all tasks.
   */
  public CompletableFuture<Void> spawn(Task task) {
    Objects.requireNonNull(task);
    return scheduler.call(() -> spawned.start(task));
  }

  /** {@linkplain #spawn Spawns} tasks, and waits until all have returned. */
  public void runConcurrently(Task... tasks) {
    try {
      for (CompletableFuture<Void> task : Arrays.stream(tasks).map(this::spawn).toList()) {
        time.waitInterruptiblyFor(task::isDone, SimulatedTime.NO_TIMEOUT);
        task.join();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new AssertionError("The test was interrupted while it waited for tasks.", interrupted);
    }
  }

  /** Does nothing: as in every new cluster, transactions may span groups from the start. */
  public void enableCrossPartitionTransactions() {}

  /**
   * Creates a keyspace for {@link ApexClient#keyspace}, with strict quorums. Call it before you
   * inject faults: it waits for every running server.
   *
   * @param copies N: the servers that store each key
   * @param read R: the copies that must answer a read
   * @param write W: the copies that must store a write
   * @throws IllegalArgumentException if the cluster rejects these settings
   */
  public void createQuorumKeyspace(String name, int copies, int read, int write) {
    KeyspaceSettings settings =
        new KeyspaceSettings(
            name, copies, read, write, false, KeyspaceSettings.DEFAULT_GRACE_MILLIS);
    if (!settings.problem().isEmpty()) {
      throw new IllegalArgumentException(settings.problem());
    }
    changeMap(new MapChange.CreateKeyspace(settings));
    scheduler.run(() -> chronicle.quorum.created(settings));
    awaitMap(
        map ->
            Optional.ofNullable(map.keyspaces().named(name))
                .filter(Keyspace::isPlaced)
                .isPresent());
  }

  private void changeMap(MapChange change) {
    CompletableFuture<String> refusal = new CompletableFuture<>();
    scheduler.run(() -> new AdministratorLink(world).change(change, refusal::complete));
    if (!await(refusal).isEmpty()) {
      throw new IllegalArgumentException(refusal.join());
    }
  }

  /** Waits until the cluster map of every running server meets a condition. */
  private void awaitMap(Predicate<ClusterMap> condition) {
    time.waitFor(
        () ->
            everyServer()
                .mapToObj(server -> world.node(server).subject())
                .allMatch(
                    node -> node == null || (node.bootId() != 0 && condition.test(node.map()))),
        SimulatedTime.NO_TIMEOUT);
  }

  /** The server that leads group 1, or 0 if none does. */
  public int leader() {
    return leader(1);
  }

  /** The server that leads a group, or 0 if none does. Groups have numbers from 1. */
  public int leader(int group) {
    int groups = world.plan().cluster().groups();
    if (group < 1 || group > groups) {
      throw new IllegalArgumentException(
          "groups have the numbers 1 to " + groups + ", there is no " + group);
    }
    return scheduler.call(() -> findLeader(group));
  }

  private int findLeader(int group) {
    int leader = 0;
    long newest = -1;
    for (int server = 1; server <= world.size(); server++) {
      Subject subject = world.node(server).subject();
      ReplicaView replica =
          subject == null || subject.bootId() == 0 ? null : subject.replica(group);
      if (replica != null && replica.leads() && replica.term() > newest) {
        newest = replica.term();
        leader = server;
      }
    }
    return leader;
  }

  /** How many servers there are. */
  public int servers() {
    return world.size();
  }

  /**
   * Kills the leader of group 1, see {@link #kill}. If there is none, this waits for one.
   *
   * @throws IllegalStateException if no server leads within 30 simulated seconds
   */
  public void killLeader() {
    scheduler.run(() -> kill(awaitLeader(1)));
  }

  private int awaitLeader(int group) {
    time.waitFor(() -> leader(group) != 0, ELECTION_NANOS);
    if (leader(group) == 0) {
      throw new IllegalStateException(
          "group " + group + " got no leader in 30 simulated seconds; restart servers, or heal()");
    }
    return leader(group);
  }

  /**
   * A server's process ends at once, as by {@code kill -9}. It stays down until {@link #restart} or
   * {@link #heal}.
   */
  public void kill(int server) {
    breakServers("KILLED", breakage::kill, server);
  }

  /** Ends a server's process if it runs, and starts it again. */
  public void restart(int server) {
    breakServers("RESTARTED", this::reboot, server);
  }

  private void reboot(int server) {
    breakage.kill(server);
    breakage.start(server);
  }

  /** Restarts every server at the same moment. */
  public void restartAll() {
    inject("servers", "RESTARTED", () -> everyServer().forEach(this::reboot));
  }

  /** All machines lose power: what no disk had synced is gone. Then they start again. */
  public void losePower() {
    inject(
        "servers",
        "LOSE POWER",
        () -> {
          everyServer().forEach(breakage::losePower);
          everyServer().forEach(breakage::start);
        });
  }

  /** These servers and all others do not reach each other any more. Clients reach everybody. */
  public void partition(int... side) {
    List<Integer> servers = Arrays.stream(side).mapToObj(this::known).toList();
    inject("servers", servers + " PARTITIONED from the others", () -> breakage.partition(servers));
  }

  /** No client reaches these servers any more, nor do they reach a client. */
  public void partitionClients(int... from) {
    breakServers("PARTITIONED from clients", breakage::partitionClients, from);
  }

  /** These servers stand still, as in a long garbage collection, and do not notice. */
  public void pause(int... paused) {
    breakServers("PAUSED", breakage::pause, paused);
  }

  /**
   * Suspends one client, as a long garbage collection does. It renews no lock, runs no callback,
   * and calls to it block. The pause begins now, and this method does not wait for its end.
   */
  public void pauseClient(ApexClient client, Duration duration) {
    scheduler.run(() -> known(client).pause(nanos(duration)));
  }

  /** {@linkplain #pauseClient Pauses} a client just before it sends its next write of a key. */
  public void pauseClientBeforeWrite(ApexClient client, String key, Duration duration) {
    scheduler.run(() -> known(client).pauseBeforeWrite(key, nanos(duration)));
  }

  /** Partitions one client from all servers, from now on. The client keeps running. */
  public void isolateClient(ApexClient client, Duration duration) {
    scheduler.run(() -> known(client).isolate(nanos(duration)));
  }

  /**
   * Ends all partitions, pauses and losses of answers, and starts every server that is down. From
   * now on nothing goes wrong by itself.
   */
  public void heal() {
    scheduler.run(
        () -> {
          trouble.end();
          breakage.forget();
          breakage.repairAllElse();
          clients.forEach(ClientProcess::heal);
        });
  }

  /**
   * Each client loses its next answer, after the request was applied. The client asks again by
   * itself, so the application notices only a delay.
   */
  public void loseNextAnswer() {
    inject(
        "clients",
        "LOSE their next answer",
        () -> clients.forEach(client -> client.lostAnswers().next()));
  }

  /**
   * The next write of each client is applied, but ends with {@link
   * io.apexkv.client.UnknownOutcomeException}: the client loses all answers until it gives up.
   */
  public void loseAnswersToNextWrite() {
    inject(
        "clients",
        "LOSE all answers to their next write",
        () -> clients.forEach(client -> client.lostAnswers().allToNextWrite()));
  }

  /** Lets simulated time pass. */
  public void advance(Duration duration) {
    time.advance(duration);
  }

  /**
   * Lets simulated time pass until any future is done, and returns or throws as its {@code join}.
   */
  public <T> T await(CompletableFuture<T> future) {
    time.waitFor(future::isDone, SimulatedTime.NO_TIMEOUT);
    return future.join();
  }

  /**
   * The test fails as stuck when all its waits together are longer than this simulated time. {@link
   * #advance} does not count. Default: 10 minutes.
   */
  public void waitAtMost(Duration duration) {
    scheduler.run(() -> time.waitAtMost(duration));
  }

  /**
   * The gets, puts, deletes and compare-and-sets by value of all clients so far. Each has one key
   * and no version. {@link #transactions} has the whole history.
   */
  public History history() {
    return scheduler.call(chronicle::history);
  }

  /**
   * The whole history of all clients so far, in the order in which they asked: transactions,
   * requests with versions, those of locks and leases, and plain ones as transactions of one key.
   * Those that have certainly failed are left out, and so are scans, watches and stale reads. Keys
   * and values have one character for each byte.
   */
  public List<Submission> transactions() {
    return scheduler.call(chronicle::transactions);
  }

  /**
   * The last faults, the operations around them, and the last operations, as a few lines for a
   * failure message. Clients have numbers from 1, in the order of their creation.
   */
  public String timeline() {
    return scheduler.call(events::excerpt);
  }

  /**
   * Checks what the clients saw. The default keyspace must be linearizable, with strictly
   * serializable transactions, and quorum keyspaces must keep their guarantees. A line on the
   * standard error stream names anything that was used and is {@link #unchecked}.
   *
   * @throws io.apexkv.sim.world.Violation if a check fails, which would be a bug of ApexKV
   * @throws AssertionError if the checker can't decide, or if the simulation has failed before
   */
  public void verify() {
    verify(new StrictlySerializable(), true);
    if (!unchecked().isEmpty()) {
      System.err.println("ApexKV has not checked: " + String.join(", ", unchecked()));
    }
  }

  /**
   * What the clients have used so far, and {@link #verify} does not check: any of {@code history
   * keyspaces}, {@code scans}, {@code stale reads} and {@code watches}, in this order.
   */
  public Set<String> unchecked() {
    return scheduler.call(() -> new TreeSet<>(chronicle.unchecked));
  }

  /**
   * @param isGuided false leaves everything to the search
   */
  void verify(StrictlySerializable serializable, boolean isGuided) {
    scheduler.run(
        () -> {
          time.requireNoFailure();
          chronicle.verify(serializable, isGuided);
        });
  }

  /** A page for the browser that shows servers, faults, messages and clients on one time line. */
  public String page(String title, String message) {
    return page(new Origin(title, "", ""), message);
  }

  String page(Origin origin, String message) {
    scheduler.run(() -> recorder.explain(events.notes()));
    return scheduler.call(() -> TestPage.of(world, chronicle.history(), recorder, origin, message));
  }

  /** Ends every task and client. */
  @Override
  public void close() {
    scheduler.run(
        () -> {
          spawned.cancelAll();
          clients.forEach(ClientProcess::close);
          scheduler.stopAll();
        });
  }

  /** Sends a client's request, with its faults, and records it. */
  void send(ClientProcess client, ClientRequest request, Completion completion) {
    time.requireNoFailure();
    Operation operation = Operation.of(request);
    trouble.beforeRequest(client, operation);
    Completion noted =
        standIn.asked(
            chronicle.noted(
                client.number(),
                request,
                outcome -> {
                  narrator.completed(client, operation, outcome);
                  completion.completed(outcome);
                }));
    client.submit(operation, noted, () -> narrator.sent(client, operation));
    trouble.afterRequest(client, operation);
  }

  void beforeWatch(ClientProcess client) {
    scheduler.run(
        () -> {
          chronicle.unchecked.add("watches");
          trouble.beforeWatch(client);
        });
  }

  void granted(ClientProcess client, Lock lock) {
    scheduler.run(
        () -> {
          narrator.granted(client, lock);
          trouble.afterGrant(client);
        });
  }

  void breakServers(String what, IntConsumer action, int... servers) {
    for (int server : servers) {
      inject("server " + known(server), what, () -> action.accept(server));
    }
  }

  private void inject(String who, String what, Runnable fault) {
    scheduler.run(
        () -> {
          events.fault(who, what);
          fault.run();
        });
  }

  Scheduler scheduler() {
    return scheduler;
  }

  Chronicle chronicle() {
    return chronicle;
  }

  Trouble trouble() {
    return trouble;
  }

  Timeline events() {
    return events;
  }

  World world() {
    return world;
  }

  StandIn standIn() {
    return standIn;
  }

  SimulatedTime time() {
    return time;
  }

  long nowNanos() {
    return world.nowNanos();
  }

  /** A hash of everything that has happened: equal for equal runs. */
  long traceHash() {
    return world.traceHash().value();
  }

  private IntStream everyServer() {
    return IntStream.rangeClosed(1, world.size());
  }

  private static long nanos(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("a fault can't last a negative time: " + duration);
    }
    return TimeUnit.NANOSECONDS.convert(duration);
  }

  private ClientProcess known(ApexClient client) {
    if (client instanceof SimulatedClient own && clients.contains(own.process())) {
      return own.process();
    }
    throw new IllegalArgumentException(
        "expected a client that this cluster has created, not a fenced or wrapped one");
  }

  private int known(int server) {
    if (server < 1 || server > world.size()) {
      throw new IllegalArgumentException(
          "servers have the numbers 1 to " + world.size() + ", there is no " + server);
    }
    return server;
  }
}
