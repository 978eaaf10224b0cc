package io.apexkv.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SocketConnectionTest {

  @Test
  void aBacklogThatGrowsAndShrinksArrivesWholeAndInOrder() throws IOException {
    Random random = new Random(1);
    byte[] all = new byte[48 << 20];
    random.nextBytes(all);
    try (Selector selector = Selector.open();
        ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      SocketConnection connection =
          new SocketConnection(1, (InetSocketAddress) server.getLocalAddress(), null, selector);
      try (SocketChannel node = server.accept()) {
        node.configureBlocking(false);
        while (!connection.finishConnect()) {
          selector.select(10);
        }
        ByteBuffer received = ByteBuffer.allocate(all.length);
        int added = 0;
        while (received.position() < all.length) {
          int length = Math.min(random.nextInt(200_000), all.length - added);
          connection.add(ByteBuffer.wrap(all), added, length);
          added += length;
          connection.flush();
          boolean isSlow = added % (24 << 20) < 12 << 20 && added < all.length;
          int max = isSlow ? 10_000 : 400_000;
          node.read(received.limit(Math.min(all.length, received.position() + max)));
        }
        assertArrayEquals(all, received.array());
        assertFalse(connection.hasBacklog());
      } finally {
        connection.close();
      }
    }
  }
}
