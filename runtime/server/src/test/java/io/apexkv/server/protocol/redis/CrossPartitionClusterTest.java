package io.apexkv.server.protocol.redis;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.FencedException;
import io.apexkv.client.Lease;
import io.apexkv.client.Lock;
import io.apexkv.client.Watch;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cross-partition transactions on three real nodes. Keys a and b are in different partitions. */
@Tag("full")
@Tag("long")
class CrossPartitionClusterTest {

  private static final Duration LONG = Duration.ofMinutes(1);

  @AutoClose private static RedisNodes nodes;
  @AutoClose private ApexClient client;
  @AutoClose private RedisSocket redis;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new RedisNodes(folder, 3, 4);
    try (ApexClient early = ApexClient.connect("127.0.0.1:" + nodes.port(1))) {
      Transaction both = new Transaction().put("a", "1").put("b", "2");
      String refusal = assertThrows(FailedException.class, () -> early.transact(both)).toString();
      assertTrue(refusal.contains("--cross-partition-transactions"), refusal);
    }
    nodes.enableCrossPartitionTransactions();
  }

  @BeforeEach
  void connect() throws IOException {
    client = ApexClient.connect("127.0.0.1:" + nodes.port(1));
    redis = nodes.connect(2);
    assertEquals("+OK", redis.call("FLUSHALL"));
  }

  @Test
  void aLockFencesAnotherPartitionAndAWatchSeesOnlyCommits() {
    try (Watch watch = client.watch("b")) {
      ApexClient fenced;
      try (Lock lock = client.lock("{a}lock", LONG)) {
        fenced = lock.fenced();
        TransactionResult result = fenced.transact(new Transaction().put("a", "1").put("b", "2"));
        assertEquals(result.get(1).version(), watch.next(LONG).orElseThrow().version());
      }
      assertThrows(FencedException.class, () -> fenced.put("b", "late"));
      client.append("b", "3");
      assertEquals("23", watch.next(LONG).orElseThrow().text());
    }
  }

  @Test
  void redisCommandsSpanPartitionsInPipelineOrder() throws IOException {
    redis.assertPipeline(
        """
        SET b 0 => +OK
        MSETNX a 1 b 1 => :0
        MSET a 1 b 2 => +OK
        INCR b => :3
        MGET b c a => *["3", $-1, "1"]
        EXPIRE a 999 => :1
        RENAME a b => +OK
        RENAME a b => -ERR no such key
        EXISTS a b b => :2
        COPY b a => :1
        RENAMENX a b => :0
        PERSIST a => :1
        WATCH a => +OK
        MULTI => +OK
        SETNX b 5 => +QUEUED
        APPEND b x => +QUEUED
        STRLEN a => +QUEUED
        EXEC => *[:0, :2, :1]
        WATCH a => +OK
        EXPIRE a 999 => :1
        MULTI => +OK
        DEL b => +QUEUED
        EXEC => *-1
        MULTI => +OK
        DEL a => +QUEUED
        INCR b => +QUEUED
        EXEC => -EXECABORT
        DEL a b c => :2
        MSETNX a 1 b 1 => :1
        DBSIZE => :2
        """);
  }

  @Test
  void writesAreAtomicUpTo16384Clauses() throws IOException {
    String keys = IntStream.range(0, 16_384).mapToObj(key -> " k" + key).collect(joining());
    String pairs = keys.replace(" k", " v k").substring(2) + " v";
    assertTrue(redis.call("MSET c 3" + pairs).startsWith("-CROSSSLOT"));
    assertEquals("+OK", redis.call("MSET" + pairs));
    assertTrue(redis.call("DEL c" + keys).startsWith("-CROSSSLOT"));
    assertTrue(redis.call("EXISTS c" + keys).startsWith("-CROSSSLOT"));
    assertEquals(":16384", redis.call("DEL" + keys));
    assertEquals(":1", redis.call("MSETNX" + pairs.substring(0, pairs.indexOf(" k1000 "))));
    try (RedisSocket cache = nodes.connect(3)) {
      assertEquals("+OK", cache.call("MSET c 3" + pairs));
      assertEquals(":16385", cache.call("DEL c" + keys));
    }
  }

  @Test
  void writesTakeLargeValuesAndLeasedKeys() throws IOException {
    String large = "x".repeat(600_000);
    assertEquals("+OK", redis.call("MSET a " + large + " b " + large));
    assertEquals("*[\"L\", \"L\"]", redis.call("MGET a b").replace(large, "L"));
    try (Lease lease = client.lease("{a}lease", LONG)) {
      lease.put("a", "leased");
      redis.assertPipeline(
          """
          SET b 2 => +OK
          MGET a b => *["leased", "2"]
          MSET a 0 b 1 => +OK
          MGET a b => *["0", "1"]
          """);
    }
  }

  @Test
  void readsAreAtomicUpTo16MiB() throws IOException {
    String large = "x".repeat(1 << 20);
    assertEquals("+OK", redis.call("SET a " + large));
    assertEquals("+OK", redis.call("SET b " + large));
    assertEquals("+OK", redis.call("MULTI"));
    assertEquals("+QUEUED", redis.call("MGET" + " a b".repeat(8)));
    assertEquals("+QUEUED", redis.call("EXISTS" + " a b c d".repeat(2500)));
    assertEquals(
        "*[*[" + "\"L\", ".repeat(15) + "\"L\"], :5000]", redis.call("EXEC").replace(large, "L"));
    assertEquals("+OK", redis.call("MULTI"));
    assertEquals("+QUEUED", redis.call("MGET" + " a b".repeat(9)));
    assertTrue(redis.call("EXEC").startsWith("-CROSSSLOT"));
  }

  @Test
  void mgetNeverSeesHalfOfAnMset() throws Exception {
    FutureTask<String> writer =
        new FutureTask<>(
            () -> {
              try (RedisSocket other = nodes.connect(3)) {
                for (int i = 1; i <= 50; i++) {
                  assertEquals("+OK", other.call("MSET a " + i + " b " + i));
                }
                return other.call("GET b");
              }
            });
    Thread.ofPlatform().start(writer);
    try {
      while (!writer.isDone()) {
        String reply = redis.call("MGET b a");
        assertTrue(reply.matches("\\*\\[(.+), \\1]"), reply);
      }
    } finally {
      assertEquals("\"50\"", writer.get());
    }
  }
}
