package io.apexkv.server.protocol.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.Watch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pipelined writes on a real node with four partitions. Each # is a command's key or number. */
@Tag("full")
class CommandBatchTest {
  private static final int REPEATS = 200;
  private static final Pattern SCRIPT = Pattern.compile("<([A-Z_]+)>");

  /** These share log writes on any keys. */
  private static final List<String> ANYWHERE =
      List.of(
          "SET # 1",
          "SET # 1 XX GET KEEPTTL",
          "SETNX #x 1",
          "SETEX # 999 1",
          "PSETEX # 999000 1",
          "GETSET # 1",
          "GETDEL #",
          "GETEX # EX 999",
          "APPEND # 1",
          "INCR #",
          "DECR #",
          "INCRBY # 2",
          "DECRBY # 2",
          "MSET # 1 #x 1",
          "MSETNX #x 1 #y 1",
          "DEL # #x",
          "UNLINK #",
          "EXPIRE # 999",
          "EXPIRE # 9999 GT",
          "PEXPIRE # 999000 XX",
          "EXPIREAT # 4000000000 GT",
          "PEXPIREAT # 5 LT",
          "PERSIST #",
          "EVALSHA <INCREMENT> 1 # 1",
          "EVALSHA <INCREMENT_IF_PRESENT> 1 # 1",
          "EVALSHA <RELEASE> 1 # 1",
          "EVALSHA <REACQUIRE> 1 # 1 999000",
          "EVALSHA <REACQUIRE_OR_DELETE> 1 # 1 999000",
          "MULTI; SET # 1; SET #x 1; EXEC",
          "MULTI; INCR #; EXPIRE # 999 NX; EXEC",
          "MULTI; APPEND # 1; EXEC; GET #; EXPIRE # 999 XX; STRLEN #");

  /** These read first. They share log writes within a partition, also on one key. */
  private static final List<String> IN_A_PARTITION =
      List.of(
          "INCRBYFLOAT # 1.5",
          "SETRANGE # 1 x",
          "COPY # #x REPLACE",
          "INCRBYFLOAT # 1; EXPIRE # 999 XX; INCR #; EVALSHA <INCREMENT> 1 # 1",
          "MGET # #x; SET # 2",
          "MULTI; SETNX # 1; EXPIRE # 999; EXEC",
          "MULTI; GET #; GET #x; APPEND # 1; EXEC");

  /** These need the TTL of a key that they also write. They share log writes on different keys. */
  private static final List<String> ON_DIFFERENT_KEYS =
      List.of(
          "RENAME # #x",
          "RENAMENX # #x",
          "EVALSHA <EXTEND> 1 # 1 999000 0",
          "EVALSHA <EXTEND_OR_DELETE> 1 # 1 999000 1",
          "EVALSHA <ADD_TIME_OR_DELETE> 1 # 1 999000");

