package io.apexkv.admin;

import io.apexkv.client.core.Address;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.map.ClusterMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;

/**
 * Identifies a node's cluster, for commands that talk to several nodes. Unlike clients, commands
 * treat a refounded cluster as the same cluster, and recognize it by its lineage.
 */
public final class ClusterAffiliation {

  private static final Duration LINEAGE_TIMEOUT = Duration.ofMillis(800);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final String address;
  private final ClusterDescription description;
  final ToldIdentity identity;

  private final ToLongFunction<String> lineageAt;

  /** 0 while it is not known. */
  private long lineage;

  /**
   * @param lineageAt asks an address; 0 if no lineage is known there
   */
  public ClusterAffiliation(
      String address,
      ClusterDescription description,
      long lineage,
      ToLongFunction<String> lineageAt) {
    this.address = address;
    this.description = description;
    this.identity = ToldIdentity.of(description);
    this.lineage = lineage;
    this.lineageAt = lineageAt;
  }

  /** Creates the affiliation from a node's description. */
  public static ClusterAffiliation of(String address, ClusterDescription description) {
    return new ClusterAffiliation(address, description, 0, ClusterAffiliation::askForLineage);
  }

  /** Creates the affiliation from a node's description and cluster map. */
  public static ClusterAffiliation of(
      String address, ClusterDescription description, ClusterMap map) {
    return new ClusterAffiliation(
        address, description, map.identity().lineage(), ClusterAffiliation::askForLineage);
  }

  /** The id of the cluster that a node belongs to. */
  public static String idOf(ClusterDescription description) {
    return new ClusterId(description.clusterHigh(), description.clusterLow()).toString();
  }

  private static long askForLineage(String address) {
    return AdminClient.of(address, LINEAGE_TIMEOUT)
        .tryCall(NodeConnection::map)
        .map(report -> report.map().identity().lineage())
        .orElse(0L);
  }

  /** Whether the node knows if its cluster has an incarnation, and which. */
  public boolean isSure() {
    return identity.isSure();
  }

  /** Whether the two nodes say that they are of different clusters. */
  public boolean differsFrom(ClusterAffiliation other) {
    if (identity.agreesWith(other.identity)) {
      return false;
    }
    long own = hasIdOf(other) ? lineage() : 0;
    return own == 0 || own != other.lineage();
  }

  /** Fetches an unknown lineage again, because a cluster gets its lineage with its first map. */
  private long lineage() {
    if (lineage == 0) {
      lineage = lineageAt.applyAsLong(address);
    }
    return lineage;
  }

  private boolean hasIdOf(ClusterAffiliation other) {
    return idOf(description).equals(idOf(other.description));
  }

  /**
   * Probes user-supplied addresses in parallel, and returns the results in the same order.
   *
   * @throws UserMistake if an address is invalid, or the nodes are in different clusters
   */
  public static List<NodeProbe.Answer> askOneCluster(List<String> addresses, Duration timeout) {
    for (String address : addresses) {
      String problem = Address.problem(address);
      if (problem != null) {
        throw new UserMistake(problem + ".", "Give the address of a node's client port.");
      }
    }
    long beganNanos = System.nanoTime();
    while (true) {
      List<NodeProbe.Answer> answers = NodeProbe.askAll(addresses, timeout);
      List<ClusterAffiliation> pair = twoThatDiffer(addresses, answers);
      if (pair.isEmpty()) {
        return answers;
      }
      long waitedNanos = System.nanoTime() - beganNanos;
      if (pair.getFirst().identity.staysApartFrom(pair.getLast().identity, waitedNanos)) {
        throw pair.getFirst().disagreementWith(pair.getLast());
      }
      LockSupport.parkNanos(RETRY_PAUSE.toNanos());
    }
  }

  private static List<ClusterAffiliation> twoThatDiffer(
      List<String> addresses, List<NodeProbe.Answer> answers) {
    List<ClusterAffiliation> earlier = new ArrayList<>();
    for (int i = 0; i < answers.size(); i++) {
      if (answers.get(i) instanceof NodeProbe.Answer.Described(ClusterDescription description)) {
        ClusterAffiliation origin = of(addresses.get(i), description);
        for (ClusterAffiliation other : earlier) {
          if (other.differsFrom(origin)) {
            return List.of(other, origin);
          }
        }
        earlier.add(origin);
      }
    }
    return List.of();
  }

  private UserMistake disagreementWith(ClusterAffiliation other) {
    String id = idOf(description);
    return new UserMistake(
        address
            + " and "
            + other.address
            + " are of different clusters"
            + (hasIdOf(other)
                ? ", although both have the id " + id
                : ": " + id + " and " + idOf(other.description))
            + ".",
        "Give only the addresses of one. 'apex status ADDRESS' shows the servers of each.");
  }
}
