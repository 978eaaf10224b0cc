package io.apexkv.tools.etcdsim;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.Message;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.SubmittedRequest;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistorySender;
import io.apexkv.etcd.link.ClusterAccess;
import io.apexkv.etcd.link.LeaderStatus;
import io.apexkv.etcd.link.LeaderTimeouts;
import io.apexkv.etcd.link.MemberDirectory;
import io.apexkv.etcd.service.AuthSettings;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.etcd.service.Retention;
import io.apexkv.etcd.service.Scheduler;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.network.Reach;
import io.apexkv.sim.world.World;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * One process of an endpoint, until it is killed. Like the real link, it has separate clients for
 * values, other writes, reads, watches and polls, so their requests overtake each other.
 */
final class SimulatedEndpoint implements Scheduler, ClusterAccess {

  private static final int CLIENTS = 5;

  /** A client of the nodes, with a thread that may be paused. */
  private record Client(CoreDriver core, OrderedQueue thread) implements HistorySender {
    @Override
    public void submit(ClientRequest request, Completion completion) {
      thread.add(
          () -> core.submit(request, outcome -> thread.add(() -> completion.completed(outcome))));
    }
  }

  final int number;
  final EtcdServices services;
  final Set<SimulatedCall<?, ?>> calls = new LinkedHashSet<>();
  final OrderedQueue thread;

  /** The bytes that its calls' transports hold. */
  long unsentBytes;

  /** The bytes of all answers from the cluster, except for watches. */
  long readBytes;

  /** The range reads that have asked for a count. */
  int countingReads;

  /** Whether its cluster seems to be at the previous release's level. */
  boolean lacksSizes;

  /** The requests of its services, by {@link RevisionClause#kind}. */
  final Multiset<Integer> requests = HashMultiset.create();

  boolean isKilled;

  private final Simulation sim;
  private final List<Client> clients = new ArrayList<>();
  private LeaderStatus status;
  private Runnable listener = () -> {};
  private long oldUsersExpiryNanos;

