package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.access.RemoteCaller;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Slow callers hold only their buffers, within one budget. */
@Timeout(120)
@Tag("full")
class SlowCallersTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final String VALUE = "\0".repeat(1 << 20);

  /** The list has 6 MiB of JSON, which is more than the sockets hold. */
  @Test
  void callersThatPauseKeepNobodyOutAndAreServedInFull(@TempDir Path directory) throws Exception {
    String put = NodeWithHttp.head("PUT /v1/kv/up", "Content-Length: 20000") + "\r\n";
    try (NodeWithHttp node = NodeWithHttp.start(directory, 1);
        HttpFront front = HttpFront.open(NodeWithHttp.SETTINGS, node.served(), 64, LONG);
        Crowd readers = new Crowd(front);
        Crowd writers = new Crowd(front)) {
      node.put("large", VALUE);
      for (int i = 0; i < 6; i++) {
        Socket reader = readers.add("GET /v1/kv?prefix=large HTTP/1.0\r\n\r\n");
        assertTrue(Crowd.readUntil(reader, "items").startsWith("HTTP/1.1 200"));
      }
      for (int i = 0; i < 40; i++) {
        writers.add(put + "v".repeat(19_999));
      }

      assertEquals(204, RawAnswer.to(front.port(), put + "v".repeat(20_000)).status());
      for (Socket writer : writers.sockets) {
        Crowd.send(writer, "v");
        assertTrue(Crowd.readUntil(writer, "\r\n\r\n").startsWith("HTTP/1.1 204"));
      }
      byte[] rest = readers.sockets.getFirst().getInputStream().readAllBytes();
      assertTrue(rest.length > 6 * VALUE.length() - 1024, rest.length + " bytes");
    }
  }

  @Test
  void beyondTheBudgetTheBufferThatIsStuckLongestIsDropped() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    byte[] piece = new byte[16 << 10];
    try (HttpListener listener = listener();
        ServerSocket server = new ServerSocket(0, 8, loopback);
        Socket slow = new Socket(loopback, server.getLocalPort());
        Socket stuck = new Socket(loopback, server.getLocalPort());
        Socket fresh = new Socket(loopback, server.getLocalPort())) {
      BodyBuffer.Budget budget = new BodyBuffer.Budget(3L * piece.length);
      List<BodyBuffer> buffers =
          List.of(slow, stuck, fresh).stream()
              .map(socket -> new BodyBuffer(new HttpConnection(listener, socket), budget))
              .toList();
      for (int writer : List.of(0, 1, 0)) {
        buffers.get(writer).write(piece);
      }
      assertFalse(stuck.isClosed());

      buffers.get(2).write(piece);
      assertTrue(stuck.isClosed());
      buffers.get(1).clear();
      assertEquals(2 * piece.length, buffers.get(0).take().length);
      buffers.get(2).write(new byte[2 * piece.length]);
      assertFalse(slow.isClosed() || fresh.isClosed());

      buffers.get(2).write(piece);
      assertTrue(fresh.isClosed());
      buffers.get(2).clear();
    }
  }

  @Test
  void theCallerWithMostBytesLosesThoughAnotherHasMoreBuffers() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    byte[] piece = new byte[16 << 10];
    try (HttpListener listener = listener();
        ServerSocket server = new ServerSocket(0, 8, loopback);
        Socket first = new Socket(loopback, server.getLocalPort());
        Socket second = new Socket(loopback, server.getLocalPort());
        Socket greedy = new Socket(loopback, server.getLocalPort())) {
      BodyBuffer.Budget budget = new BodyBuffer.Budget(5L * piece.length);
      List<BodyBuffer> buffers = new ArrayList<>();
      for (Socket socket : List.of(first, second, greedy)) {
        HttpConnection connection = new HttpConnection(listener, socket);
        connection.identify(
            new RemoteCaller(loopback, socket.equals(greedy) ? "CN=greedy" : "CN=modest"));
        buffers.add(new BodyBuffer(connection, budget));
        buffers.getLast().write(piece);
      }
      buffers.getLast().write(new byte[3 * piece.length]);

      assertTrue(greedy.isClosed());
      assertFalse(first.isClosed() || second.isClosed());
      buffers.forEach(BodyBuffer::clear);
    }
  }

  private static HttpListener listener() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return new HttpListener(
        address, ServerTls.NONE, Audit.NONE, new AuthState(Audit.NONE), 1, LONG, _ -> {});
  }
}
