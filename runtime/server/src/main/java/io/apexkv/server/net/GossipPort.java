package io.apexkv.server.net;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.log.NodeLogger;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * A node's UDP port. It seals the kernel's datagrams, and gives the kernel only authentic ones. It
 * never waits and never fails: a datagram that can't be sent is lost.
 */
public final class GossipPort implements Closeable {

  private static final Logger LOG = NodeLogger.of(GossipPort.class);

  /** A server's UDP port is its TCP port plus this. */
  public static final int PORT_OFFSET = 1000;

  private static final int MAX_PORT = 65_535;
  private static final int MAX_DATAGRAM_BYTES = 1400 + DatagramSeal.OVERHEAD_BYTES;

  /** Bounds the time that a flood takes from one batch. */
  private static final int READS_AT_ONCE = 32;

  private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final DatagramChannel channel;
  private final DatagramSeal seal;
  private final Map<Integer, GossipPeer> peers = new HashMap<>();
  private final ByteBuffer[] received = new ByteBuffer[READS_AT_ONCE];
  private final SocketAddress[] sources = new SocketAddress[READS_AT_ONCE];
  private final ByteBuffer opened = ByteBuffer.allocate(MAX_DATAGRAM_BYTES);
  private final ByteBuffer sealed = ByteBuffer.allocate(MAX_DATAGRAM_BYTES);
  private int receivedCount;
  private long nextWarningNanos;

  private GossipPort(DatagramChannel channel, DatagramSeal seal, int node, List<Member> members) {
    this.channel = channel;
    this.seal = seal;
    for (int i = 0; i < received.length; i++) {
      received[i] = ByteBuffer.allocate(MAX_DATAGRAM_BYTES);
    }
    for (Member member : members) {
      String address = member.hasAddress() ? udpOf(member.address()) : "";
      if (member.node() != node && address != null) {
        peers.put(member.node(), new GossipPeer(new PeerAddress(address)));
      }
    }
    seal.seal(node, opened, 0, 0, sealed); // loads the ciphers now, and not in the event loop
    seal.open(sealed, opened.array());
  }

  /**
   * Binds the UDP port that belongs to a TCP address.
   *
   * @param members the servers whose addresses are known; others are learned from their datagrams
   * @param bootCounter of this process
   * @throws IOException with a sentence that says why this node can't gossip, and what to do
   */
  public static GossipPort open(
      InetSocketAddress tcp,
      ClusterKeys keys,
      ClusterId cluster,
      int node,
      List<Member> members,
      long bootCounter)
      throws IOException {
    if (!keys.isSecret() && !tcp.getAddress().isLoopbackAddress()) {
      throw new IOException(
          "without a key, only loopback addresses gossip. Give all servers one --cluster-key.");
    }
    int port = tcp.getPort() + PORT_OFFSET;
    if (port > MAX_PORT) {
      throw new IOException(
          "there is no UDP port "
              + port
              + ". Give a --port up to "
              + (MAX_PORT - PORT_OFFSET)
              + ".");
    }
    DatagramChannel channel = DatagramChannel.open();
    try {
      channel.configureBlocking(false);
      channel.bind(new InetSocketAddress(tcp.getAddress(), port));
    } catch (IOException refused) {
      channel.close();
      throw new IOException(
          "UDP port " + port + " is not free (" + refused.getMessage() + "). Free it, and restart.",
          refused);
    }
    return new GossipPort(
        channel, new DatagramSeal(keys, cluster, node, bootCounter), node, members);
  }

  /** The UDP address that belongs to a TCP address; null if there is no such port. */
  private static @Nullable String udpOf(String tcp) {
    int colon = tcp.lastIndexOf(':');
    int port = Integer.parseInt(tcp.substring(colon + 1)) + PORT_OFFSET;
    return port <= MAX_PORT ? tcp.substring(0, colon) + ":" + port : null;
  }

  /** The map has a new TCP address of a server. */
  void moved(int server, String tcp) {
    GossipPeer peer = peers.get(server);
    String address = udpOf(tcp);
    if (peer != null && address != null) {
      peer.movedTo(address);
    }
  }

  void register(Selector selector) throws IOException {
    channel.register(selector, SelectionKey.OP_READ, this);
  }

  /** Reads what has come, before the batch's time is sampled. */
  void read() {
    try {
      while (receivedCount < received.length) {
        SocketAddress source = channel.receive(received[receivedCount].clear());
        if (source == null) {
          return;
        }
        received[receivedCount].flip();
        sources[receivedCount++] = source;
      }
    } catch (IOException failed) {
      LOG.debug("a datagram can't be read: {}", failed.toString());
    }
  }

  /** Hands over what was read. */
  void deliver(Inputs kernel, long nowNanos) {
    for (int i = 0; i < receivedCount; i++) {
      ByteBuffer datagram = received[i];
      int length = seal.open(datagram, opened.array());
      if (length < 0) {
        warnOfStranger(sources[i], nowNanos);
        continue;
      }
      int sender = DatagramSeal.sender(datagram);
      GossipPeer peer = peers.computeIfAbsent(sender, _ -> new GossipPeer(null));
      if (peer.admits(
          nowNanos, DatagramSeal.boot(datagram), DatagramSeal.number(datagram), sources[i])) {
        kernel.datagram(nowNanos, sender, opened, 0, length);
      }
    }
    receivedCount = 0;
  }

  private void warnOfStranger(SocketAddress source, long nowNanos) {
    if (nowNanos >= nextWarningNanos) {
      nextWarningNanos = nowNanos + WARNING_PAUSE_NANOS;
      LOG.warn(
          "a datagram from {} is dropped: it has another --cluster-key, or is not for this server",
          source);
    }
  }

  void send(int server, ByteBuffer payload, int offset, int length, long nowNanos) {
    GossipPeer peer = peers.get(server);
    SocketAddress address = peer == null ? null : peer.address(nowNanos);
    if (address == null) {
      return;
    }
    seal.seal(server, payload, offset, length, sealed);
    try {
      channel.send(sealed, address);
    } catch (IOException | UnsupportedAddressTypeException failed) {
      LOG.debug("a datagram to {} can't be sent: {}", address, failed.toString());
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
