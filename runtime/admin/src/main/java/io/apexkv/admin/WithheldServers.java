package io.apexkv.admin;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import java.io.IOException;
import java.util.List;

/**
 * The servers that a moved node omits from its description, because they have not connected since
 * its start. They are still members, but a copy's original may answer at their addresses.
 */
public final class WithheldServers {
  private WithheldServers() {}

  /** Compares a node's description with its map. */
  public static List<Member> of(ClusterDescription description, ClusterMap map) {
    ServerRow own = map.server(description.node());
    if (own == null || !own.hasMoved()) {
      return List.of();
    }
    return map.servers().stream()
        .filter(row -> description.addressOf(row.id()) == null)
        .map(row -> new Member(row.id(), row.address()))
        .toList();
  }

  /**
   * Fetches the described node's map.
   *
   * @throws IOException if the node fails to report its map, so that the servers are unknown
   */
  public static List<Member> of(ClusterDescription description, NodeConnection node)
      throws IOException {
    return of(description, node.map().map());
  }
}
