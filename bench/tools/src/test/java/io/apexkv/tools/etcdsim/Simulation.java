package io.apexkv.tools.etcdsim;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.apexkv.client.core.ClientSettings;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.etcd.link.LeaderTimeouts;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.junit.ClusterInternals;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.world.World;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Three nodes and three etcd endpoints, with what their clients share. Times are milliseconds. */
final class Simulation {

  static final int NODES = 3;
  static final int ENDPOINTS = 3;
  static final EtcdCaller ROOT = new EtcdCaller("CN=root", "", false, "");
  static final EtcdCaller ROOT_NEEDING_LEADER = new EtcdCaller("CN=root", "", true, "");

  private static final long MILLI = 1_000_000;
  private static final long MAX_WAIT_MILLIS = 120_000;

  final SimulatedCluster cluster;
  final World world;
  final Random random;
  final LeaderTimeouts timeouts;
  final long memoryBytes;
  final List<SimulatedEndpoint> endpoints = new ArrayList<>();
  final HistoryCalls keyspaceCalls;
  final int keyspace;
  final Audit audit;

  /** The cluster's user table. Each endpoint sees it at its next successful poll. */
  UserTable users = UserTable.OPEN;

  long usersVersion;

  /** Set once the faults are over. Clients then finish their work. */
  boolean isEnding;

  private long repliesHash;

  Simulation(long seed) {
    this(seed, Duration.ofMillis(150), 64 << 20);
  }

  /**
   * @param electionTimeout what the endpoints believe; the nodes always have 150 ms
   */
  Simulation(long seed, Duration electionTimeout, long memoryBytes) {
    this.memoryBytes = memoryBytes;
    cluster = SimulatedCluster.start(seed, NODES, 1, Faults.NONE);
    world = ClusterInternals.worldOf(cluster);
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    timeouts = new LeaderTimeouts(electionTimeout);
    CompletableFuture<HistoryCalls> created = new CompletableFuture<>();
    HistoryCalls.create(
        newClient(SimulatedCluster.MOST_CLIENTS - 1)::submit,
        "etcd",
        HistoryCalls.USUAL_GRACE_MILLIS,
        false,
        HistoryCallback.of(created::complete, failure -> check(false, "setup", failure)));
    keyspaceCalls = cluster.await(created);
    keyspace = keyspaceCalls.keyspace();
    audit = new Audit(this, keyspaceCalls);
    for (int number = 0; number < ENDPOINTS; number++) {
      endpoints.add(new SimulatedEndpoint(this, number));
    }
    run(500);
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  CoreDriver newClient(int number) {
    ClientSettings usual =
        ClientSettings.of(CoreDriver.usual(world, number).seeds(), random.nextLong());
    return new CoreDriver(
        world,
        number,
        usual.withTimeouts(
            timeouts.request().toNanos(),
            usual.attemptTimeoutNanos(),
            usual.connectTimeoutNanos()));
  }

  long now() {
    return world.nowNanos() / MILLI;
  }

  void after(long millis, Runnable action) {
    world.after(millis * MILLI, action);
  }

  /** Runs an action after a random time, which is as likely below 10 ms as from 10 to 100 ms. */
  void within(int maxMillis, Runnable action) {
    after(upTo(maxMillis), action);
  }

  long upTo(int maxMillis) {
    return (long) StrictMath.pow(maxMillis, random.nextDouble());
  }

  boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  void run(long millis) {
    cluster.advance(Duration.ofMillis(millis));
  }

  /** Runs until a condition holds, and fails the named check if that takes minutes. */
  void await(String check, BooleanSupplier condition) {
    long start = now();
    while (!condition.getAsBoolean()) {
      check(now() - start < MAX_WAIT_MILLIS, check, "not reached without faults");
      run(50);
    }
  }

  void check(boolean holds, String check, Object detail) {
    if (!holds) {
      throw new AssertionError(
          "[%s] seed %s at %s ms: %s".formatted(check, world.plan().seed(), now(), detail));
    }
  }

  SimulatedEndpoint anyEndpoint() {
    return endpoints.get(random.nextInt(ENDPOINTS));
  }

  /** Starts a call at any endpoint. */
  <Q extends Message, R extends Message> SimulatedCall<Q, R> call(
      MethodDescriptor<Q, R> method, EtcdCaller caller, Q request) {
    return anyEndpoint().call(method, caller, request);
  }

  /** Repeats a call of root at random endpoints until it succeeds. */
  <Q extends Message, R extends Message> void retry(
      MethodDescriptor<Q, R> method, Q request, Consumer<R> then) {
    SimulatedCall<Q, R> call = call(method, ROOT, request).withDeadline(3_000);
    call.onReply = reply -> call.onEnd = _ -> then.accept(reply);
    call.onEnd = _ -> within(300, () -> retry(method, request, then));
  }

  /** Runs until a call of root has succeeded. */
  <Q extends Message, R extends Message> R ask(MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<R> reply = new CompletableFuture<>();
    retry(method, request, reply::complete);
    await("setup", reply::isDone);
    return reply.join();
  }

  /** Grants a lease that outlasts the run. */
  void grant(LongConsumer then) {
    retry(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setTTL(3600).build(),
        granted -> then.accept(granted.getID()));
  }

  /** Adds what a client has received, and when, to {@link #traceHash}. */
  void trace(int hash) {
    repliesHash = (repliesHash * 31 + hash) * 31 + world.nowNanos();
  }

  /** Equal for equal runs. */
  long traceHash() {
    return world.traceHash().value() ^ repliesHash;
  }
}
