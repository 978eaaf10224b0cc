package io.apexkv.server.net;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.tls.Keys;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.wire.Layout;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.server.protocol.Protocols;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The write timeout of records that TLS queues by itself, such as session tickets and alerts. */
class TlsStallTest {

  private static final long OPENED = 1000;
  private static final long TIMEOUT = 10;

  @Test
  void aNewConnectionGetsTheWholeTimeout(@TempDir Path folder) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (var listener = ServerSocketChannel.open();
        var transport =
            new ServerTransport(
                listener,
                NetBounds.DEFAULT,
                new Protocols(1, Placement.dealt(1), () -> 0),
                new ClusterId(1, 2),
                1,
                List.of(),
                Layout.joined(1, new int[] {1}),
                OPENED);
        var selector = Selector.open();
        var channel = SocketChannel.open()) {
      transport.useTls(Keys.make(folder).ofNode(), "handshakes");
      var key = channel.configureBlocking(false).register(selector, 0);
      Link link = new Link(transport, channel, key, transport.clientBuffers(), loopback, OPENED);
      link.in.append(ByteBuffer.allocate(16)); // not a ClientHello, so TLS queues an alert
      link.acceptTls(transport.tls().accepting(loopback));

      assertFalse(link.isStalled(OPENED + TIMEOUT, TIMEOUT, 1));
      assertTrue(link.isStalled(OPENED + TIMEOUT + 1, TIMEOUT, 1));
    }
  }
}
