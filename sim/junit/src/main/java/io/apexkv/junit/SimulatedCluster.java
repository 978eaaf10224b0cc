package io.apexkv.junit;

import io.apexkv.checker.history.History;
import io.apexkv.checker.transactions.Submission;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.ClientSettings;
import io.apexkv.client.core.Completion;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.sim.client.CoreDriver;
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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A cluster inside this process: the real servers and clients, with a simulated network, simulated
 * disks and simulated clocks. Servers have numbers from 1.
 *
 * <p>Simulated time stands still while your code runs. It passes while your code waits for an
 * answer or calls {@link #advance}. So with one thread, a run depends only on its seed. You can use
 * several threads, but then each run is different.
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
  private final List<SimulatedClient> clients = new ArrayList<>();
  private final SimulatedTime time;
  private final StandIn standIn;
  private final Breakage breakage;
  private final Trouble trouble;

  private SimulatedCluster(long seed, int servers, int groups, Faults faults, int level) {
    world = World.idle(TestPlan.of(seed, servers, groups, level), KernelSubject.FACTORY);
    chronicle = new Chronicle(world, recorder);
    recorder.begins(world);
    world.observe(new Oracles(world, Set.of()));
    world.observe(chronicle.observer());
    world.observe(recorder);
    world.observeFrames(recorder);
    time = new SimulatedTime(this, world.queue());
    standIn = new StandIn(this, time);
    breakage = new Breakage(world);
    trouble = new Trouble(this, world, breakage, faults);
    restartAll();
    IntStream.rangeClosed(1, groups).forEach(this::awaitLeader);
  }

  /** Starts a cluster with one group; see {@link #start(long, int, int, Faults)}. */
  public static SimulatedCluster start(long seed, int servers, Faults faults) {
    return start(seed, servers, 1, faults);
  }

  /**
   * Starts a cluster. Each group has a leader when this returns.
   *
   * @param seed of everything that luck decides
   * @param servers 1 to 9
   * @param groups Raft groups, 1 to 16
   * @param faults what goes wrong by itself
   */
  public static SimulatedCluster start(long seed, int servers, int groups, Faults faults) {
    return start(seed, servers, groups, faults, 0);
  }

  /**
   * Starts a cluster at level 2. It can have keyspaces with history, and leases and locks get their
   * whole time again after an election.
   */
  public static SimulatedCluster startAtLevel2(long seed, int servers, int groups, Faults faults) {
    return start(seed, servers, groups, faults, ClusterLevel.TWO);
  }

  /** Starts a cluster at the latest feature level, like a new real cluster. */
  public static SimulatedCluster startAtLatestLevel(
      long seed, int servers, int groups, Faults faults) {
    SimulatedCluster cluster = start(seed, servers, groups, faults, Compatibility.PROGRAM_LEVEL);
    cluster.awaitMap(map -> map.level() == Compatibility.PROGRAM_LEVEL);
    return cluster;
  }

  private static SimulatedCluster start(
      long seed, int servers, int groups, Faults faults, int level) {
    if (servers < 1 || servers > 9) {
      throw new IllegalArgumentException("a cluster has 1 to 9 servers, not " + servers);
    }
    if (groups < 1 || groups > MOST_GROUPS) {
      throw new IllegalArgumentException(
          "a cluster has 1 to " + MOST_GROUPS + " groups, not " + groups);
    }
    return new SimulatedCluster(seed, servers, groups, faults, level);
  }

  int level() {
    return world.plan().level();
  }

  /** A new client, with the settings that {@link ApexClient#connect} gives. */
  public synchronized ApexClient newClient() {
    int number = clients.size();
    if (number == MOST_CLIENTS) {
      throw new IllegalStateException(
          "a simulated cluster has at most " + MOST_CLIENTS + " clients");
    }
    ClientSettings settings = CoreDriver.usual(world, number);
    SimulatedClient client =
        new SimulatedClient(this, number, new CoreDriver(world, number, settings));
    clients.add(client);
    return client;
  }

  /**
   * Creates a keyspace for {@link ApexClient#keyspace}, with strict quorums. Call it before you
   * inject faults: it waits for every running server.
   *
   * @param copies N: the servers that store each key
   * @param read R: the copies that must answer a read
   * @param write W: the copies that must store a write
   * @throws IllegalArgumentException if the cluster rejects these settings
   */
  public synchronized void createQuorumKeyspace(String name, int copies, int read, int write) {
    KeyspaceSettings settings =
        new KeyspaceSettings(
            name, copies, read, write, false, KeyspaceSettings.DEFAULT_GRACE_MILLIS);
    String problem = settings.problem();
    if (problem.isEmpty()) {
      CompletableFuture<String> refusal = new CompletableFuture<>();
      new AdministratorLink(world)
          .change(new MapChange.CreateKeyspace(settings), refusal::complete);
      problem = await(refusal);
    }
    if (!problem.isEmpty()) {
      throw new IllegalArgumentException(problem);
    }
    awaitMap(
        map ->
            Optional.ofNullable(map.keyspaces().named(name))
                .filter(Keyspace::isPlaced)
                .isPresent());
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
  public synchronized int leader(int group) {
    int groups = world.plan().cluster().groups();
    if (group < 1 || group > groups) {
      throw new IllegalArgumentException(
          "groups have the numbers 1 to " + groups + ", there is no " + group);
    }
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
  public synchronized void killLeader() {
    kill(awaitLeader(1));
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
  public synchronized void kill(int server) {
    breakage.kill(known(server));
  }

  /** Ends a server's process if it runs, and starts it again. */
  public synchronized void restart(int server) {
    kill(server);
    breakage.start(server);
  }

  /** Restarts every server at the same moment. */
  public synchronized void restartAll() {
    everyServer().forEach(this::restart);
  }

  /** All machines lose power: what no disk had synced is gone. Then they start again. */
  public synchronized void losePower() {
    everyServer().forEach(breakage::losePower);
    everyServer().forEach(breakage::start);
  }

  /** These servers and all others do not reach each other any more. Clients reach everybody. */
  public synchronized void partition(int... side) {
    breakage.partition(Arrays.stream(side).mapToObj(this::known).toList());
  }

  /** No client reaches these servers any more, nor do they reach a client. */
  public synchronized void partitionClients(int... from) {
    Arrays.stream(from).map(this::known).forEach(breakage::partitionClients);
  }

  /** These servers stand still, as in a long garbage collection, and do not notice. */
  public synchronized void pause(int... paused) {
    Arrays.stream(paused).map(this::known).forEach(breakage::pause);
  }

  /**
   * Ends all partitions, pauses and losses of answers, and starts every server that is down. From
   * now on nothing goes wrong by itself.
   */
  public synchronized void heal() {
    trouble.end();
    breakage.forget();
    breakage.repairAllElse();
    clients.forEach(client -> client.lostAnswers().none());
  }

  /**
   * Each client loses its next answer, after the request was applied. The client asks again by
   * itself, so the application notices only a delay.
   */
  public synchronized void loseNextAnswer() {
    clients.forEach(client -> client.lostAnswers().next());
  }

  /**
   * The next write of each client is applied, but ends with {@link
   * io.apexkv.client.UnknownOutcomeException}: the client loses all answers until it gives up.
   */
  public synchronized void loseAnswersToNextWrite() {
    clients.forEach(client -> client.lostAnswers().allToNextWrite());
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
  public synchronized void waitAtMost(Duration duration) {
    time.waitAtMost(duration);
  }

  /**
   * The gets, puts, deletes and compare-and-sets by value of all clients so far. Each has one key
   * and no version. {@link #transactions} has the whole history.
   */
  public synchronized History history() {
    return chronicle.history();
  }

  /**
   * The whole history of all clients so far, in the order in which they asked: transactions,
   * requests with versions, those of locks and leases, and plain ones as transactions of one key.
   * Those that have certainly failed are left out, and so are scans, watches and stale reads. Keys
   * and values have one character for each byte.
   */
  public synchronized List<Submission> transactions() {
    return chronicle.transactions();
  }

  /**
   * Judges what the clients saw: it has to be linearizable, and transactions strictly serializable.
   * It does not judge scans, watches and stale reads.
   *
   * @throws io.apexkv.sim.world.Violation if it is not, which would be a bug of ApexKV
   * @throws AssertionError if the checker can't decide, or if the simulation has failed before
   */
  public void verify() {
    verify(new StrictlySerializable(), true);
  }

  /**
   * @param isGuided false leaves everything to the search
   */
  synchronized void verify(StrictlySerializable serializable, boolean isGuided) {
    time.requireNoFailure();
    chronicle.verify(serializable, isGuided);
  }

  /** A page for the browser that shows servers, faults, messages and clients on one time line. */
  public String page(String title, String message) {
    return page(new Origin(title, "", ""), message);
  }

  synchronized String page(Origin origin, String message) {
    return TestPage.of(world, chronicle.history(), recorder, origin, message);
  }

  /** Ends every client. */
  @Override
  public synchronized void close() {
    clients.forEach(SimulatedClient::close);
  }

  /** A client is about to ask something; returns the completion to submit with it. */
  Completion asked(int client, ClientRequest request, Completion completion) {
    time.requireNoFailure();
    trouble.mayStrike(clients.get(client).lostAnswers(), request.isWrite());
    return standIn.asked(chronicle.noted(client, request, completion));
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

  private int known(int server) {
    if (server < 1 || server > world.size()) {
      throw new IllegalArgumentException(
          "servers have the numbers 1 to " + world.size() + ", there is no " + server);
    }
    return server;
  }
}
