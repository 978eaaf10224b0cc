package io.apexkv.bench;

import io.apexkv.admin.MapClient;
import io.apexkv.admin.health.NodeView;
import io.apexkv.bench.load.AcknowledgedWrites;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.LoadRun;
import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.load.ReadBack;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.tools.trial.ScratchCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A cluster under load, and the floors beside it. */
public final class BenchRun implements AutoCloseable {

  public static final String NAME = "apexkv";

  private static final long LEAST_LOG_BUDGET = 1L << 30;
  private static final long MOST_LOG_BUDGET = 64L << 30;
  private static final long LEAST_MEMORY = 1L << 30;

  /** What a node needs for a key besides the key and its value, at most. */
  private static final int BYTES_BESIDE_VALUE = 96;

  /** To read all keys: the leader may change. */
  private static final int ATTEMPTS = 3;

  private static final Duration CHANGE_TIME = Duration.ofSeconds(30);

  private final @Nullable ScratchCluster own;
  private final List<String> servers;

  /** Where the disk is measured; null where it is another machine's. */
  private final @Nullable Path directory;

  private final Consumer<String> progress;
  private final LoadProtocol protocol;
  private final Preparation preparation = new Preparation();

  /** Set if acknowledged writes are to be read back after each load. */
  private @Nullable AcknowledgedWrites writes;

  /** Where they are saved before that, or null. */
  private @Nullable Path saved;

  private @Nullable EchoTarget echo;

  private BenchRun(
      @Nullable ScratchCluster own,
      List<String> servers,
      @Nullable Path directory,
      LoadProtocol protocol,
      Consumer<String> progress) {
    this.protocol = protocol;
    this.own = own;
    this.servers = servers;
    this.directory = directory;
    this.progress = progress;
  }

  /**
   * Starts a cluster of this run's own, and nothing of a load yet.
   *
   * @param loads what the nodes must have memory for
   */
  public static BenchRun onNewCluster(
      Path directory,
      int nodes,
      Collection<Load> loads,
      LoadProtocol protocol,
      Consumer<String> progress)
      throws IOException {
    return onNewCluster(directory, nodes, memory(loads), protocol, progress);
  }

  /** The same with so much memory for each node. */
  public static BenchRun onNewCluster(
      Path directory, int nodes, long memoryBytes, LoadProtocol protocol, Consumer<String> progress)
      throws IOException {
    return onNewCluster(
        directory, nodes, Map.of("memory", Long.toString(memoryBytes)), protocol, progress);
  }

  /** The same with options of the nodes. */
  public static BenchRun onNewCluster(
      Path directory,
      int nodes,
      Map<String, String> given,
      LoadProtocol protocol,
      Consumer<String> progress)
      throws IOException {
    Files.createDirectories(directory);
    long share = Files.getFileStore(directory).getUsableSpace() / (2L * nodes);
    long budget = Math.clamp(share, LEAST_LOG_BUDGET, MOST_LOG_BUDGET);
    progress.accept("starting " + Amounts.count(nodes, "node"));
    Map<String, String> options = new HashMap<>(given);
    options.put("log-budget", Long.toString(budget));
    ScratchCluster cluster = ScratchCluster.start(directory, nodes, options);
    return new BenchRun(cluster, cluster.addresses(), cluster.directory(), protocol, progress);
  }

  /** Twice what the keys and values of the largest load take. */
  public static long memory(Collection<Load> loads) {
    long most = LEAST_MEMORY;
    for (Load load : loads) {
      long bytesOfKey = (long) Load.KEY_BYTES + load.valueBytes() + BYTES_BESIDE_VALUE;
      most = Math.max(most, 2L * load.keys() * bytesOfKey);
    }
    return most;
  }

  /**
   * On a cluster that runs already.
   *
   * @throws UserMistake if nobody answers there
   */
  public static BenchRun onServers(
      List<String> servers, LoadProtocol protocol, Consumer<String> progress) {
    ApexTarget.view(servers);
    return new BenchRun(null, servers, null, protocol, progress);
  }

  /** The same cluster in another protocol. That run ends with this one. */
  public BenchRun speaking(LoadProtocol other) {
    BenchRun run = new BenchRun(own, servers, directory, other, progress);
    run.prepareKeyspace();
    return run;
  }

