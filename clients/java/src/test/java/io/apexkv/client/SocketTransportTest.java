package io.apexkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connecting to a host that has several addresses. */
@Timeout(30)
class SocketTransportTest implements SocketTransport.Events {

  @AutoClose private final Selector selector = Selector.open();
  private final BlockingQueue<Runnable> actions = new LinkedBlockingQueue<>();
  private final List<String> happened = new ArrayList<>();

  @AutoClose
  private final ServerSocket node = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));

  private final String address = "some-name:" + node.getLocalPort();

  SocketTransportTest() throws IOException {}

  private SocketTransport transport(String... hosts) {
    return transport(false, hosts);
  }

  private SocketTransport transport(boolean isLoopbackOnly, String... hosts) {
    return new SocketTransport(
        selector,
        this,
        Optional::of,
        name -> {
          assertEquals("some-name", name);
          if (hosts.length == 0) {
            throw new UnknownHostException(name);
          }
          InetAddress[] found = new InetAddress[hosts.length];
          for (int i = 0; i < hosts.length; i++) {
            found[i] = InetAddress.ofLiteral(hosts[i]);
          }
          return found;
        },
        null,
        isLoopbackOnly);
  }

  private String whatHappens(SocketTransport transport) throws Exception {
    while (happened.isEmpty()) {
      Runnable action = actions.poll();
      if (action != null) {
        action.run();
      }
      selector.select(5);
      for (SelectionKey key : selector.selectedKeys()) {
        transport.ready(key);
      }
      selector.selectedKeys().clear();
    }
    return happened.removeFirst();
  }

  @Test
  void eachIsTriedUntilOneAnswers() throws Exception {
    SocketTransport transport = transport("127.0.0.3", "::1", "127.0.0.2", "127.0.0.1");
    transport.connect(1, address);
    assertEquals("connected 1", whatHappens(transport));
    transport.close(1);
  }

  @Test
  void aSecretGoesOnlyToTheLoopbackAddressesOfAName() throws Exception {
    SocketTransport transport = transport(true, "192.0.2.1");
    transport.connect(1, address);
    assertEquals("disconnected 1 " + SocketTransport.BEYOND_LOOPBACK, whatHappens(transport));
    transport.connect(2, "192.0.2.2:7001");
    assertEquals("disconnected 2 " + SocketTransport.BEYOND_LOOPBACK, whatHappens(transport));
    transport = transport(true, "192.0.2.1", "127.0.0.1");
    transport.connect(3, address);
    assertEquals("connected 3", whatHappens(transport));
    transport.close(3);
  }

  @Test
  void aClientWithASecretNeedsTlsOrASeedOnLoopback() {
    String remote = "192.0.2.1:7001";
    assertThrows(IllegalArgumentException.class, ApexClient.builder(remote).token("t")::build);
    assertThrows(
        IllegalArgumentException.class, ApexClient.builder(remote).login("u", () -> "p")::build);
    ApexClient.builder(remote).token("t").allowPlainText().build().close();
    ApexClient.builder(remote + "," + "localhost:1").token("t").build().close();
    ApexClient.builder(remote)
        .token("t")
        .addressTranslator(_ -> Optional.of("127.0.0.1:1"))
        .build()
        .close();
  }

  @Test
  void ifNoneDoesTheLastTroubleIsTold() throws Exception {
    SocketTransport transport = transport("127.0.0.3", "127.0.0.2");
    transport.connect(1, address);
    assertEquals("disconnected 1 Connection refused", whatHappens(transport));
    transport = transport();
    transport.connect(2, address);
    assertEquals("disconnected 2 unknown host", whatHappens(transport));
  }

  @Test
  void aLookUpThatFailsKeepsTheLastAddress() throws Exception {
    AtomicInteger lookUps = new AtomicInteger();
    SocketTransport transport =
        new SocketTransport(
            selector,
            this,
            Optional::of,
            name -> {
              if (lookUps.incrementAndGet() > 1) {
                throw new UnknownHostException(name);
              }
              return new InetAddress[] {node.getInetAddress()};
            },
            null,
            false);
    for (int connection = 1; connection <= 3; connection++) {
      transport.connect(connection, address);
      assertEquals("connected " + connection, whatHappens(transport));
      transport.close(connection);
    }
  }

  /** An address behind which packets are lost says nothing, and uses up the time to connect. */
  @Test
  void afterOneThatWasGivenUpTheNextOneComesFirst() throws Exception {
    SocketTransport transport = transport("127.0.0.3", "127.0.0.1");
    transport.connect(1, address);
    transport.close(1);
    transport.connect(2, address);
    assertEquals("connected 2", whatHappens(transport));
    assertEquals(1, selector.keys().size(), "the first address was not tried again");
    transport.close(2);
  }

  @Override
  public void connected(long connection) {
    happened.add("connected " + connection);
  }

  @Override
  public void disconnected(long connection, String reason) {
    happened.add("disconnected " + connection + " " + reason);
  }

  @Override
  public void later(Runnable action) {
    actions.add(action);
  }

  @Override
  public void partOfFrame(SocketConnection connection) {}

  @Override
  public void frame(SocketConnection connection, ByteBuffer buffer, int offset, int length) {
    throw new AssertionError("nobody says anything");
  }
}
