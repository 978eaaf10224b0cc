package io.apexkv.server.protocol.redis;

import static io.apexkv.server.protocol.redis.RedisSocket.array;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.loop.RawSocketClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One client behaves badly, and another one is served meanwhile. */
@Tag("full")
@Tag("long")
class RedisAbuseTest {

  @AutoClose private static RedisNodes nodes;
  @AutoClose private RedisSocket bad;
  @AutoClose private RedisSocket good;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new RedisNodes(folder, 1, 1);
  }

  @BeforeEach
  void connect() throws IOException {
    bad = nodes.connect(1);
    good = nodes.connect(1);
    assertEquals("+OK", good.call("FLUSHALL"));
  }

  private CompletableFuture<Void> sendMeanwhile(String bytes, int times) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            for (int i = 0; i < times; i++) {
              bad.send(bytes);
            }
          } catch (IOException closed) {
            throw new UncheckedIOException(closed);
          }
        },
        task -> Thread.ofPlatform().daemon().start(task));
  }

  @Test
  void aCommandMayComeByteByByteAndHalfOfOneIsNeverRun() throws IOException {
    for (char each :
        (array("SET", "a", "1") + "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n2").toCharArray()) {
      bad.send(String.valueOf(each));
      assertEquals("+PONG", good.call("PING"));
    }
    bad.socket.shutdownOutput();
    assertEquals("+OK\r\n", bad.rest());
    assertEquals("\"1\"", good.call("GET a"));
  }

  @Test
  void aHugePipelineIsAnsweredInOrder() throws Exception {
    int rounds = 200;
    String round = "INCR n\r\n".repeat(1000) + "PING\r\nDANCE\nMGET n n\r\n";
    CompletableFuture<Void> sent = sendMeanwhile(round, rounds);
    for (int n = 1; n <= rounds * 1000; n++) {
      assertEquals(":" + n, bad.reply());
      if (n % 1000 == 0) {
        assertEquals("+PONG", bad.reply());
        assertTrue(bad.line().startsWith("ERROR "));
        assertEquals("*[\"" + n + "\", \"" + n + "\"]", bad.reply());
      }
    }
    sent.get();
  }

  /** The replies are more than may wait for a client, and the writes more than sockets hold. */
  @Test
  void aPipelineMayBeSentWholeBeforeAnyReplyIsRead() throws Exception {
    String value = "v".repeat(10_000);
    good.call("SET a " + value);
    String pipeline = "GET a\r\n".repeat(3000) + ("SET b " + value + "\r\n").repeat(3000);
    sendMeanwhile(pipeline, 1).get(25, TimeUnit.SECONDS);
    for (int i = 0; i < 6000; i++) {
      assertEquals(i < 3000 ? '"' + value + '"' : "+OK", bad.reply());
    }
  }

  @Test
  void aLineOfTextMayComeByteByByteAndHalfOfOneIsNeverRun() throws IOException {
    for (char each : "SET a hello world\nSET a hello".toCharArray()) {
      bad.send(String.valueOf(each));
      assertEquals("+PONG", good.call("PING"));
    }
    bad.socket.shutdownOutput();
    assertEquals("OK\n", bad.rest());
    assertEquals("\"hello world\"", good.call("GET a"));
  }

  /** On a slow machine the file may pause for so long that it counts as text. */
  @Test
  void aLargeFileOfRedisCliIsNotTakenForText() throws IOException {
    String file = ("GET " + "k".repeat(4000) + "\n").repeat(1500);
    String reply = "";
    for (int i = 0; i < 20 && !reply.startsWith("-"); i++) {
      try (RedisSocket pipe = nodes.connect(1)) {
        pipe.send(file + "\r\n" + RedisSocket.array("ECHO", "m".repeat(20)));
        reply = pipe.line().strip();
      }
    }
    assertEquals("-ERR " + RedisPipeDetector.ERROR_MESSAGE, reply);
  }

  @Test
  void aHugePipelineOfTextIsAnsweredInOrder() throws Exception {
    int rounds = 10_000;
    CompletableFuture<Void> sent = sendMeanwhile("SET a b c\nGET a\nDEL a\nGET a\n", rounds);
    for (int round = 0; round < rounds; round++) {
      for (String reply : List.of("OK", "VALUE b c", "DELETED", "NOT_FOUND")) {
        assertEquals(reply, bad.line());
      }
    }
    sent.get();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING\r\n", "PING\n"})
  void aBinaryFrameInAnotherProtocolIsNeverRun(String ping) throws IOException {
    byte[] keyAndValue = {0, 0, 0, 1, 'a', 0, 0, 0, 1, 'v'};
    byte[] frame = RawSocketClient.frame(ClientCommand.PUT, 1, keyAndValue);
    bad.send(ping + new String(frame, ISO_8859_1) + ping.substring(4));
    assertTrue(bad.line().contains("PONG"));
    assertTrue(bad.line().matches("(?s)(-ERR|ERROR) .*"));
    assertEquals(":0", good.call("DBSIZE"));
  }

  @Test
  void aClientThatBeginsWithTlsIsClosed() throws IOException {
    bad.send("\u0016\u0003\u0001\u0002\0\u0001\r\nSET a 1\r\n");
    assertFalse(bad.rest().contains("+OK"));
    assertEquals(":0", good.call("DBSIZE"));
  }

  /** Without a pause, the node would close the client at 64 MiB of replies. */
  @ParameterizedTest
  @ValueSource(strings = {"GET a\r\n", "GET a\n", "MGET a a a\r\n", "COMMAND\r\n"})
  void theCommandsOfAClientThatDoesNotReadWait(String command) throws Exception {
    good.call("SET a " + "v".repeat(400_000));
    good.call("DEL last");
    String pipeline = command.repeat(3_000_000) + "SET last 1\r\n";
    sendMeanwhile(pipeline, 1).get(25, TimeUnit.SECONDS);
    assertEquals("$-1", good.call("GET last"));
  }

  @Test
  void aSlowReaderGetsAllOfALongReply() throws IOException {
    String value = "v".repeat(1 << 20);
    good.call("SET a " + value);
    bad.send("MGET" + " a".repeat(16) + "\r\n");
    for (int i = 0; i < 200; i++) {
      assertEquals("+PONG", good.call("PING"));
    }
    assertEquals("*16\r", bad.line());
    for (int i = 0; i < 16; i++) {
      assertEquals(value.length() + 2, bad.reply().length());
    }
  }

  @Test
  void aWebPageCannotWrite() throws IOException {
    bad.send("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\nSET a 1\r\n");
    assertTrue(bad.rest().startsWith("HTTP/1.1 400 Bad Request\r\n"));
    assertEquals(":0", good.call("DBSIZE"));
  }

  @Test
  void aHugeDeclaredLengthIsRefusedAfterEarlierReplies() throws IOException {
    bad.send("SET a 1\r\n*2\r\n$3\r\nGET\r\n$2000000000\r\n");
    assertEquals("+OK\r\n-ERR Protocol error: invalid bulk length\r\n", bad.rest());
  }

  @Test
  void keysThatDoNotFitAreRefusedAndTheMemoryIsFreeAgain() throws IOException {
    String prefix = "k".repeat(4000);
    nodes.fill(prefix, HeldMemory.CONNECTION_BYTES / 4000 + 100);
    for (String command : List.of("KEYS *\r\n", "KEYS\n")) {
      bad.send(command);
      assertTrue(bad.line().contains(" BUSY: this node has no room for the command or its reply"));
    }
    assertEquals("*[\"" + prefix + "7\"]", bad.call("KEYS *k7"));
  }

  @Test
  void othersAreServedDuringKeys() throws IOException {
    nodes.fill("k", 100_000);
    bad.send("KEYS *\r\n");
    int served = 0;
    while (bad.socket.getInputStream().available() == 0) {
      assertEquals("\"v\"", good.call("GET k1"));
      served++;
    }
    assertTrue(served >= 2, served + " were served");
    assertEquals("*100000\r", bad.line());
  }
}
