package io.apexkv.tools.trial;

import io.apexkv.admin.MapClient;
import io.apexkv.admin.health.ClusterLag;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.KeyspaceSurvey;
import io.apexkv.admin.health.NodeView;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.ring.Rebalancer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Changes the servers of a {@link TrialCluster}, as an operator would. Each method waits for its
 * result, and throws a {@link UserMistake} if that takes too long.
 */
public final class TrialChanges {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final long POLL_MILLIS = 200;

  private final TrialCluster cluster;

  /** For a cluster that runs. */
  public TrialChanges(TrialCluster cluster) {
    this.cluster = cluster;
  }

  /** The ids of the servers that have not left and are not lost. */
  public List<Integer> servers() throws IOException {
    return serversOf(cluster.view());
  }

  private static List<Integer> serversOf(ClusterView view) {
    return view.nodes().stream().map(NodeView::node).filter(view::expects).toList();
  }

  /** Adds a server, and answers its id when it serves. Its replicas may come later. */
  public int join() throws IOException, InterruptedException {
    return add(0);
  }

  private int add(int predecessor) throws IOException, InterruptedException {
    int node = cluster.add(predecessor);
    await("server " + node + " did not begin to serve", view -> view.takePart(List.of(node)));
    return node;
  }

  /** Makes a server leave, and waits until its process has ended by itself. */
  public void leave(int node) throws IOException, InterruptedException {
    cluster.expectToLeave(node);
    new MapClient(cluster.presentAddresses(), LIMIT).change(new MapChange.Leave(node));
    await("server " + node + " did not leave", view -> cluster.hasLeft(node));
  }

  /** Declares a killed server lost, adds another at its address, and answers the id of that. */
  public int replace(int node) throws IOException, InterruptedException {
    await("server " + node + " was not declared lost", view -> declareLost(node));
    int successor = add(node);
    await(
        "server " + node + " was not removed",
        view -> view.map() != null && view.node(node) == null);
    return successor;
  }

  /** The cluster refuses this until it has noticed that the server is silent. */
  private boolean declareLost(int node) {
    try {
      new MapClient(cluster.presentAddresses(), LIMIT).change(new MapChange.Replace(node));
      return true;
    } catch (UserMistake failed) {
      if (failed.exitCode() != ExitCodes.WRONG_USE) {
        throw failed;
      }
      return false;
    }
  }

  /** Sets a server's weight, waits for the moves, and returns the number of its partitions. */
  public long reweigh(int node, int virtualNodes) throws IOException, InterruptedException {
    new MapClient(cluster.presentAddresses(), LIMIT)
        .change(new MapChange.Relabel(node, "", virtualNodes));
    await(
        "server " + node + " did not get its weight",
        view ->
            view.map() != null
                && view.map().servers().stream()
                    .anyMatch(row -> row.id() == node && row.virtualNodes() == virtualNodes));
    return awaitRest().partitions().stream().filter(group -> group.hasServer(node)).count();
  }

  /** Stops a server cleanly, starts it, and waits until it has caught up. */
  public void restart(int node) throws IOException, InterruptedException {
    cluster.stop(node);
    cluster.start(node);
    ClusterLag lag = new ClusterLag();
    await(
        "server " + node + " did not come back",
        view ->
            view.takePart(serversOf(view))
                && lag.haveCaughtUp(view, view.withoutFullDisks(List.of(node))));
  }

  /** Waits until all servers take part and the cluster has no move left, and answers the map. */
  public ClusterMap awaitRest() throws IOException, InterruptedException {
    ClusterView view = await("the replicas did not come to rest", TrialChanges::isAtRest);
    return Objects.requireNonNull(view.map());
  }

  private static boolean isAtRest(ClusterView view) {
    ClusterMap map = view.map();
    return map != null
        && view.health().whole()
        && map.isSettled()
        && KeyspaceSurvey.isAtRest(map, server -> Liveness.READY)
        && Rebalancer.next(map, server -> Liveness.READY).equals(map);
  }

  private ClusterView await(String failure, Predicate<ClusterView> goal)
      throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      ClusterView view = cluster.view();
      if (goal.test(view)) {
        return view;
      }
      if (cluster.fallen() != null) {
        throw new UserMistake(ExitCodes.FAILED, failure + ",", "because a node has ended");
      }
      if (System.nanoTime() - endNanos >= 0) {
        throw new UserMistake(ExitCodes.FAILED, failure, "within " + LIMIT.toSeconds() + " s");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }
}
