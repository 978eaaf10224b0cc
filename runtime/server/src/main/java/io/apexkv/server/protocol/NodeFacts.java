package io.apexkv.server.protocol;

import java.util.List;

/**
 * What a node knows of itself at one moment, for its Redis port.
 *
 * @param level of the cluster, by this node's map
 * @param awaitsLevel whether the node has just started, and expects a map with a higher level
 * @param isLoading whether it still reads its log
 * @param syncs whether a write is on disks when it is answered
 * @param hasClusterKey whether it was started with one
 * @param isExposed whether strangers on other machines could use it
 * @param keyspaces the names of the quorum keyspaces
 */
public record NodeFacts(
    int node,
    int port,
    int level,
    boolean awaitsLevel,
    boolean isLoading,
    boolean syncs,
    boolean hasClusterKey,
    boolean isExposed,
    boolean requiresPeerTls,
    long upSeconds,
    long clients,
    int mostClients,
    long usedMemoryBytes,
    long memoryBytes,
    List<String> keyspaces) {

  /** Of a port without a node behind it, at this level. */
  static NodeFacts atLevel(int level) {
    return new NodeFacts(
        0, 0, level, false, false, true, false, false, false, 0, 0, 0, 0, 0, List.of());
  }
}