  SimulatedEndpoint(Simulation sim, int number) {
    this.sim = sim;
    this.number = number;
    thread = new OrderedQueue(sim, 100_000);
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new Client(sim.newClient(number * CLIENTS + i), new OrderedQueue(sim, 100_000)));
    }
    status = currentStatus();
    var settings =
        new EtcdServices.Settings(
            List.of(),
            Duration.ofSeconds(1),
            sim.memoryBytes,
            Retention.UNLIMITED,
            allowsStaleReads(),
            EtcdServices.DEFAULT_MAX_TXN_OPS,
            new AuthSettings(isStrict(), 4, Duration.ZERO, true));
    services =
        new EtcdServices(
            this,
            this,
            settings,
            new MemberDirectory(this),
            null,
            (_, _, _, _) -> {
              throw new UnsupportedOperationException("snapshots are not simulated");
            });
    poll();
  }

  boolean isStrict() {
    return number == 0;
  }

  boolean allowsStaleReads() {
    return number == 2;
  }

  <Q extends Message, R extends Message> SimulatedCall<Q, R> call(
      MethodDescriptor<Q, R> method, EtcdCaller caller, Q request) {
    return new SimulatedCall<>(sim, this, method, caller, request);
  }

  void kill() {
    isKilled = true;
    thread.close();
    for (Client client : clients) {
      client.thread.close();
      client.core.close();
    }
    List.copyOf(calls).forEach(call -> call.disconnect(Status.UNAVAILABLE));
  }

  void pauseOneClient(long millis) {
    clients.get(sim.random.nextInt(CLIENTS)).thread.pause(millis);
  }

  void pausePolls(long millis) {
    clients.get(4).thread.pause(millis);
  }

  void pause(long millis) {
    thread.pause(millis);
    clients.forEach(client -> client.thread.pause(millis));
  }

  void loseNextAnswers() {
    for (Client client : clients) {
      int[] left = {1};
      client.core.loseAnswersIf(_ -> left[0]-- > 0);
    }
  }

  /** Partitions the endpoint from all nodes. */
  void isolate() {
    for (int client = number * CLIENTS; client < (number + 1) * CLIENTS; client++) {
      for (int node = 1; node <= Simulation.NODES; node++) {
        sim.world.operator().cut(Reach.client(client), Reach.node(node));
        sim.world.operator().cut(Reach.node(node), Reach.client(client));
      }
    }
  }

  /** A linearizable read proves a leader, and confirms the users from before that read. */
  private void poll() {
    LeaderStatus next = currentStatus();
    new HistoryCalls(clients.get(4), sim.keyspace)
        .status(
            HistoryCallback.of(
                _ -> {
                  status =
                      next.usersVersion() < status.usersVersion()
                          ? statusAt(next.askedNanos())
                          : next;
                  listener.run();
                  sim.after(200, this::poll);
                },
                _ -> sim.after(200, this::poll)));
  }

  private LeaderStatus currentStatus() {
    return statusAt(nanoTime());
  }

  private LeaderStatus statusAt(long askedNanos) {
    return new LeaderStatus(askedNanos, 1, 1, 0, 0, sim.users, sim.usersVersion, List.of());
  }

  @Override
  public void execute(Runnable task) {
    thread.add(task);
  }

  @Override
  public void executeLarge(Runnable task) {
    execute(task);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    sim.world.after(delay.toNanos(), () -> execute(task));
  }

  @Override
  public boolean isOwnThread() {
    return thread.isRunning();
  }

  @Override
  public long nanoTime() {
    return sim.world.nowNanos();
  }

  @Override
  public long currentTimeMillis() {
    return sim.now();
  }

  @Override
  public Executor newWorker(String name) {
    OrderedQueue worker = new OrderedQueue(sim, 50_000_000);
    return task -> worker.add(() -> execute(task));
  }

  @Override
  public void submit(ClientRequest request, Completion completion) {
    RevisionRequest parsed = new RevisionRequest();
    boolean isValid = parsed.set(request.historyPayload(), 0, request.historyPayload().capacity());
    if (isValid
        && parsed.clause().kind() == RevisionClause.RANGE
        && parsed.clause().has(RevisionClause.COUNTS)) {
      countingReads++;
    }
    if (lacksSizes
        && isValid
        && parsed.clause().has(RevisionClause.SIZES | RevisionClause.LISTED)) {
      completion.completed(new Outcome.Failed(FeatureGate.RANGE_SIZES.refusal()));
      return;
    }

    count(request);
    clients
        .get(request.storesHistory() ? 0 : request.isWrite() ? 1 : 2)
        .submit(
            request,
            outcome -> {
              readBytes += outcome instanceof Outcome.Value page ? page.bytes().length : 0;
              completion.completed(outcome);
            });
  }

  @Override
  public void submitAll(List<SubmittedRequest> all) {
    all.forEach(each -> submit(each.request(), each.completion()));
  }

  @Override
  public HistorySender watchSender() {
    return (request, completion) -> {
      count(request);
      clients.get(3).submit(request, completion);
    };
  }

  private void count(ClientRequest request) {
    requests.add((int) request.historyPayload().get(RevisionRequest.CLAUSE_AT));
  }

  @Override
  public LeaderStatus leaderStatus() {
    return status;
  }

  @Override
  public LeaderTimeouts timeouts() {
    return sim.timeouts;
  }

  @Override
  public int keyspace() {
    return sim.keyspace;
  }

  @Override
  public String lastResponder() {
    return World.address(1 + number);
  }

  /** The simulated table is not replicated, so each node has the newest one. */
  @Override
  public CompletableFuture<Void> pollUsersAt(String address) {
    status = statusAt(status.askedNanos());
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Boolean> changeUsers(UnaryOperator<UserTable> change, Executor worker) {
    CompletableFuture<Boolean> polled = new CompletableFuture<>();
    return CompletableFuture.runAsync(
            () -> {
              sim.users = change.apply(sim.users);
              sim.usersVersion++;
              oldUsersExpiryNanos = nanoTime() + sim.timeouts.freshUsers().toNanos();
              schedule(Duration.ofMillis(600), () -> polled.complete(true));
            },
            worker)
        .thenCompose(_ -> polled);
  }

  @Override
  public long oldUsersExpiryNanos() {
    return oldUsersExpiryNanos;
  }

  @Override
  public void onChange(Runnable added) {
    listener = added;
  }

  /** Such reads go to all nodes in turn, so they meet replicas of any age. */
  @Override
  public boolean readsLocally() {
    return number > 0;
  }
}
