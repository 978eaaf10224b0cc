package io.apexkv.cli.status;

import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.ClusterDiscovery;
import io.apexkv.admin.Gateways;
import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LastHalt;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.server.disk.DirectoryLock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Takes the {@link ClusterView} of the cluster that a user has selected. */
public final class ClusterViews {

  private ClusterViews() {}

  /**
   * Looks at the processes of a local cluster and asks every node. If some have left or are lost,
   * this notes it in their directories, so that no later command starts them.
   */
  public static ClusterView local(ClusterFiles files, LocalCluster cluster) throws IOException {
    return local(files, cluster, ClusterView.PATIENCE);
  }

  /** Looks at a local cluster, with a given response timeout. */
  public static ClusterView local(ClusterFiles files, LocalCluster cluster, Duration timeout)
      throws IOException {
    Map<Integer, NodeProcess> processes = new TreeMap<>();
    Map<Integer, String> running = new TreeMap<>();
    Map<Integer, String> all = new TreeMap<>();
    for (int node : cluster.ids()) {
      all.put(node, cluster.address(node));
      NodeProcess process = files.pid(node).living();
      if (process != null) {
        processes.put(node, process);
        running.put(node, cluster.address(node));
      }
    }
    // Our own processes come first, because they define the cluster's identity.
    ClusterView view =
        ClusterView.of(
            new ClusterDiscovery(timeout).expecting(cluster.id()).ask(running).ask(all), processes);
    if (processes.isEmpty()) {
      requireNoOriginal(view, files, cluster);
    }
    cluster.ids().stream().filter(view.quorums()::isOut).forEach(files::noteOut);
    List<ClusterView.Halt> halts =
        view.nodes().stream()
            .filter(node -> node.condition() == NodeView.Condition.DOWN)
            .<ClusterView.Halt>flatMap(node -> LastHalt.of(files, node.node()).stream())
            .toList();
    return new ClusterView(view.nodes(), view.map(), halts, view.level(), view.outdated());
  }

  /** A copy of a local cluster has the ports and the identity of its original. */
  private static void requireNoOriginal(
      ClusterView view, ClusterFiles files, LocalCluster cluster) {
    List<NodeView> answering =
        view.nodes().stream()
            .filter(node -> node.description() != null && cluster.ids().contains(node.node()))
            .toList();
    if (!answering.isEmpty()
        && answering.stream().noneMatch(node -> DirectoryLock.isHeld(files.data(node.node())))) {
      throw new UserMistake(
          "'%s' is a copy of the cluster that is running at %s."
              .formatted(ClusterFiles.shown(files.root()), answering.getFirst().address()),
          "To use the copy, stop the original first. For a separate cluster with the same data,"
              + " use 'apex backup' and 'apex restore'.");
    }
  }

  /**
   * Looks at the cluster at addresses that a user gave.
   *
   * @throws UserMistake if one is not an address, no node answers, or they are of different
   *     clusters
   */
  public static ClusterView require(List<String> addresses) {
    List<NodeProbe.Answer> answers =
        ClusterAffiliation.askOneCluster(addresses, ClusterView.PATIENCE);
    Gateways.protectLogin(addresses, answers, ClusterView.PATIENCE);
    ClusterView view = ClusterView.of(Reachable.answering(addresses, answers));
    if (view == null) {
      ConnectionErrors.requireNoRefusal(addresses, answers, ExitCodes.FAILED);
      throw new UserMistake(
          ExitCodes.FAILED,
          "no ApexKV node answers at " + String.join(", ", addresses) + ".",
          "Check that the nodes run, and that these are their addresses.");
    }
    return view;
  }
}
