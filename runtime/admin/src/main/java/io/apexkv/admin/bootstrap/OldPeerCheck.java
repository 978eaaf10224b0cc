package io.apexkv.admin.bootstrap;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import java.util.List;

/**
 * Guards the conversion of a directory from below the oldest level. The kernel withholds its
 * entries from a peer that announces a lower level. But version 0.3.0 announces level 4 in any
 * cluster, and would pass them on to a server that can't read them.
 */
final class OldPeerCheck {

  private OldPeerCheck() {}

  /** Refuses the start while such a peer runs. */
  static void run(NodeSettings settings, List<String> peers) throws StartRefused {
    for (String address : peers) {
      var peer = new AdminClient(NodeDialer.of(settings.tls()), address, PeerState.PATIENCE);
      if (peer.tryCall(NodeConnection::map).filter(OldPeerCheck::isAheadOfCluster).isPresent()
          && peer.tryInfo().filter(info -> info.get("oldest_level").isEmpty()).isPresent()) {
        throw new StartRefused(
            address + " still runs version 0.3.0, in a cluster below level 4.",
            "Stop all nodes of the old versions, and then start this one again.");
      }
    }
  }

  private static boolean isAheadOfCluster(MapReport report) {
    return report.programLevel() >= ClusterLevel.OLDEST
        && report.map().level() < ClusterLevel.OLDEST;
  }
}
