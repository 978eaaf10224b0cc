package io.apexkv.cli.process;

import io.apexkv.cli.config.MachineMemory;
import io.apexkv.cli.config.NodeOptions;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Member;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import java.util.List;

/** Checks that the nodes of a local cluster could start, before any settings are saved. */
public final class Rehearsal {

  private Rehearsal() {}

  /**
   * Makes the same checks as a node at its start. All nodes have the same settings.
   *
   * @throws UserMistake if a node would refuse its settings
   */
  public static void requireStart(ClusterFiles files, LocalCluster cluster) {
    List<Member> members = cluster.members();
    members = members.subList(0, Math.min(members.size(), Config.MAX_FOUNDERS));
    int node = members.getFirst().node();
    NodeSettings plain =
        NodeSettings.of(node, LocalCluster.HOST, cluster.port(node), members, files.data(node));
    NodeSettings settings = NodeOptions.of(cluster.nodeOptions()).applyTo(plain);
    ClusterId id = ClusterId.parse(cluster.id());
    try {
      Node.rehearse(settings, id, cluster.groups());
    } catch (StartRefused refused) {
      throw new UserMistake(refused.problem(), refused.remedy());
    }
  }

  /**
   * Checks that the machine has enough memory if every node uses all of its {@code --memory}. The
   * default is not checked: a node takes memory only as it needs it, so a small machine may try.
   *
   * @throws UserMistake if the machine has less memory
   */
  public static void requireMemory(LocalCluster cluster) {
    long machine = MachineMemory.detect().bytes();
    long node = NodeOptions.of(cluster.nodeOptions()).memoryBytes();
    if (node > machine / cluster.nodes()) {
      throw new UserMistake(
          "--memory is "
              + Amounts.bytes(node)
              + " for each of "
              + Amounts.count(cluster.nodes(), "node")
              + ", but this machine has "
              + Amounts.bytes(machine)
              + " for all of them.",
          "Give at most --memory " + ((machine / cluster.nodes()) >> 20) + "m.");
    }
  }
}
