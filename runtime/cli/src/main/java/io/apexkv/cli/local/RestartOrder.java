package io.apexkv.cli.local;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.NodeView;
import io.apexkv.client.core.ClusterDescription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The order in which nodes restart without downtime. First come all nodes that do not serve, at the
 * same time. Then the others follow one by one. The node that leads most groups is the last, so
 * that leadership moves only once.
 */
final class RestartOrder {

  private RestartOrder() {}

  /**
   * The steps; each begins when the nodes of the one before take part again.
   *
   * @param view the cluster as it is
   * @param chosen numbers of the nodes to restart
   */
  static List<List<Integer>> steps(ClusterView view, List<Integer> chosen) {
    List<Integer> idle = new ArrayList<>();
    List<NodeView> serving = new ArrayList<>();
    for (NodeView node : view.nodes()) {
      if (!chosen.contains(node.node()) || !view.expects(node.node())) {
        continue;
      }
      if (node.isServing()) {
        serving.add(node);
      } else {
        idle.add(node.node());
      }
    }
    serving.sort(Comparator.comparingInt(RestartOrder::groupsLed)); // keeps equals in their order
    List<List<Integer>> steps = new ArrayList<>();
    if (!idle.isEmpty()) {
      steps.add(idle);
    }
    serving.forEach(node -> steps.add(List.of(node.node())));
    return steps;
  }

  private static int groupsLed(NodeView node) {
    ClusterDescription told = node.description();
    return told == null ? 0 : ClusterView.ledBy(told).size();
  }

  /**
   * Nodes that must come back before {@code node} can restart without an outage: the nodes that
   * serve now are no majority of some group without it.
   *
   * @return empty if the cluster goes on without {@code node}, does not serve anyway, or has too
   *     few nodes to spare one
   */
  static List<Integer> missingFor(int node, ClusterView view) {
    List<Integer> missing = new ArrayList<>();
    List<Integer> serving = new ArrayList<>();
    for (NodeView other : view.nodes()) {
      if (other.node() != node && view.expects(other.node())) {
        (other.isServing() ? serving : missing).add(other.node());
      }
    }
    boolean isNeeded = view.health().isAvailable() && !view.quorums().isMajorityOfAll(serving);
    return isNeeded ? missing : List.of();
  }
}
