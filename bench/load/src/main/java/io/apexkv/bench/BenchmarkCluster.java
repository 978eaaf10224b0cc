package io.apexkv.bench;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.RepairStatus;
import io.apexkv.bench.load.CpuMeter;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.LoadRun;
import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.load.Target;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.Scan;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.LsmStats;
import io.apexkv.kernel.RepairReport;
import io.apexkv.tools.trial.ScratchCluster;
import io.apexkv.tools.trial.TrialCluster;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** A temporary benchmark cluster, with default settings except for its memory. */
public final class BenchmarkCluster implements Closeable {

  private static final double SECOND = 1e9;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(20);

  private final ScratchCluster cluster;
  private final Consumer<String> progress;

  public BenchmarkCluster(Path directory, int nodes, long memoryBytes, Consumer<String> progress)
      throws IOException {
    this(directory, nodes, 1, memoryBytes, progress);
  }

  public BenchmarkCluster(
      Path directory, int nodes, int groups, long memoryBytes, Consumer<String> progress)
      throws IOException {
    this(directory, nodes, groups, Map.of("memory", "" + memoryBytes), progress);
  }

  public BenchmarkCluster(
      Path directory, int nodes, int groups, Map<String, String> options, Consumer<String> progress)
      throws IOException {
    this.progress = progress;
    progress.accept("starting " + Amounts.count(nodes, "node"));
    cluster = ScratchCluster.start(directory, nodes, groups, options);
    try {
      PlannedLeaders.awaitIfBalancing(cluster.addresses(), progress);
    } catch (UserMistake unreachable) {
      cluster.close();
      throw unreachable;
    }
  }

  public Path directory() {
    return cluster.directory();
  }

  public TrialCluster nodes() {
    return cluster.cluster();
  }

  /** Writes every key of a load. */
  public void fill(Load load) throws IOException {
    String failed = new Preparation().before(load, this::target, progress);
    if (failed != null) {
      throw new IOException("the keys could not be written: " + failed);
    }
  }

  /**
   * Runs a load.
   *
   * @throws IOException if a request fails
   */
  public Measurement measure(String name, Load load) throws IOException {
    return measure(name, load, target());
  }

  /** A target of the current nodes, which forward requests, so leaders may change during a load. */
  public Target forwarding() {
    return ApexTarget.await(cluster.addresses(), null, LoadProtocol.ORDERED, null);
  }

  public Measurement measure(String name, Load load, Target target) throws IOException {
    return LoadRun.measure(target, name, load, progress).requireClean();
  }

  /** A load as background work. */
  public BackgroundTask.Work work(String name, Load load) {
    return new BackgroundTask.Work() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public void runOnce(BooleanSupplier isStopped) throws IOException {
        String error = LoadRun.measure(target(), name, load, _ -> {}).firstError();
        if (error != null) {
          throw new IOException(error);
        }
      }

      @Override
      public String finish(long nanos) {
        return name;
      }
    };
  }

  ApexTarget target() {
    return ApexTarget.await(cluster.addresses(), null, LoadProtocol.BINARY, null);
  }

  public List<Long> pids() {
    return IntStream.rangeClosed(1, nodes().nodes()).mapToObj(nodes()::pid).toList();
  }

  /** User and system time of all nodes so far. */
  long cpuNanos() throws IOException {
    long nanos = pids().stream().mapToLong(CpuMeter::nanosOf).sum();
    cluster.requireRunning();
    return nanos;
  }

  /** Throws if a node has exited unexpectedly. */
  void requireRunning() throws IOException {
    cluster.requireRunning();
  }

  public int leader() {
    return ApexTarget.view(cluster.addresses()).leaderOf(1);
  }

  /** Waits until all nodes serve and have leaders. */
  public void heal() throws IOException {
    if (!nodes().heal(Duration.ofNanos(TIMEOUT_NANOS))) {
      throw nodes().failedStart();
    }
  }

  /** Kills a follower, and returns its node id. */
  public int killFollower() {
    int follower = leader() % cluster.addresses().size() + 1;
    nodes().kill(follower);
    return follower;
  }

  /** Kills the only node; returns the seconds until it has its whole state again, and leads. */
  public double restartSeconds() throws IOException {
    long applied = applied(1);
    nodes().kill(1);
    return secondsToReach(1, () -> applied + 1);
  }

  /** Kills and starts all nodes; returns the seconds until every group answers a read. */
  public double restartAllSeconds() throws IOException {
    progress.accept("restarting all nodes");
    for (int node = 1; node <= nodes().nodes(); node++) {
      nodes().kill(node);
    }
    long beganNanos = System.nanoTime();
    for (int node = 1; node <= nodes().nodes(); node++) {
      nodes().start(node);
    }
    heal();
    try (ApexClient client = connect()) {
      client.scan(Scan.all().limit(1)).forEach(_ -> {});
    } catch (ApexException failed) {
      throw new IOException(failed.getMessage(), failed);
    }
    return (System.nanoTime() - beganNanos) / SECOND;
  }

  /** Connects a client with a one-minute timeout. */
  public ApexClient connect() {
    String addresses = String.join(",", nodes().addresses());
    return ApexClient.builder(addresses).timeout(Duration.ofMinutes(1)).build();
  }

  /** Starts a node, and returns the seconds until it reaches the leader's applied index. */
  public double catchUpSeconds(int node) throws IOException {
    int leader = leader();
    return secondsToReach(node, () -> Math.max(1, applied(leader)));
  }

  private double secondsToReach(int node, LongSupplier index) throws IOException {
    progress.accept("starting node " + node);
    long beganNanos = System.nanoTime();
    nodes().start(node);
    while (index.getAsLong() > applied(node)) {
      if (System.nanoTime() - beganNanos > TIMEOUT_NANOS) {
        throw new IOException("node " + node + " has not caught up in 20 minutes");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return (System.nanoTime() - beganNanos) / SECOND;
  }

  /** A node's applied index; 0 if the node does not respond. */
  private long applied(int node) {
    ClusterView view = ClusterView.of(List.of(cluster.addresses().get(node - 1)));
    return view == null
        ? 0
        : view.serving().stream()
            .filter(status -> status.node() == node)
            .flatMap(status -> status.groups().stream())
            .filter(group -> group.group() == 1)
            .mapToLong(GroupStatus::applied)
            .findFirst()
            .orElse(0);
  }

  /** A node's SSTable statistics. */
  public LsmStats tables(int node) throws IOException {
    RepairReport report =
        RepairStatus.take(Map.of(node, cluster.addresses().get(node - 1))).reports().get(node);
    if (report == null) {
      throw new IOException("node " + node + " does not answer");
    }
    return report.tables();
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }
}
