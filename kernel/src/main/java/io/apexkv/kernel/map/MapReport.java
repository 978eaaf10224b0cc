package io.apexkv.kernel.map;

import io.apexkv.kernel.swim.Opinion;
import java.util.List;

/**
 * The answer to GET_MAP: the newest map that a node has, and what that node sees.
 *
 * @param version the index of the entry of group 0 that wrote the map; 0 if it is implied
 * @param mapLeader the server that leads group 0; 0 if the node knows none
 * @param connected the servers to which the node has a direct connection, ascending
 * @param opinions what its gossip says of each server, ascending; none if it has no gossip that
 *     works
 * @param programLevel the highest {@link ClusterMap#level} to which the node lets the cluster rise
 */
public record MapReport(
    long version,
    int mapLeader,
    List<Integer> connected,
    ClusterMap map,
    List<Opinion> opinions,
    int programLevel) {

  public MapReport {
    connected = List.copyOf(connected);
    opinions = List.copyOf(opinions);
  }
}
