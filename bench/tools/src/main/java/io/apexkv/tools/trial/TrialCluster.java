package io.apexkv.tools.trial;

import io.apexkv.admin.ClusterDiscovery;
import io.apexkv.admin.bootstrap.Labels;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.local.NewNode;
import io.apexkv.cli.local.Ports;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.ClusterLock;
import io.apexkv.cli.process.ClusterPlan;
import io.apexkv.cli.process.LastWords;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.NewCluster;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.cli.process.NodeStarter;
import io.apexkv.cli.process.NodeStarter.Started;
import io.apexkv.cli.process.Signal;
import io.apexkv.cli.process.Wipe;
import io.apexkv.cli.status.ClusterViews;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.tools.trial.TrialSnapshot.State;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A cluster for one command, which may do anything to its nodes. They are real processes on free
 * ports, in their own directory, apart from the cluster of {@code up}. {@link TrialChanges} changes
 * its servers.
 *
 * <p>{@link #close} kills every node, and no node can start after that. For use by several threads.
 */
public final class TrialCluster implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final ClusterFiles files;
  private final ClusterLock lock;

  /** Of node 1 first. */
  private final List<Member> members = new ArrayList<>();

  private volatile LocalCluster cluster;
  private boolean closed;

  /** A node's process, and what was done to it. */
  private static final class Member {
    @Nullable Started started;
    boolean killed;
    boolean paused;
    boolean isLeaving;

    @Nullable
    Process process() {
      return started == null ? null : started.process();
    }
  }

  /**
   * A node that ended though nobody killed it.
   *
   * @param lastWords the end of its log, ready to be shown
   */
  public record Fall(int node, int exitCode, List<String> lastWords) {}

  private TrialCluster(ClusterFiles files, LocalCluster cluster, ClusterLock lock) {
    this.files = files;
    this.cluster = cluster;
    this.lock = lock;
    for (int node = 1; node <= cluster.nodes(); node++) {
      members.add(new Member());
    }
  }

  /**
   * Makes the data directories of a new cluster; nothing runs yet.
   *
   * @param root where it lives; no cluster may be there
   * @param nodes 1 to 9
   * @param nodeOptions options of {@code apex node}, by name without the dashes
   * @throws UserMistake if there is a cluster, or no such cluster is possible
   */
  public static TrialCluster make(Path root, int nodes, int groups, Map<String, String> nodeOptions)
      throws IOException {
    ClusterFiles files = new ClusterFiles(root.toAbsolutePath().normalize());
    ClusterLock lock = ClusterLock.take(files);
    try {
      if (files.hasCluster()) {
        throw new UserMistake(
            "there is a cluster in " + ClusterFiles.shown(files.root()) + " already.",
            "Give --dir a new directory.");
      }
      LocalCluster cluster =
          new ClusterPlan(nodes, Ports.someFree(nodes), groups, nodeOptions).make();
      NewCluster.format(files, cluster);
      return new TrialCluster(files, cluster, lock);
    } catch (IOException | RuntimeException failed) {
      lock.close();
      throw failed;
    }
  }

  /** Overrides options of {@code apex node}, from each node's next start on. */
  public synchronized void setNodeOptions(Map<String, String> options) {
    cluster = cluster.withNodeOptions(options);
  }

  /** How many nodes it has. */
  public int nodes() {
    return cluster.nodes();
  }

  /** Where clients reach the nodes, "host:port", of node 1 first. */
  public List<String> addresses() {
    return cluster.addresses();
  }

  /** The process of a node that was started. */
  public synchronized long pid(int node) {
    return Objects.requireNonNull(members.get(node - 1).process(), "it was started").pid();
  }

  /** A directory that holds all of it. */
  public Path root() {
    return files.root();
  }

  /** The data directory of a node. */
  public Path data(int node) {
    return files.data(node);
  }

  /** Starts a node that never ran or was killed; one that fell stays as it is, for all to see. */
  public synchronized void start(int node) throws IOException {
    Member member = members.get(node - 1);
    if (!closed && (member.started == null || member.killed)) {
      member.started = new NodeStarter(files, cluster).start(node);
      member.killed = false;
      member.paused = false;
    }
  }

  /** Kills a node as kill -9 does, and waits until it is gone. */
  public synchronized void kill(int node) {
    Member member = members.get(node - 1);
    Process process = member.process();
    if (process != null && process.isAlive()) {
      member.killed = true;
      process.destroyForcibly();
      process.onExit().join();
    }
  }

  /** Stops a node with SIGTERM, and waits until it is gone. */
  void stop(int node) {
    Process process;
    synchronized (this) {
      Member member = members.get(node - 1);
      process = member.process();
      if (process == null || !process.isAlive()) {
        return;
      }
      member.killed = true;
    }
    process.destroy();
    process.onExit().join();
  }

  /**
   * Makes a new node join, and starts it.
   *
   * @param predecessor a lost node whose port it takes; 0 for a new port
   */
  int add(int predecessor) throws IOException {
    int port = predecessor == 0 ? 0 : cluster.port(predecessor);
    LocalCluster larger = NewNode.join(files, cluster, presentAddresses(), port, Labels.DEFAULT);
    synchronized (this) {
      cluster = larger;
      members.add(new Member());
      start(members.size());
      return members.size();
    }
  }

  /** From now on a node may end because it has left. */
  synchronized void expectToLeave(int node) {
    members.get(node - 1).isLeaving = true;
  }

  /** Whether a node has ended because it has left. */
  synchronized boolean hasLeft(int node) {
    Started started = members.get(node - 1).started;
    return started != null && started.hasLeft();
  }

  /** What the nodes and the map say now. */
  ClusterView view() throws IOException {
    return ClusterViews.local(files, present());
  }

  /** Addresses of the nodes that are not known to have left or to be lost. */
  public List<String> presentAddresses() {
    return present().addresses();
  }

  private LocalCluster present() {
    return cluster.retain(node -> !files.isOut(node));
  }

  /** Makes a node stand still, as a machine that hangs. */
  public synchronized void pause(int node) throws IOException {
    Member member = members.get(node - 1);
    if (signal(member, Signal.STOP)) {
      member.paused = true;
    }
  }

  /** Lets a paused node go on. */
  public synchronized void resume(int node) throws IOException {
    Member member = members.get(node - 1);
    if (signal(member, Signal.CONT)) {
      member.paused = false;
    }
  }

  private static boolean signal(Member member, Signal signal) throws IOException {
    Process process = member.process();
    NodeProcess node = process == null ? null : NodeProcess.of(process.pid());
    return node != null && node.signal(signal);
  }

  /** The first node that ended though nobody killed it, or null. */
  public synchronized @Nullable Fall fallen() throws IOException {
    for (int node = 1; node <= members.size(); node++) {
      Member member = members.get(node - 1);
      Started started = member.started;
      if (started != null
          && !member.killed
          && !started.process().isAlive()
          && !(member.isLeaving && started.hasLeft())) {
        List<String> words = LastWords.since(started.began(), files, node);
        return new Fall(node, started.process().exitValue(), words);
      }
    }
    return null;
  }

  /** Asks those nodes that can answer how they stand. */
  public TrialSnapshot look() {
    long asOfNanos = System.nanoTime();
    List<State> processes = processes();
    Map<Integer, String> running = new TreeMap<>();
    for (int node = 1; node <= processes.size(); node++) {
      if (processes.get(node - 1) == State.STARTING) {
        running.put(node, cluster.address(node));
      }
    }
    ClusterDiscovery found = new ClusterDiscovery(ClusterView.IMPATIENCE).ask(running);
    return TrialSnapshot.of(asOfNanos, processes, new ArrayList<>(found.descriptions()));
  }

  private synchronized List<State> processes() {
    List<State> states = new ArrayList<>();
    for (Member member : members) {
      states.add(!isAlive(member) ? State.DOWN : member.paused ? State.PAUSED : State.STARTING);
    }
    return states;
  }

  /**
   * Lets every node go on or start, and waits until all follow one leader.
   *
   * @return whether they do within the limit; false at once if one fell
   */
  public boolean heal(Duration limit) throws IOException {
    for (int node = 1; node <= nodes(); node++) {
      resume(node);
      start(node);
    }
    Deadline deadline = Deadline.after(limit);
    while (!look().whole()) {
      if (fallen() != null || !deadline.pause(POLL_INTERVAL)) {
        return false;
      }
    }
    return true;
  }

  /** What to throw if the nodes do not begin to serve: what they said last. */
  public UserMistake failedStart() throws IOException {
    Fall fall = fallen();
    String problem =
        fall == null
            ? "the cluster did not become healthy in time."
            : "node "
                + fall.node()
                + " ended at its start, with exit code "
                + fall.exitCode()
                + ": "
                + String.join(" / ", fall.lastWords());
    return new UserMistake(
        ExitCodes.FAILED,
        problem,
        "The nodes' logs are " + ClusterFiles.shown(files.root().resolve("node-*/log")) + ".");
  }

  /** Kills every node; none can be started any more. */
  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    for (int node = 1; node <= members.size(); node++) {
      kill(node);
      files.pid(node).forget();
    }
    lock.close();
  }

  /** Deletes everything that a closed cluster left. */
  public void wipe() throws IOException {
    Wipe.delete(Wipe.targets(files));
    Wipe.deleteRoot(files);
  }

  private static boolean isAlive(Member member) {
    Process process = member.process();
    return process != null && process.isAlive();
  }
}
