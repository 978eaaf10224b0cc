package io.apexkv.admin.bootstrap;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.WithheldServers;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.server.net.ClientRoutes;
import io.apexkv.server.net.PeerLocations;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds peers that have moved, before the cluster map has their addresses.
 *
 * @param local where this process reaches its node
 * @param seeds the other members' addresses in the configuration
 */
record PeerLocator(NodeDialer dialer, String local, List<String> seeds) {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

  /**
   * Asks the seeds for their ids, because without a quorum no server can announce a new address.
   * Returns true once this node is announced, knows a leader, and lacks no address.
   */
  boolean locate(PeerLocations locations, boolean isMoving) {
    try (NodeConnection node = dialer.connection(local, RESPONSE_TIMEOUT)) {
      ClusterDescription self = node.describe();
      if (!isMoving && !awaitsMap(self) && knowsLeaderAndPeers(self, node.map())) {
        locations.forgetFound();
        return true;
      }
      HandshakeClaim claim = awaitsMap(self) ? null : node.claim();
      List<Integer> ids =
          AdminClient.fanOut(
              seeds,
              seed ->
                  new AdminClient(dialer, seed, RESPONSE_TIMEOUT)
                      .tryCall(other -> peerIdOf(self, claim, other))
                      .orElse(0));
      locations.forgetFound();
      for (int i = 0; i < ids.size(); i++) {
        locations.found(ids.get(i), seeds.get(i));
      }
      return false;
    } catch (IOException recovering) {
      return false;
    }
  }

  /**
   * After this node's move, reopens the routes to connected peers that have stayed at unlisted
   * addresses. Returns true once no route is closed.
   */
  boolean reopenRoutes(ClientRoutes routes, int self, String newAddress) {
    routes
        .closedAddresses()
        .forEach(
            (server, address) -> {
              if (routes.isConnected(server) && knowsMove(address, self, newAddress)) {
                routes.reopen(address);
              }
            });
    return routes.closedAddresses().isEmpty();
  }

  /** The original of a copied peer never learns this node's new address. */
  private boolean knowsMove(String peer, int self, String newAddress) {
    return new AdminClient(dialer, peer, RESPONSE_TIMEOUT)
        .tryCall(NodeConnection::map)
        .map(report -> report.map().server(self))
        .filter(row -> row.hasMoved() && row.address().equals(newAddress))
        .isPresent();
  }

  private boolean knowsLeaderAndPeers(ClusterDescription self, MapReport report) {
    return report.mapLeader() != 0
        && Stream.concat(self.members().stream(), WithheldServers.of(self, report.map()).stream())
            .filter(one -> one.node() != self.node())
            .allMatch(
                one -> seeds.contains(one.address()) || report.connected().contains(one.node()));
  }

  /**
   * The id of a seed; 0 if it is in another cluster. If either side awaits its map, only the peer
   * handshake can compare the claims.
   */
  private static int peerIdOf(
      ClusterDescription self, @Nullable HandshakeClaim claim, NodeConnection seed)
      throws IOException {
    ClusterDescription other = seed.describe();
    boolean isPeer =
        (claim == null || awaitsMap(other))
            ? hasSameId(self, other)
            : wouldConnect(self, claim, seed);
    return isPeer ? other.node() : 0;
  }

  /**
   * Whether a joined server has read its log, but has no committed map that includes it. It refuses
   * GET_MAP and GET_CLAIM until the leader reaches it.
   */
  static boolean awaitsMap(ClusterDescription node) {
    return node.state() == ClusterDescription.State.RECOVERING && node.bootCounter() > 0;
  }

  /** Whether a node is in this server's cluster, and not in another cluster or a clone. */
  static boolean wouldConnect(ClusterDescription self, HandshakeClaim claim, NodeConnection node)
      throws IOException {
    return hasSameId(self, node.describe()) && claim.rejectionReason(node.claim()).isEmpty();
  }

  private static boolean hasSameId(ClusterDescription one, ClusterDescription other) {
    return one.clusterHigh() == other.clusterHigh() && one.clusterLow() == other.clusterLow();
  }
}
