package io.apexkv.admin.bootstrap;

import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.MapReport;
import java.io.IOException;
import java.time.Duration;

/** What answers at the address of another founder. */
sealed interface PeerState {

  Duration PATIENCE = Duration.ofSeconds(2);

  /** The founder that was asked. */
  Member peer();

  /** A node with an empty directory. */
  record Empty(Member peer, Founder founder) implements PeerState {}

  /**
   * A server of some cluster.
   *
   * @param map null if it has none yet, or if it calls itself by another address: then an old DNS
   *     entry may have led to a stranger
   */
  record Serving(Member peer, ClusterId cluster, @Nullable MapReport map) implements PeerState {}

  /** Nothing, or nothing that speaks like a node. */
  record Absent(Member peer) implements PeerState {}

  static PeerState of(NodeDialer dialer, Member peer) {
    try (NodeConnection node = dialer.connection(peer.address(), PATIENCE)) {
      ClusterDescription told = node.describe();
      boolean hasMap =
          told.state() == ClusterDescription.State.SERVING
              && told.incarnation() != ClusterDescription.NOT_KNOWN_YET
              && peer.address().equals(told.addressOf(told.node()));
      ClusterId cluster = new ClusterId(told.clusterHigh(), told.clusterLow());
      return new Serving(peer, cluster, hasMap ? node.map() : null);
    } catch (IOException noServer) {
      return FounderPort.ask(dialer, peer.address(), PATIENCE)
          .<PeerState>map(founder -> new Empty(peer, founder))
          .orElse(new Absent(peer));
    }
  }
}
