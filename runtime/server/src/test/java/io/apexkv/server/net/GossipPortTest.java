package io.apexkv.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Member;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The UDP port of server 1, and a plain socket that plays server 4, which joined later. */
class GossipPortTest {

  private static final ClusterId CLUSTER = ClusterId.parse("5eed");
  private static final ClusterKeys KEYS = ClusterKeys.parse("0a".repeat(32));
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int PATIENCE_MILLIS = 20_000;

  private final List<String> delivered = new ArrayList<>();
  private final Inputs kernel =
      (Inputs)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {Inputs.class},
              (_, _, given) -> delivered.add(given[1] + ": " + ((ByteBuffer) given[2]).get(0)));

  private static GossipPort open(String host, int udpPort, ClusterKeys keys) throws IOException {
    InetSocketAddress tcp = new InetSocketAddress(host, udpPort - GossipPort.PORT_OFFSET);
    return GossipPort.open(tcp, keys, CLUSTER, 1, List.of(new Member(2, "127.0.0.1:65000")), 1);
  }

  private static DatagramPacket packet(DatagramSeal seal, int payload, int port) {
    ByteBuffer sealed = ByteBuffer.allocate(100);
    seal.seal(1, ByteBuffer.wrap(new byte[] {(byte) payload}), 0, 1, sealed);
    return new DatagramPacket(sealed.array(), sealed.limit(), LOOPBACK, port);
  }

  @Test
  void theKernelGetsAuthenticDatagramsOnceAndAnswersGoWhereTheyCameFrom() throws IOException {
    int free;
    try (DatagramSocket probe = new DatagramSocket(0, LOOPBACK)) {
      free = probe.getLocalPort();
    }
    try (GossipPort port = open("127.0.0.1", free, KEYS);
        DatagramSocket joiner = new DatagramSocket(0, LOOPBACK);
        Selector selector = Selector.open()) {
      port.register(selector);
      port.send(4, ByteBuffer.allocate(1), 0, 1, 0); // lost: its address is not known yet
      port.send(2, ByteBuffer.allocate(1), 0, 1, 0); // lost: it can have no UDP port
      DatagramSeal seal = new DatagramSeal(KEYS, CLUSTER, 4, 1);
      DatagramPacket first = packet(seal, 11, free);
      joiner.send(first);
      joiner.send(first);
      joiner.send(packet(new DatagramSeal(ClusterKeys.NONE, CLUSTER, 4, 9), 12, free));
      joiner.send(new DatagramPacket(new byte[0], 0, LOOPBACK, free));
      joiner.send(new DatagramPacket(new byte[9000], 9000, LOOPBACK, free));
      joiner.send(packet(seal, 13, free));
      while (!delivered.contains("4: 13")) {
        assertEquals(1, selector.select(_ -> port.read(), PATIENCE_MILLIS));
        port.deliver(kernel, 0);
      }
      assertEquals(List.of("4: 11", "4: 13"), delivered);

      port.send(4, ByteBuffer.wrap(new byte[] {14}), 0, 1, 0);
      DatagramPacket answer = new DatagramPacket(new byte[100], 100);
      joiner.setSoTimeout(PATIENCE_MILLIS);
      joiner.receive(answer);
      byte[] payload = new byte[100];
      assertEquals(1, seal.open(ByteBuffer.wrap(answer.getData(), 0, answer.getLength()), payload));
      assertEquals(14, payload[0]);
    }
  }

  @Test
  void aPortThatCannotGossipSaysWhy() throws IOException {
    assertTrue(refusal("0.0.0.0", 2000, ClusterKeys.NONE).startsWith("without a key, only loop"));
    assertTrue(refusal("127.0.0.1", 65_536, KEYS).startsWith("there is no UDP port 65536."));
    try (DatagramSocket other = new DatagramSocket(0, LOOPBACK)) {
      assertTrue(refusal("127.0.0.1", other.getLocalPort(), KEYS).contains("is not free"));
    }
  }

  private static String refusal(String host, int udpPort, ClusterKeys keys) {
    return String.valueOf(
        assertThrows(IOException.class, () -> open(host, udpPort, keys)).getMessage());
  }
}
