package io.apexkv.tools.trial;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalTls;
import io.apexkv.cli.process.Wipe;
import io.apexkv.console.shell.ShutdownHooks;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A {@link TrialCluster} for measurements. It is healthy after its start. When the command ends,
 * also by Ctrl-C, the cluster is deleted with all its data.
 */
public final class ScratchCluster implements AutoCloseable {

  private static final Duration START_LIMIT = Duration.ofSeconds(60);

  private final Path root;
  private final Thread onExit = new Thread(() -> endWithProcess(System.err), "end-scratch-cluster");
  private @Nullable TrialCluster cluster;
  private boolean ended;

  private ScratchCluster(Path root) {
    this.root = root;
  }

  /**
   * Starts a cluster and waits until it is healthy.
   *
   * @param parent where its directory is made
   * @param nodes 1 to 9
   * @param nodeOptions options of {@code apex node}, by name without the dashes
   * @throws io.apexkv.console.command.UserMistake if it does not become healthy; then the nodes'
   *     logs stay
   */
  public static ScratchCluster start(Path parent, int nodes, Map<String, String> nodeOptions)
      throws IOException {
    return start(parent, nodes, 1, nodeOptions);
  }

  /** The same with several groups. */
  public static ScratchCluster start(
      Path parent, int nodes, int groups, Map<String, String> nodeOptions) throws IOException {
    Files.createDirectories(parent);
    Path root = Files.createTempDirectory(parent, "scratch-").toAbsolutePath();
    ScratchCluster scratch = new ScratchCluster(root);
    Runtime.getRuntime().addShutdownHook(scratch.onExit); // first: from now on there are files
    TrialCluster cluster = scratch.make(nodes, groups, nodeOptions);
    if (nodeOptions.containsKey("secure")) {
      LocalTls local = new LocalTls(() -> new ClusterFiles(root));
      NodeConnector.configure(address -> local.dialer(address).orElse(NodeDialer.PLAIN));
    }
    if (!cluster.heal(START_LIMIT)) {
      ShutdownHooks.remove(scratch.onExit);
      try (cluster) {
        throw cluster.failedStart();
      }
    }
    return scratch;
  }

  /** Synchronized, so that {@link #end} waits for it and finds the cluster. */
  private synchronized TrialCluster make(int nodes, int groups, Map<String, String> nodeOptions)
      throws IOException {
    TrialCluster made = TrialCluster.make(root, nodes, groups, nodeOptions);
    cluster = made;
    return made;
  }

  /** For all that is not offered here. It must not be closed. */
  public synchronized TrialCluster cluster() {
    return Objects.requireNonNull(cluster, "it was started");
  }

  /** Addresses "host:port" of all nodes, of node 1 first. */
  public List<String> addresses() {
    return cluster().addresses();
  }

  /** The process of a node, 1 to the number of nodes. */
  public long pid(int node) {
    return cluster().pid(node);
  }

  /** Throws if a node has ended that nobody killed. */
  public void requireRunning() throws IOException {
    TrialCluster.Fall fall = cluster().fallen();
    if (fall != null) {
      throw new IOException(
          "node " + fall.node() + " ended: " + String.join(" / ", fall.lastWords()));
    }
  }

  /** The directory, on the file system of the nodes' data. */
  public Path directory() {
    return root;
  }

  private void endWithProcess(PrintStream err) {
    try {
      end();
    } catch (IOException failed) {
      err.println("apex: '" + root + "' could not be deleted: " + failed);
    }
  }

  /**
   * Works once; a second caller waits until the first is done. There are two if the process gets a
   * signal: the shutdown hook, and the command, which fails without its cluster.
   */
  private synchronized void end() throws IOException {
    if (ended) {
      return;
    }
    ended = true;
    if (cluster != null) {
      cluster.close();
    }
    Wipe.delete(List.of(root)); // also what its user keeps in it: it was made for this cluster
  }

  /** Ends the nodes and deletes what they wrote. */
  @Override
  public void close() throws IOException {
    end();
    ShutdownHooks.remove(onExit);
  }
}
