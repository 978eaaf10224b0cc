package io.apexkv.cli.status;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.client.core.Address;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.map.ClusterMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;

/**
 * Which cluster a node is of, for commands that talk to several nodes. Unlike for a client, a
 * cluster stays the same when it is refounded: then only its lineage tells.
 */
public final class NodeOrigin {

  private final String address;
  private final ClusterDescription told;
  private final ToldIdentity identity;

  private final ToLongFunction<String> lineageAt;

  /** 0 while it is not known. */
  private long lineage;

  /**
   * @param lineageAt asks an address; 0 if no lineage is known there
   */
  NodeOrigin(
      String address, ClusterDescription told, long lineage, ToLongFunction<String> lineageAt) {
    this.address = address;
    this.told = told;
    this.identity = ToldIdentity.of(told);
    this.lineage = lineage;
    this.lineageAt = lineageAt;
  }

  /** That of a node which has described itself. */
  public static NodeOrigin of(String address, ClusterDescription told) {
    return new NodeOrigin(address, told, 0, NodeOrigin::askForLineage);
  }

  /** That of a node which has also told its map. */
  public static NodeOrigin of(String address, ClusterDescription told, ClusterMap map) {
    return new NodeOrigin(address, told, map.identity().lineage(), NodeOrigin::askForLineage);
  }

  private static long askForLineage(String address) {
    return AdminClient.of(address, ClusterView.PATIENCE)
        .tryCall(NodeConnection::map)
        .map(report -> report.map().identity().lineage())
        .orElse(0L);
  }

  /** Whether the node knows if its cluster has an incarnation, and which. */
  public boolean isSure() {
    return identity.isSure();
  }

  /** Whether the two nodes say that they are of different clusters. */
  public boolean differsFrom(NodeOrigin other) {
    if (identity.agreesWith(other.identity)) {
      return false;
    }
    long own = hasIdOf(other) ? lineage() : 0;
    return own == 0 || own != other.lineage();
  }

  /** A node that had none is asked again, because its cluster gets one when the level rises. */
  private long lineage() {
    if (lineage == 0) {
      lineage = lineageAt.applyAsLong(address);
    }
    return lineage;
  }

  private boolean hasIdOf(NodeOrigin other) {
    return ClusterView.idOf(told).equals(ClusterView.idOf(other.told));
  }

  /**
   * Asks addresses that a user gave, all at once; answers stand in the same order.
   *
   * @throws UserMistake if one is not an address, or they are of different clusters
   */
  static List<NodeProbe.Answer> askOneCluster(List<String> addresses, Duration patience) {
    for (String address : addresses) {
      String problem = Address.problem(address);
      if (problem != null) {
        throw new UserMistake(problem + ".", "Give the address of a node's client port.");
      }
    }
    long beganNanos = System.nanoTime();
    while (true) {
      List<NodeProbe.Answer> answers = NodeProbe.askAll(addresses, patience);
      List<NodeOrigin> pair = twoThatDiffer(addresses, answers);
      if (pair.isEmpty()) {
        return answers;
      }
      long waitedNanos = System.nanoTime() - beganNanos;
      if (pair.getFirst().identity.staysApartFrom(pair.getLast().identity, waitedNanos)) {
        throw pair.getFirst().disagreementWith(pair.getLast());
      }
      LockSupport.parkNanos(Reachable.RETRY_TIME.toNanos());
    }
  }

  private static List<NodeOrigin> twoThatDiffer(
      List<String> addresses, List<NodeProbe.Answer> answers) {
    List<NodeOrigin> earlier = new ArrayList<>();
    for (int i = 0; i < answers.size(); i++) {
      if (answers.get(i) instanceof NodeProbe.Answer.Described(ClusterDescription told)) {
        NodeOrigin origin = of(addresses.get(i), told);
        for (NodeOrigin other : earlier) {
          if (other.differsFrom(origin)) {
            return List.of(other, origin);
          }
        }
        earlier.add(origin);
      }
    }
    return List.of();
  }

  private UserMistake disagreementWith(NodeOrigin other) {
    String id = ClusterView.idOf(told);
    return new UserMistake(
        address
            + " and "
            + other.address
            + " are of different clusters"
            + (hasIdOf(other)
                ? ", although both have the id " + id
                : ": " + id + " and " + ClusterView.idOf(other.told))
            + ".",
        "Give only the addresses of one. 'apex status ADDRESS' shows the servers of each.");
  }
}
