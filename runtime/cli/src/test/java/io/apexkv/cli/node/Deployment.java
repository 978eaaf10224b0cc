package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.process.NodeStarter;
import io.apexkv.client.ApexClient;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.server.node.RunningNode;
import io.apexkv.server.node.SuperblockPaths;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** A cluster of real nodes under one entry point, operated as the manual describes. */
abstract class Deployment implements AutoCloseable {

  /** Half of etcd's default, because membership changes wait for multiples of it. */
  static final int ELECTION_TIMEOUT_MILLIS = 500;

  /** The folder of a released build, for processes before their upgrade; empty for this build. */
  private static final String RELEASE = System.getProperty("apex.upgradeFrom", "");

  /** What an entry point's errors must name: two of its settings, and a command. */
  record Vocabulary(String listenAddress, String memberList, String lostDirectoryRemedy) {}

  /** A data directory, and the addresses at which it is started. */
  static final class Instance {
    final Path directory;
    String address = freeAddress();
    final String http = freeAddress();
    @Nullable AutoCloseable running;

    Instance(Path directory) {
      this.directory = directory;
    }
  }

  final Path root;
  final Vocabulary vocabulary;

  /** Whether instances start as before an upgrade, with the level held. */
  boolean isOld;

  final List<Instance> members = new ArrayList<>();

  /** Also those that have left. */
  final List<Instance> founders = new ArrayList<>();

  private final List<Instance> all = new ArrayList<>();

  Deployment(Path root, Vocabulary vocabulary) {
    this.vocabulary = vocabulary;
    this.root = root;
  }

  /** Starts an instance, and waits until it is ready. Throws with the node's words if it exits. */
  abstract void start(Instance instance) throws Exception;

  /** Starts a member whose directory was emptied, but not declared lost. It must throw. */
  void startEmptied(Instance instance) throws Exception {
    start(instance);
  }

  final int heldLevel() {
    return isOld ? ClusterLevel.OLDEST : Compatibility.PROGRAM_LEVEL;
  }

  abstract boolean isReady(Instance instance) throws InterruptedException;

  /** Prepares the first start of an instance that is not among the members yet. */
  abstract void admit(Instance instance) throws Exception;

  /** Removes a running instance, which is no longer among the members. */
  abstract void remove(Instance instance) throws Exception;

  /** Declares a stopped instance lost, which is no longer among the members. */
  void declareLost(Instance instance) throws Exception {
    await(() -> apex("server", "replace", "" + idOf(instance)).exitCode() == 0);
  }

  /** Replaces the cluster with a new one from its backup. */
  void restore() throws Exception {
    String file = newInstance().directory.toString();
    apex("backup", file).ended(0);
    renew(3);
    for (int id = 1; id <= members.size(); id++) {
      ApexRun.apex(
              "restore",
              file,
              "--cluster=" + all.size(),
              "--id=" + id,
              "" + members.get(id - 1).directory)
          .ended(0);
    }
    startAll(members);
  }

  void put(Instance through, String key, String value) throws Exception {
    try (ApexClient client = connect(through)) {
      client.put(key, value);
    }
  }

  void delete(Instance through, String key) throws Exception {
    try (ApexClient client = connect(through)) {
      client.delete(key);
    }
  }

  /** The values of those keys that exist. */
  Map<String, String> read(Instance through, Set<String> keys) throws Exception {
    try (ApexClient client = connect(through)) {
      Map<String, String> values = new TreeMap<>();
      keys.forEach(key -> client.get(key).ifPresent(value -> values.put(key, value)));
      return values;
    }
  }

  private static ApexClient connect(Instance instance) {
    return ApexClient.builder(instance.address).timeout(Duration.ofMinutes(1)).build();
  }

  final Instance newInstance() {
    all.add(new Instance(root.resolve("i" + all.size())));
    return all.getLast();
  }

  /** Stops all instances, and configures the founders of a new cluster. */
  final void renew(int size) throws Exception {
    close();
    members.clear();
    founders.clear();
    Stream.generate(this::newInstance).limit(size).forEach(members::add);
    founders.addAll(members);
  }

  /** Configures other instances in place of the members, position by position. */
  final void substitute(List<Instance> others) {
    founders.replaceAll(one -> members.contains(one) ? others.get(members.indexOf(one)) : one);
    Collections.copy(members, others);
  }

  final void startAll(List<Instance> instances) throws Exception {
    try (var threads = Executors.newCachedThreadPool()) {
      var starts = new ExecutorCompletionService<Instance>(threads);
      for (Instance instance : instances) {
        var _ =
            starts.submit(
                () -> {
                  start(instance);
                  return instance;
                });
      }
      try {
        for (Instance _ : instances) {
          starts.take().get();
        }
      } finally {
        threads.shutdownNow();
      }
    }
  }

  final void spawn(Instance instance, List<String> arguments) throws Exception {
    List<String> classes =
        isOld && !RELEASE.isEmpty()
            ? List.of("-cp", RELEASE + "/target/app/*")
            : NodeStarter.classOptions();
    List<String> variables =
        new ArrayList<>(List.of("APEX_NODE_MEMORY=256m", "APEX_NODE_SEGMENT_BYTES=4m"));
    if (isOld) {
      variables.add("APEX_NODE_HOLD_LEVEL=" + heldLevel());
    }
    SpawnedNode node = SpawnedNode.startWithVariables(variables, root, classes, arguments);
    instance.running = node;
    await(
        () -> {
          if (!node.isAlive()) {
            throw new IOException(node.errors());
          }
          return isReady(instance);
        });
  }

  static void stop(List<Instance> instances) throws Exception {
    for (Instance instance : instances) {
      if (instance.running != null) {
        instance.running.close();
        instance.running = null;
      }
    }
  }

  final ApexRun apex(String... words) {
    return ApexRun.of(
        Stream.concat(Stream.of(words), Stream.of("--servers=" + members.getFirst().address))
            .toList());
  }

  static long idOf(Instance instance) {
    return SuperblockPaths.peek(instance.directory).orElseThrow().node();
  }

  static void await(Callable<Boolean> condition) throws Exception {
    Deadline deadline = Deadline.after(Duration.ofMinutes(3));
    while (!condition.call()) {
      assertTrue(deadline.pause(Duration.ofMillis(200)), "the cluster makes no progress");
    }
  }

  static String freeAddress() {
    try {
      return RunningNode.members(1).getFirst().address();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public final void close() throws Exception {
    stop(all);
  }
}