  /**
   * Creates that keyspace if this run needs it and the cluster has none, and waits until it is
   * served. With any protocol, it then waits for leader balancing.
   */
  public void prepareKeyspace() {
    if (protocol == LoadProtocol.QUORUM) {
      prepareKeyspace(servers, ApexTarget.KEYSPACE);
    }
    target(); // fails early if the cluster has no leader
    PlannedLeaders.awaitIfBalancing(servers, progress);
  }

  public static void prepareKeyspace(List<String> servers, KeyspaceSettings settings) {
    String name = settings.name();
    MapClient cluster = new MapClient(servers, CHANGE_TIME);
    if (cluster.await("read the map", _ -> true).keyspaces().named(name) == null) {
      cluster.change(new MapChange.CreateKeyspace(settings));
    }
    for (NodeView node : ApexTarget.view(servers).nodes()) {
      new MapClient(List.of(node.address()), CHANGE_TIME)
          .await(
              "wait for keyspace " + name,
              map ->
                  map.keyspaces().rows().stream()
                      .anyMatch(one -> one.name().equals(name) && one.isPlaced()));
    }
  }

  /**
   * From now on every key is read back after each load, to find out whether an acknowledged write
   * is lost.
   *
   * @param keys of the largest load
   * @param file where the writes are saved first, for a check after a crash; or null
   */
  public void verify(int keys, @Nullable Path file) {
    writes = AcknowledgedWrites.none(keys);
    saved = file;
  }

  /** Measures a load and then its floors. */
  public BenchResult runWithFloors(String name, Load load) throws IOException {
    BenchResult alone = run(name, load);
    Floors floors = Floors.measure(echo(load.valueBytes()), name, load, directory, progress);
    return new BenchResult(NAME, alone.measured(), floors, alone.readBack());
  }

  /** A server that answers with values of this length. */
  private EchoTarget echo(int valueBytes) throws IOException {
    EchoTarget last = echo;
    if (last != null && last.valueBytes() == valueBytes) {
      return last;
    }
    if (last != null) {
      last.close();
    }
    EchoTarget next = new EchoTarget(valueBytes);
    echo = next;
    return next;
  }

  /** The addresses of the cluster. */
  public List<String> servers() {
    return servers;
  }

  public ScratchCluster ownCluster() {
    return Objects.requireNonNull(own, "this run has started its cluster");
  }

  /** Writes the keys of a load, unless they are written. */
  public void prepare(Load load) throws IOException {
    target().require(load);
    String failed = preparation.before(load, this::target, progress);
    if (failed != null) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "the keys could not be written: " + failed + ".",
          "Check that the cluster is healthy: ./apex status");
    }
  }

  /** Measures a load. */
  public BenchResult run(String name, Load load) throws IOException {
    prepare(load);
    Measurement measured = LoadRun.measure(target(), name, load, progress);
    return new BenchResult(NAME, measured, null, readBack(load));
  }

  /** The same where a failed request is the end of the command. */
  Measurement runClean(String name, Load load) throws IOException {
    return run(name + protocol.suffix, load).measured().requireClean();
  }

  /** Measures a load that has just run once more, while some work is repeated. */
  public BackgroundTask.Disturbed<BenchResult> runBeside(
      String name, Load load, BackgroundTask.Work work) throws IOException {
    return BackgroundTask.during(work, () -> run(name + " + " + work.name(), load));
  }

  private @Nullable ReadBack readBack(Load load) throws IOException {
    if (writes == null) {
      return null;
    }
    if (saved != null) {
      writes.save(saved, load);
    }
    return readBack(this::target, load, progress);
  }

  /**
   * Reads every key of a load, again if the leader changes meanwhile.
   *
   * @param target a cluster with the writes that it acknowledged; asked for anew each time
   */
  public static ReadBack readBack(
      Supplier<ApexTarget> target, Load load, Consumer<String> progress) {
    ReadBack read = new ReadBack(load.keys(), 0, "");
    for (int attempt = 0; attempt < ATTEMPTS && !read.isClean() && read.lost() == 0; attempt++) {
      try {
        read = LoadRun.readBack(target.get(), load, progress);
      } catch (IOException | UserMistake unreachable) {
        read = new ReadBack(load.keys(), 0, String.valueOf(unreachable.getMessage()));
      }
    }
    return read;
  }

  /** The current leader. */
  public ApexTarget target() {
    return ApexTarget.await(servers, own, protocol, writes);
  }

  @Override
  public void close() throws IOException {
    if (echo != null) {
      echo.close();
    }
    if (own != null) {
      own.close();
    }
  }
}
