package io.apexkv.cli.local;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.LocalEtcd;
import io.apexkv.cli.status.ClusterViews;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Which nodes a command works on, as the user names them. */
sealed interface NodeChoice {

  /** Every node. */
  record All() implements NodeChoice {}

  /** The node that leads; of several groups, the one that leads most. */
  record Leader() implements NodeChoice {}

  /** One node. */
  record One(int node) implements NodeChoice {}

  /**
   * Reads {@code all}, {@code leader}, {@code 2} or {@code node-2}.
   *
   * @throws UserMistake if it is none of them
   */
  static NodeChoice parse(String text) {
    String word = text.toLowerCase(Locale.ROOT);
    if (word.equals("all")) {
      return new All();
    }
    if (word.equals("leader")) {
      return new Leader();
    }
    String number = word.startsWith("node-") ? word.substring("node-".length()) : word;
    if (!number.matches("[1-9][0-9]{0,4}")) {
      throw new UserMistake(
          "'" + text + "' is not a node: expected a node's number, 'leader' or 'all'.",
          "To see the nodes: ./apex status");
    }
    return new One(Integer.parseInt(number));
  }

  /**
   * Whether a word names the etcd endpoint in place of nodes.
   *
   * @throws UserMistake if it does, but the cluster has none
   */
  static boolean isEndpoint(String text, ClusterFiles files) throws IOException {
    boolean isNamed = text.equalsIgnoreCase(LocalEtcd.NAME);
    if (isNamed && new LocalEtcd(files).saved().isEmpty()) {
      throw new UserMistake(
          "the local cluster has no etcd endpoint.", "To start one: ./apex up --etcd");
    }
    return isNamed;
  }

  /**
   * The numbers of the nodes that are meant now.
   *
   * @throws UserMistake if the cluster has no such node, or nobody leads
   */
  default List<Integer> resolve(ClusterFiles files, LocalCluster cluster) throws IOException {
    return switch (this) {
      case All() -> cluster.ids();
      case One(int node) -> {
        if (!cluster.ids().contains(node)) {
          throw new UserMistake(
              "there is no node "
                  + node
                  + ": the local cluster has "
                  + Amounts.numbered("node", cluster.ids())
                  + ".",
              "To see them: ./apex status");
        }
        yield List.of(node);
      }
      case Leader() -> List.of(leaderOf(ClusterViews.local(files, cluster)));
    };
  }

  private static int leaderOf(ClusterView view) {
    int[] led = new int[view.nodes().getLast().node() + 1];
    int most = 0;
    for (long group = 1; group <= view.groups(); group++) {
      int leader = view.leaderOf(group);
      if (leader != 0 && ++led[leader] > led[most]) {
        most = leader;
      }
    }
    if (most == 0) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "there is no leader now: no node has a majority.",
          "To see why: ./apex status");
    }
    return most;
  }
}
