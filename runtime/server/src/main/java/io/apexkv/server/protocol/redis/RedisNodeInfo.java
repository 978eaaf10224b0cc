package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.Compatibility;
import io.apexkv.server.access.PeerPortRisk;
import java.util.List;

/**
 * A snapshot of a node's status, for its Redis port.
 *
 * @param level the cluster level in this node's map
 * @param balancesLeaders whether the node transfers partitions to their planned leaders
 * @param crossPartitionTransactions whether the policy in this node's map allows them
 * @param awaitsPolicy whether the node has just started, and its map may be outdated
 * @param isLoading whether the node is still replaying its log
 * @param syncs whether writes are durable when they are acknowledged
 * @param hasClusterKey whether the node was started with a cluster key
 * @param isExposed whether unauthenticated clients on other machines could use the node
 * @param keyspaces the names of the quorum keyspaces
 * @param bootstrapPeers the founders with which the node could found a new cluster
 * @param etcdKeyspace the keyspace of an {@code as-etcd} member; else empty
 */
public record RedisNodeInfo(
    int node,
    int port,
    int level,
    boolean balancesLeaders,
    boolean crossPartitionTransactions,
    boolean awaitsPolicy,
    boolean isLoading,
    boolean syncs,
    boolean hasClusterKey,
    boolean isExposed,
    boolean requiresPeerTls,
    boolean requiresClientCertificates,
    long upSeconds,
    long clients,
    int maxClients,
    long usedMemoryBytes,
    long memoryBytes,
    List<String> keyspaces,
    List<String> bootstrapPeers,
    String etcdKeyspace,
    PeerPortRisk peerPortRisk) {

  /** A placeholder for a port without a node. */
  public static final RedisNodeInfo NONE =
      new RedisNodeInfo(
          0,
          0,
          Compatibility.PROGRAM_LEVEL,
          false,
          false,
          false,
          false,
          true,
          false,
          false,
          false,
          false,
          0,
          0,
          0,
          0,
          0,
          List.of(),
          List.of(),
          "",
          PeerPortRisk.NONE);
}
