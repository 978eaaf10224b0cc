package io.apexkv.cli.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.core.Address;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** HTTP clients do their worst to a process that has half the heap of a usual node. */
@Timeout(120)
@Tag("full")
@Tag("long")
class HttpAbuseTest {

  private static final int MIB = 1 << 20;
  private static final int CROWD = 110;
  private static final String GET_LARGE = "GET /v1/kv/large HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final String PUT_LARGE =
      "PUT /v1/kv/large HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + MIB + "\r\n\r\n";

  @TempDir private Path temporary;
  private final List<Socket> sockets = new ArrayList<>();
  private int port;
  private int httpPort;

  @BeforeEach
  void format() throws Exception {
    DataDirectory.format(temporary.resolve("data"), RunningNode.CLUSTER, 1, 1);
    List<Member> free = RunningNode.members(2);
    port = Address.parse(free.getFirst().address()).port();
    httpPort = Address.parse(free.getLast().address()).port();
  }

  @AfterEach
  void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    sockets.clear();
  }

  private List<String> arguments() {
    return List.of(
        "node",
        "--id=1",
        "--port=" + port,
        "--http=" + httpPort,
        "--segment-bytes=8m",
        "--data-dir=" + temporary.resolve("data"));
  }

  private Socket send(int to, String text) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), to);
    sockets.add(socket);
    socket.setSoTimeout(30_000);
    socket.getOutputStream().write(text.getBytes(US_ASCII));
    return socket;
  }

  /** Empty if the node closed the connection. */
  private static String status(Socket socket) throws IOException {
    try {
      return new String(socket.getInputStream().readNBytes(12), US_ASCII).replace("HTTP/1.1 ", "");
    } catch (SocketException reset) {
      return "";
    }
  }

  @Test
  void largeValuesAndSlowClientsDoNotFillTheHeap() throws Exception {
    try (SpawnedNode node = SpawnedNode.startWithFiles(2048, temporary, arguments());
        KeyValueClient client = KeyValueClient.await(port)) {
      client.put("large", "v".repeat(MIB));
      for (int i = 0; i < CROWD; i++) {
        Socket reader = send(httpPort, GET_LARGE);
        assertEquals("200", status(reader));
        reader.getInputStream().skipNBytes(MIB);
      }
      assertOthersAreServed();
      client.put("k", "v");
      assertEquals(0, node.terminate());
      assertFalse(node.errors().contains("OutOfMemoryError"), node.errors());
    }
  }

  /** Half of the crowd asks for values and reads none. The others stop before their last byte. */
  private void assertOthersAreServed() throws Exception {
    byte[] gets = GET_LARGE.repeat(40).getBytes(US_ASCII);
    byte[] put = (PUT_LARGE + "v".repeat(MIB - 1)).getBytes(US_ASCII);
    for (int i = 0; i < CROWD; i++) {
      OutputStream out = sockets.get(i).getOutputStream();
      byte[] request = i % 2 == 0 ? gets : put;
      Thread.startVirtualThread(() -> writeUntilClosed(out, request));
    }
    for (int i = 0; i < CROWD; i++) {
      try (Socket one = send(httpPort, GET_LARGE)) {
        assertEquals("200", status(one));
      }
    }
    assertEquals("404", status(send(httpPort, GET_LARGE.replace("large", "small"))));
    closeSockets();
  }

  private static void writeUntilClosed(OutputStream out, byte[] bytes) {
    try {
      out.write(bytes);
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  @Test
  void crowdsOnBothPortsLeaveFilesForTheDisk() throws Exception {
    int files = 400;
    try (SpawnedNode node = SpawnedNode.startWithFiles(files, temporary, arguments());
        KeyValueClient client = KeyValueClient.await(port)) {
      client.put("k", "v");
      for (int i = 0; i < files; i++) { // far more than its share; each new one gets in
        assertEquals("404", status(send(httpPort, GET_LARGE)));
      }
      for (int i = 0; i < files; i++) {
        send(port, "");
      }
      for (int i = 0; i < 16; i++) { // a segment holds 7
        assertEquals(ClientAnswer.OK, client.put("large", MIB).code());
      }
      assertEquals(0, node.terminate());
      assertFalse(node.output().contains("Too many open files"), node.output());
    }
  }

  @Test
  void aChosenPortThatIsTakenRefusesTheStart() throws Exception {
    try (ServerSocket taken = new ServerSocket(httpPort, 1, InetAddress.getLoopbackAddress());
        SpawnedNode node = SpawnedNode.start(temporary, arguments())) {
      assertEquals(75, node.awaitExit());
      assertTrue(node.errors().contains("can't serve HTTP: port " + httpPort), node.errors());
    }
  }
}
