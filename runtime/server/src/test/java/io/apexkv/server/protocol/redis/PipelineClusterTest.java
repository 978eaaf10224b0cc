package io.apexkv.server.protocol.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.Watch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pipelines on three real nodes with four partitions, and without cross-partition transactions. */
@Tag("full")
@Tag("long")
class PipelineClusterTest {
  private static final int KEYS = 12;
  private static final int WRITES = 3_000;

  @AutoClose private static RedisNodes nodes;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new RedisNodes(folder, 3, 4);
  }

  /** Write n sets a random key to n. Who has seen it must see all earlier writes. */
  @Test
  void aPipelinedReaderSeesAPrefixOfAPipelinedWriter() throws Exception {
    int[] keyOf = new Random(1).ints(WRITES + 1, 0, KEYS).toArray();
    FutureTask<Void> writer = new FutureTask<>(() -> write(keyOf));
    Thread.ofPlatform().start(writer);
    Random random = new Random(2);
    try (RedisSocket reader = nodes.connect(2)) {
      int newest = 0;
      while (!writer.isDone()) {
        List<Integer> keys = random.ints(30, 0, KEYS).boxed().toList();
        List<String> replies = reader.pipeline(keys.stream().map(key -> "GET o" + key).toList());
        for (int i = 0; i < keys.size(); i++) {
          String reply = replies.get(i);
          int seen = reply.equals("$-1") ? 0 : Integer.parseInt(reply.replace("\"", ""));
          for (int missed = seen + 1; missed <= newest; missed++) {
            assertTrue(keyOf[missed] != keys.get(i), "saw write " + newest + ", but not " + missed);
          }
          newest = Math.max(newest, seen);
        }
      }
    } finally {
      writer.get();
    }
  }

  private static Void write(int[] keyOf) throws IOException {
    try (RedisSocket client = nodes.connect(1)) {
      for (int first = 1; first <= WRITES; first += 30) {
        List<String> commands = new ArrayList<>();
        for (int write = first; write < first + 30; write++) {
          commands.add("SET o" + keyOf[write] + " " + write);
        }
        client.pipeline(commands).forEach(reply -> assertEquals("+OK", reply));
      }
    }
    return null;
  }

  @Test
  void aBatchHidesNoChangeFromAWatchAndFailsNoInnocentCommand() throws IOException {
    try (ApexClient client = ApexClient.connect("127.0.0.1:" + nodes.port(1));
        Watch watch = client.watch("{b}n");
        RedisSocket redis = nodes.connect(2)) {
      List<String> replies =
          redis.pipeline(
              List.of(
                  "SETRANGE {b}text 0 x",
                  "INCRBYFLOAT {b}n 1.5",
                  "INCRBYFLOAT {b}n 1.5",
                  "INCR {b}text",
                  "COPY {b}n {b}copy",
                  "GET {b}n",
                  "SET {b}n 7"));
      assertEquals(
          "[:1, \"1.5\", \"3\", -ERR value is not an integer or out of range, :1, \"3\", +OK]",
          replies.toString());
      for (String value : List.of("1.5", "3", "7")) {
        assertEquals(value, watch.next(Duration.ofMinutes(1)).orElseThrow().text());
      }
    }
  }

  @Test
  void pipelinedCommandsTakeTheLongestValue() throws IOException {
    String almost = "v".repeat(ClausePlan.MOST_VALUE_BYTES - 1);
    try (RedisSocket redis = nodes.connect(2)) {
      List<String> replies =
          redis.pipeline(
              List.of(
                  "SET long " + almost,
                  "APPEND long x",
                  "APPEND long y",
                  "GETEX long EX 999",
                  "PERSIST long",
                  "DEL long"));
      assertEquals(
          "[+OK, :1048576, -ERR TOO_LARGE: a value has at most 1048576 bytes, \"Lx\", :1, :1]",
          replies.toString().replace(almost, "L"));
    }
  }

  @Test
  void anMgetInOnePartitionIsAtomicBeyondALongRead() throws IOException {
    String large = "x".repeat(1 << 20);
    try (RedisSocket redis = nodes.connect(2)) {
      assertEquals("+OK", redis.call("SET a " + large));
      assertEquals(
          "*[" + "\"L\", ".repeat(16) + "\"L\"]",
          redis.call("MGET" + " a".repeat(17)).replace(large, "L"));
      assertTrue(redis.call("MGET b" + " a".repeat(17)).startsWith("-CROSSSLOT"));
    }
  }
}
