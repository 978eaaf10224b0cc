package io.apexkv.server.protocol.redis;

import static io.apexkv.server.protocol.redis.RedisSocket.array;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.server.node.KeyValueClient;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The replies of a real node with one group. */
@Tag("full")
class RedisRepliesTest {

  private static final Pattern SCRIPT = Pattern.compile("<([A-Z_]+)>");

  @AutoClose private static RedisNodes nodes;
  @AutoClose private RedisSocket client;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new RedisNodes(folder, 1, 1);
  }

  @BeforeEach
  void connect() throws IOException {
    client = nodes.connect(1);
    assertEquals("+OK", client.call("FLUSHALL"));
  }

  /**
   * {@code -Dredis.port=6379} checks the file against a real Redis, and deletes all its keys. That
   * Redis must have loaded each {@link KnownScript}.
   */
  @ParameterizedTest
  @ValueSource(strings = {"one by one", "pipelined", "inline"})
  void theRepliesAreThoseOfRedis(String how) throws IOException {
    for (List<String[]> story : stories()) {
      try (RedisSocket redis = new RedisSocket(Integer.getInteger("redis.port", nodes.port(1)))) {
        redis.call("FLUSHALL");
        boolean waits = how.equals("one by one");
        for (String[] step : waits ? List.<String[]>of() : story) {
          redis.send(how.equals("inline") ? step[0] + "\r\n" : array(step[0].split(" ")));
        }
        for (String[] step : story) {
          check(step[0], step[1], waits ? redis.call(step[0]) : redis.reply());
        }
      }
    }
  }

  private static void check(String command, String expected, String reply) {
    if (expected.endsWith("~")) {
      Pattern pattern = Pattern.compile(expected.replaceFirst("~$", ""), Pattern.DOTALL);
      assertTrue(pattern.matcher(reply).matches(), command + " => " + reply);
    } else {
      assertEquals(expected, reply, command);
    }
  }

  private static List<List<String[]>> stories() throws IOException {
    List<List<String[]>> stories = new ArrayList<>();
    try (InputStream file = RedisRepliesTest.class.getResourceAsStream("like-redis.txt")) {
      for (String text : new String(file.readAllBytes(), StandardCharsets.UTF_8).split("\n\n")) {
        stories.add(
            text.lines()
                .filter(l -> !l.startsWith("#"))
                .map(l -> SCRIPT.matcher(l).replaceAll(n -> KnownScript.valueOf(n.group(1)).digest))
                .map(l -> l.split(" => "))
                .toList());
      }
    }
    return stories;
  }

  @Test
  void allProtocolsSeeOneStore() throws Exception {
    client.send("PING\nSET k hello  world \nget k\nGET none\nSET k2 \nGET k2\n\nKEYS\nKEYS k2\n");
    for (String line :
        List.of(
            "PONG",
            "OK",
            "VALUE hello  world ",
            "NOT_FOUND",
            "OK",
            "VALUE ",
            "KEYS k k2",
            "KEYS k2")) {
      assertEquals(line, client.line());
    }
    assertEquals("\"hello  world \"", client.call("GET k"));
    try (KeyValueClient binary = new KeyValueClient(nodes.port(1))) {
      assertEquals("hello  world ", binary.get("k"));
    }
    client.send("DEL k\nDEL k\nKEYS x\nGET\nSET k\n");
    assertEquals("DELETED", client.line());
    assertEquals("NOT_FOUND", client.line());
    assertEquals("KEYS", client.line());
    assertTrue(client.line().startsWith("ERROR expected PING, GET key, "));
    assertTrue(client.line().startsWith("ERROR expected PING, GET key, "));
  }

  @Test
  void noKeyAndNoValueBreaksALineOfText() throws IOException {
    client.send(array("SET", "a b\n\\", "1") + array("SET", "k", "two\nlines") + "KEYS\nGET k\n");
    client.reply();
    client.reply();
    assertEquals("KEYS a\\x20b\\x0a\\x5c k", client.line());
    assertTrue(client.line().startsWith("ERROR the value has several lines"));
  }

  @Test
  void aClientThatEndsItsSideGetsAllReplies() throws IOException {
    client.send("SET a 1\nAPPEND a 2\r\nKEYS\nGET a\n");
    client.socket.shutdownOutput();
    assertEquals("OK\n:2\r\nKEYS a\nVALUE 12\n", client.rest());
  }

  @Test
  void nothingRunsAfterQuit() throws IOException {
    client.send("SET a 1\r\nQUIT\r\nSET a 2\r\n");
    assertEquals("+OK\r\n+OK\r\n", client.rest());
    try (RedisSocket other = nodes.connect(1)) {
      assertEquals("\"1\"", other.call("GET a"));
    }
  }

  @Test
  void inlineCommandsHaveQuotesAndEscapes() throws IOException {
    client.send("SET 'it\\'s' \"a\\x41\\n\\\" \"\r\n" + array("GET", "it's") + "ECHO \"a\"b\r\n");
    assertEquals(
        "+OK\r\n$5\r\naA\n\" \r\n-ERR Protocol error: unbalanced quotes in request\r\n",
        client.rest());
  }

  @Test
  void theLargestValueFitsAndALargerOneIsRefused() throws IOException {
    String value = "\r\n\0\u00ff".repeat(1 << 18);
    client.send(array("SET", "a", value) + array("SET", "a", value + "x") + array("GET", "a"));
    assertEquals("+OK", client.reply());
    assertTrue(client.reply().startsWith("-ERR TOO_LARGE: a value has at most 1048576 bytes"));
    assertEquals("\"" + value + "\"", client.reply());
    client.send(array("GET", "") + array("SET", "k".repeat(1 << 20), "v", "NX", "GET"));
    assertEquals("-ERR a key has 1 to 4096 bytes, this one has 0", client.reply());
    assertEquals("-ERR a key has 1 to 4096 bytes, this one has 1048576", client.reply());
  }

  @Test
  void anMgetOfMoreThanATransactionHoldsIsAnsweredKeyByKey() throws IOException {
    String value = "v".repeat(600_000);
    client.call("SET a " + value);
    assertEquals("*[\"" + value + "\", $-1, \"" + value + "\"]", client.call("MGET a b a"));
  }

  /**
   * RENAME in MULTI writes the value and the TTL that the port predicts from the earlier commands.
   */
  @Test
  void aTransactionLeavesWhatItsCommandsLeaveOneByOne() throws IOException {
    List<String> writes =
        List.of(
            "SET a 1 EX 20000",
            "SET a 2",
            "SET a 3 KEEPTTL",
            "APPEND a 4",
            "INCR a",
            "EXPIRE a 30000 GT",
            "PERSIST a",
            "DEL a");
    for (String first : writes) {
      for (String second : writes) {
        List<String> commands = List.of(first, second, "SETNX a 5", "RENAME a b");
        List<String> queued = new ArrayList<>(commands);
        queued.addFirst("MULTI");
        queued.add("EXEC");
        assertEquals(stateAfter(commands), stateAfter(queued), commands::toString);
      }
    }
  }

  /** The value of b, and its TTL in units that no pause of the test changes. */
  private String stateAfter(List<String> commands) throws IOException {
    client.call("SET a 0 EX 10000");
    for (String command : commands) {
      client.call(command);
    }
    long seconds = Long.parseLong(client.call("TTL b").substring(1));
    return client.call("GET b") + " " + Math.ceilDiv(seconds, 10_000);
  }

  @Test
  void manyKeysAreReadAndDeleted() throws IOException {
    nodes.fill("k", 100);
    String keys = IntStream.range(0, 101).mapToObj(i -> " k" + i).collect(Collectors.joining());
    assertEquals("*[" + "\"v\", ".repeat(100) + "$-1]", client.call("MGET" + keys));
    assertEquals(":100", client.call("EXISTS" + keys));
    assertEquals(":100", client.call("DEL" + keys));
    assertEquals(":0", client.call("DBSIZE"));
  }

  /** As Django's set_many, and then as a pipeline of redis-py. */
  @Test
  void aTransactionHasTensOfThousandsOfKeysAndSeveralMebibytes() throws IOException {
    String value = "v".repeat(250);
    List<String> keys = IntStream.range(0, 20_000).mapToObj(i -> "k" + i).toList();
    String setMany =
        array("MULTI")
            + array(("MSET " + String.join(" " + value + " ", keys) + " " + value).split(" "))
            + keys.stream().map(key -> array("EXPIRE", key, "900")).collect(Collectors.joining())
            + array("EXEC");
    assertEquals("*[+OK" + ", :1".repeat(keys.size()) + "]", inTime(setMany, keys.size() + 3));
    assertTrue(client.call("TTL k19999").matches(":(900|8\\d\\d)"));
    client.send("MULTI\r\n" + "GET k0\r\n".repeat(6000) + "DEL k0\r\nEXEC\r\n");
    assertEquals("*[" + ('"' + value + "\", ").repeat(6000) + ":1]", lastOf(6003));
    assertEquals(":19999", client.call("DBSIZE"));
  }

  @Test
  void theNodeSaysWhatIsTrueOfIt() throws IOException {
    String info = client.call("INFO");
    assertTrue(info.contains("\r\ntcp_port:" + nodes.port(1) + "\r\n"), info);
    assertTrue(info.contains("\r\napexkv_cluster_key:no\r\n"), info);
    assertTrue(info.contains("\r\napexkv_partitions:1\r\n"), info);
    assertEquals("*[\"appendfsync\", \"always\"]", client.call("CONFIG GET APPENDFSYNC"));
    for (RedisCommand command : RedisCommand.ALL) {
      assertTrue(client.call("COMMAND LIST").contains('"' + command.word() + '"'));
    }
  }

  @Test
  void redisCliGetsAMomentToShowThatItsLinesAreNoText() throws IOException {
    long end = System.nanoTime() + 60_000_000_000L;
    String reply = "";
    while (!reply.startsWith("-ERR a line ends with LF alone")) {
      assertTrue(System.nanoTime() - end < 0, reply);
      try (RedisSocket pipe = nodes.connect(1)) {
        pipe.send("SET a two EX 60\n");
        client.call("PING");
        client.call("PING");
        pipe.send("\r\n" + array("ECHO", "m".repeat(20)));
        reply = pipe.line();
      }
    }
  }

  @Test
  void aTransactionThatCannotRunWholeChangesNothing() throws IOException {
    client.call("SET text abc");
    client.send("MULTI\r\nSET a 1\r\nINCR text\r\nEXEC\r\n");
    assertEquals(
        "-EXECABORT Transaction discarded because of: value is not an integer or out of range",
        lastOf(4));
    client.send("MULTI\r\n" + "SET a 1\r\n".repeat(65) + "INCR text\r\nEXEC\r\n");
    assertTrue(lastOf(68).startsWith("-EXECABORT Transaction discarded because of: value is not"));
    client.send("MULTI\r\nSET a 1\r\nKEYS *\r\nEXEC\r\n");
    assertEquals("-EXECABORT Transaction discarded because of previous errors.", lastOf(4));
    client.send("MULTI\r\nSETRANGE a 1048575 1\r\nAPPEND a 1\r\nEXEC\r\n");
    assertTrue(lastOf(4).startsWith("-ERR TOO_LARGE: a value has at most 1048576 bytes"));
    assertEquals("$-1", client.call("GET a"));
  }

  /**
   * The last reply to commands that may be repeated. On a busy machine, a node whose code is not
   * compiled yet can miss the time for an answer. It then closes the connection, or says UNKNOWN.
   */
  private String inTime(String commands, int replies) throws IOException {
    for (int triesLeft = 3; ; triesLeft--) {
      try {
        client.send(commands);
        String last = lastOf(replies);
        if (triesLeft == 0 || !last.startsWith("-UNKNOWN")) {
          return last;
        }
      } catch (EOFException late) {
        if (triesLeft == 0) {
          throw late;
        }
        client.close();
        client = nodes.connect(1);
      }
    }
  }

  private String lastOf(int replies) throws IOException {
    for (int i = 1; i < replies; i++) {
      client.reply();
    }
    return client.reply();
  }

  @Test
  void afterMultiAnExpireWithAConditionMustNotDelete() throws IOException {
    client.call("SET a 1");
    client.call("MULTI");
    client.call("EXPIRE a -1 NX");
    assertTrue(client.call("EXEC").contains("need a time in the future"));
    assertEquals(":1", client.call("EXISTS a"));
  }

  @Test
  void setWithGetReturnsALongValue() throws IOException {
    String value = "v".repeat(600_000);
    for (int i = 0; i < 10; i++) {
      client.call("APPEND a " + value.substring(0, 60_000));
    }
    assertEquals('"' + value + '"', client.call("SET a x GET"));
  }

  @Test
  void aScriptThatCannotRunChangesNothing() throws IOException {
    client.assertPipeline(
        """
        EVALSHA INCREMENT 0 n 1 => -ERR wrong number of keys
        EVALSHA INCREMENT 2 n m 1 => -ERR wrong number of keys
        EVALSHA INCREMENT 1 n => -ERR wrong number of keys
        SCRIPT LOAD return => -ERR UNSUPPORTED: this script needs Lua
        MULTI => +OK
        EVALSHA INCREMENT 1 n 1 => +QUEUED
        EVAL return 0 => -ERR UNSUPPORTED: this script needs Lua
        EXEC => -EXECABORT
        DBSIZE => :0
        """
            .replace("INCREMENT", KnownScript.INCREMENT.digest));
  }

  @Test
  void aKeyExpires() throws IOException {
    client.call("SET a 1 PX 20");
    long end = System.nanoTime() + 30_000_000_000L;
    while (!client.call("GET a").equals("$-1")) {
      assertTrue(System.nanoTime() - end < 0);
    }
    assertEquals(":0", client.call("DBSIZE"));
  }
}
