package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One caller takes all of something, and a caller at another address is served all the same. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@Tag("full")
@Tag("long")
class GreedyCallerTest {
  private static final String ELSEWHERE = "127.0.0.2";
  private static final String GET = NodeWithHttp.head("GET /v1/kv/first") + "\r\n";

  @AutoClose private NodeWithHttp node;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    node = NodeWithHttp.start(directory, 1);
  }

  private HttpFront frontFor(int connections) throws IOException {
    return HttpFront.open(NodeWithHttp.SETTINGS, node.served(), connections, Duration.ofMinutes(2));
  }

  private static String status(Socket socket) throws IOException {
    return Crowd.readUntil(socket, "\r\n\r\n").substring(9, 12);
  }

  @Test
  void connections() throws IOException {
    try (HttpFront front = frontFor(8);
        Crowd modest = new Crowd(front, ELSEWHERE);
        Crowd greedy = new Crowd(front)) {
      Socket pooled = modest.add(GET);
      Crowd.readUntil(pooled, "binary protocol");
      for (int i = 0; i < 30; i++) {
        assertEquals("200", status(greedy.add(GET)));
      }
      Crowd.send(pooled, GET);
      assertEquals("200", status(pooled));
    }
  }

  @Test
  void watches() throws IOException {
    String watch = NodeWithHttp.head("GET /v1/watch/first") + "\r\n";
    try (HttpFront front = frontFor(16);
        Crowd modest = new Crowd(front, ELSEWHERE);
        Crowd greedy = new Crowd(front)) {
      for (String expected : List.of("200", "200", "200", "200", "503")) {
        assertEquals(expected, status(greedy.add(watch)));
      }
      for (String expected : List.of("200", "200", "503")) {
        assertEquals(expected, status(modest.add(watch)));
      }
      assertEquals("503", status(greedy.add(watch)));
    }
  }
}