  @AutoClose private static RedisNodes nodes;
  @AutoClose private RedisSocket client;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new RedisNodes(folder, 1, 4);
  }

  @BeforeEach
  void connect() throws IOException {
    client = nodes.connect(1);
    assertEquals("+OK", client.call("FLUSHALL"));
  }

  private static List<String> commands(String pattern, String key) {
    String script = SCRIPT.matcher(pattern).replaceAll(n -> KnownScript.valueOf(n.group(1)).digest);
    return List.of(script.replace("#", key).split("; "));
  }

  private static List<String> repeated(String pattern, String key) {
    return IntStream.range(0, REPEATS)
        .mapToObj(n -> commands(pattern, key.replace("#", "" + n)))
        .flatMap(List::stream)
        .toList();
  }

  private static Stream<String> patterns() {
    return Stream.of(ANYWHERE, IN_A_PARTITION, ON_DIFFERENT_KEYS).flatMap(List::stream);
  }

  /** EVAL differs from EVALSHA only in how it names a script. */
  @Test
  void everyWriteHasAPattern() {
    for (RedisCommand command : RedisCommand.ALL) {
      boolean needsOne =
          command.family == RedisCommand.Family.WRITE && command != RedisCommand.EVAL;
      assertTrue(
          !needsOne || patterns().anyMatch(each -> each.startsWith(command + " ")), command.name());
    }
    for (KnownScript script : KnownScript.values()) {
      assertTrue(patterns().anyMatch(each -> each.contains("<" + script + ">")), script.name());
    }
  }

  @ParameterizedTest
  @MethodSource("patterns")
  void aPipelineSharesLogWrites(String pattern) throws IOException {
    assertShares(pattern, "{a}#");
    if (!ON_DIFFERENT_KEYS.contains(pattern)) {
      assertShares(pattern, "{one}");
    }
    if (ANYWHERE.contains(pattern)) {
      assertShares(pattern, "{#}");
    }
  }

  private void assertShares(String pattern, String key) throws IOException {
    client.pipeline(repeated("SET # 1 EX 999", key));
    long before = nodes.diskSyncs(1);
    List<String> replies = client.pipeline(repeated(pattern, key));
    long syncs = nodes.diskSyncs(1) - before;
    replies.forEach(reply -> assertTrue(!reply.startsWith("-") && !reply.contains("ERR"), reply));
    assertTrue(syncs > 0 && syncs <= REPEATS / 4, syncs + " log writes for the keys " + key);
  }

  /** The first guess is that the key is absent. So the second request expects the stored value. */
  @Test
  void noWriteRunsAfterAWrongGuessAndAWatchGetsEveryChange() throws IOException {
    client.call("SET n 1");
    try (ApexClient watcher = ApexClient.connect("127.0.0.1:" + nodes.port(1));
        Watch watch = watcher.watch("n")) {
      assertEquals(
          "[\"2\", \"12\", +OK, +QUEUED, *[:13], :2]",
          client
              .pipeline(
                  commands(
                      "INCRBYFLOAT # 1; INCRBYFLOAT # 10; MULTI; INCR #; EXEC; SETRANGE # 0 9",
                      "n"))
              .toString());
      for (String value : List.of("2", "12", "13", "93")) {
        assertEquals(value, watch.next(Duration.ofMinutes(1)).orElseThrow().text());
      }
    }
  }

  @Test
  void competingPipelinesKeepTheirOrderAndLoseNothing() throws Exception {
    Callable<List<String>> count =
        () -> {
          try (RedisSocket own = nodes.connect(1)) {
            return own.pipeline(repeated("INCRBYFLOAT # 1", "n"));
          }
        };
    List<Integer> all = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
      for (Future<List<String>> replies : threads.invokeAll(Collections.nCopies(3, count))) {
        List<Integer> sums =
            replies.get().stream().map(sum -> Integer.valueOf(sum.replace("\"", ""))).toList();
        assertEquals(sums.stream().sorted().toList(), sums);
        all.addAll(sums);
      }
    }
    assertEquals(
        IntStream.rangeClosed(1, 3 * REPEATS).boxed().toList(), all.stream().sorted().toList());
  }

  /** Some of these commands fail, and some values are too long to share a request. */
  @Test
  void aPipelineGetsTheRepliesOfSingleCommands() throws IOException {
    List<String> others =
        List.of(
            "SET # text",
            "SETRANGE #y 600000 x",
            "MULTI; PERSIST #y; EXPIRE #y 999; STRLEN #y; EXEC; DEL #y",
            "MULTI; INCR #; PING; EXEC",
            "MULTI; INCR #; DISCARD",
            "MULTI; INCR #; NONSENSE; EXEC",
            "MULTI; EXEC",
            "WATCH #; INCRBYFLOAT # 1; MULTI; SET # 1; EXEC",
            "RENAME #x #",
            "INCRBY # x",
            "EXISTS #; TYPE #; GETRANGE # 0 1");
    List<String> choices = Stream.concat(patterns(), others.stream()).toList();
    Random random = new Random(1);
    List<String> program = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      String key = random.nextInt(8) == 0 ? "{b}" : "{a}" + random.nextInt(2);
      program.addAll(commands(choices.get(random.nextInt(choices.size())), key));
    }
    program.removeIf(command -> command.matches("EXPIRE .* GT")); // depends on the time
    List<String> pipelined = client.pipeline(program);
    client.call("FLUSHALL");
    for (int i = 0; i < program.size(); i++) {
      assertEquals(client.call(program.get(i)), pipelined.get(i), i + ": " + program.get(i));
    }
  }

  @Test
  void flushallDeletesManyKeysInOneEntry() throws IOException {
    client.pipeline(repeated("SET # 1", "{a}#"));
    try (ApexClient own = ApexClient.connect("127.0.0.1:" + nodes.port(1))) {
      long before = own.getItem("{a}" + (REPEATS - 1)).orElseThrow().version();
      assertEquals(List.of("+OK", ":0"), client.pipeline(List.of("FLUSHALL", "DBSIZE")));
      client.call("SET {a} 1");
      assertTrue(own.getItem("{a}").orElseThrow().version() - before < REPEATS / 4);
    }
  }

  @Test
  void anUnfinishedMultiGetsItsReplies() throws IOException {
    assertEquals(
        List.of("\"1\"", "+OK", "+QUEUED"),
        client.pipeline(commands("INCRBYFLOAT # 1; MULTI; INCR #", "n")));
    assertEquals("*[:2]", client.call("EXEC"));
  }
}
