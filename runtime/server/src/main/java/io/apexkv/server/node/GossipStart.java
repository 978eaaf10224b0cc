package io.apexkv.server.node;

import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.net.GossipPort;
import io.apexkv.server.net.ServerTransport;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Whether a node gossips. A node that can't still serves, so that is a warning and no failure.
 *
 * @param port null if it does not gossip
 * @param settings those of the node; without a port, their gossip is off
 * @param problem why it can't gossip though it should; else empty
 */
record GossipStart(@Nullable GossipPort port, NodeSettings settings, String problem)
    implements Closeable {

  static GossipStart open(NodeSettings settings, Superblock superblock) {
    Timing timing = settings.timing().with(GossipTiming.OFF);
    NodeSettings off = settings.withLimits(settings.limits(), timing, settings.memoryBytes());
    InetSocketAddress tcp = new InetSocketAddress(settings.bind(), settings.port());
    if (!settings.timing().gossip().isOn() || tcp.isUnresolved()) { // the latter ends the start
      return new GossipStart(null, off, "");
    }
    try {
      GossipPort port =
          GossipPort.open(
              tcp,
              settings.keys(),
              superblock.cluster(),
              settings.node(),
              settings.members(),
              superblock.bootCounter() + 1);
      return new GossipStart(port, settings, "");
    } catch (IOException refused) {
      return new GossipStart(null, off, String.valueOf(refused.getMessage()));
    }
  }

  void addTo(ServerTransport transport) throws IOException {
    if (port != null) {
      transport.add(port);
    }
  }

  @Override
  public void close() throws IOException {
    if (port != null) {
      port.close();
    }
  }
}
