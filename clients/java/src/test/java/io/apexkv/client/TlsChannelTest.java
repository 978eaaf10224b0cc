package io.apexkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TlsChannelTest {

  private static final String PASSWORD = "password";

  @Test
  @Timeout(120)
  void aLongBacklogIsWrittenInShortTurnsAndArrivesWhole(@TempDir Path directory) throws Exception {
    SSLContext context = selfSigned(directory.resolve("keys.p12"));
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (ServerSocketChannel listener = ServerSocketChannel.open().bind(loopback);
        SocketChannel dialled = SocketChannel.open(listener.getLocalAddress());
        SocketChannel accepted = listener.accept()) {
      TlsChannel client = over(dialled, context, true);
      TlsChannel server = over(accepted, context, false);
      for (boolean isDone = false; !isDone; ) {
        isDone = client.handshake();
        isDone &= server.handshake();
      }
      byte[] bytes = new byte[1 << 20];
      new Random(1).nextBytes(bytes);
      ByteBuffer backlog = ByteBuffer.wrap(bytes);
      ByteBuffer arrived = ByteBuffer.allocate(bytes.length);

      while (arrived.hasRemaining()) {
        int before = backlog.position();
        client.write(backlog);
        assertTrue(backlog.position() - before < 128 << 10, backlog.toString());
        server.receive();
        for (boolean hasMore = true; hasMore && arrived.hasRemaining(); ) {
          hasMore = server.take(arrived);
        }
      }
      assertEquals(backlog.flip(), arrived.flip());
    }
  }

  private static TlsChannel over(SocketChannel socket, SSLContext context, boolean isClient)
      throws Exception {
    socket.configureBlocking(false);
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(isClient);
    return new TlsChannel(engine, socket);
  }

  private static SSLContext selfSigned(Path file) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=test"));
    command.addAll(List.of("-keystore", file.toString(), "-storepass", PASSWORD));
    assertEquals(0, new ProcessBuilder(command).start().waitFor());
    KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, PASSWORD.toCharArray());
    TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
    trusted.init(store);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
    return context;
  }
}
