package io.apexkv.server.protocol.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with four groups, so that most requests are forwarded. */
@Tag("full")
@Tag("long")
class RedisClusterTest {

  private static final String CROSSSLOT =
      "-CROSSSLOT Keys in request don't hash to the same slot: see 'apex server policy"
          + " --cross-partition-transactions'";
  private static final Pattern STRING = Pattern.compile("\"([^\"]*)\"");

  @AutoClose private static RedisNodes nodes;
  @AutoClose private RedisSocket client;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new RedisNodes(folder, 3, 4);
    nodes.createKeyspace("1");
  }

  @BeforeEach
  void connect() throws IOException {
    client = nodes.connect(2);
    assertEquals("+OK", client.call("FLUSHALL"));
  }

  @Test
  void atomicWritesAcrossGroupsAreRefusedAndOtherCommandsWork() throws IOException {
    assertEquals(CROSSSLOT, client.call("MSET k0 x k1 x k2 x k3 x k4 x k5 x"));
    client.call("MULTI");
    client.call("DEL k0 k1 k2 k3 k4 k5");
    assertEquals(CROSSSLOT, client.call("EXEC"));
    assertEquals(":0", client.call("DBSIZE"));
    assertEquals("+OK", client.call("MSET {t}0 x {t}1 x {t}2 x {t}3 x {t}4 x {t}5 x"));
    nodes.fill("k", 3);
    assertEquals("*[\"v\", \"v\", \"v\", $-1, $-1, $-1]", client.call("MGET k0 k1 k2 k3 k4 k5"));
    assertEquals(":3", client.call("EXISTS k0 k1 k2 k3 k4 k5"));
    assertEquals(":3", client.call("DEL k0 k1 k2 k3 k4 k5"));
    assertEquals(":6", client.call("DBSIZE"));
  }

  @Test
  void eachCommandOfAPipelineRunsInTheKeyspaceThatWasSelectedBeforeIt() throws IOException {
    client.assertPipeline(
        """
        SET a linearizable => +OK
        SELECT 1 => +OK
        GET a => $-1
        SET a quorum => +OK
        SET b "" => +OK
        MGET a b c => *["quorum", "", $-1]
        MGET a => *["quorum"]
        EXISTS a b c => :2
        EXISTS c => :0
        STRLEN a => :6
        TYPE a => +string
        SELECT default => +OK
        MGET a b => *["linearizable", $-1]
        SELECT 1 => +OK
        DEL c => :0
        UNLINK a b a c => :2
        EXISTS a b => :0
        RESET => +RESET
        GET a => "linearizable"
        """);
  }

  @Test
  void aPipelineChangesNothingBehindARefusedSelectOrInATransaction() throws IOException {
    client.assertPipeline(
        """
        SELECT 2 => -ERR this node knows no quorum keyspace '2'; see 'apex keyspace list'
        SET lost 1 => -ERR REFUSED: this node knows no quorum keyspace '2'
        SELECT "" => -ERR this node knows no quorum keyspace ''
        SET lost 1 => -ERR REFUSED
        SELECT 1234567890123456789012345678901234567890 => -ERR this node knows no quorum keyspace
        SET lost 1 => -ERR REFUSED
        SELECT 1 => +OK
        MULTI => +OK
        SET lost 1 => -ERR UNSUPPORTED: a quorum keyspace has no transactions.
        EXEC => -EXECABORT
        GET lost => $-1
        SELECT 0 => +OK
        MULTI => +OK
        SELECT 1 => -ERR UNSUPPORTED: a quorum keyspace has no transactions.
        SET lost 1 => +QUEUED
        EXEC => -EXECABORT
        DBSIZE => :0
        """);
  }

  @Test
  void textSelectsAKeyspaceToo() throws IOException {
    client.send("SELECT 1\nSET t a b\nGET t\nSELECT 0\nGET t\nSELECT 1\nDEL t\nGET t\n");
    client.send("SET only-text 1\nKEYS only-\nDEL only-text\n");
    for (String reply :
        List.of(
            "OK",
            "OK",
            "VALUE a b",
            "OK",
            "NOT_FOUND",
            "OK",
            "OK",
            "NOT_FOUND",
            "OK",
            "KEYS only-text",
            "OK")) {
      assertEquals(reply, client.line());
    }
  }

  @Test
  void aScanFindsEachKeyOnceWithAnotherNodeForEachCall() throws IOException {
    nodes.fill("k", 1500);
    nodes.fill("other", 100);
    List<String> found = new ArrayList<>();
    String cursor = "0";
    int calls = 0;
    do {
      try (RedisSocket once = nodes.connect(1 + calls++ % 3)) {
        List<String> strings = strings(once.call("SCAN " + cursor + " MATCH k* COUNT 100"));
        cursor = strings.getFirst();
        assertTrue(Long.parseLong(cursor) < 1L << 53, "JavaScript can count it");
        assertTrue(strings.size() <= 101);
        found.addAll(strings.subList(1, strings.size()));
      }
    } while (!cursor.equals("0"));
    Set<String> all = IntStream.range(0, 1500).mapToObj(i -> "k" + i).collect(Collectors.toSet());
    assertEquals(1500, found.size());
    assertEquals(all, Set.copyOf(found));
    assertEquals(all, Set.copyOf(strings(client.call("KEYS k*"))));
    assertEquals(":1600", client.call("DBSIZE"));
  }

  @Test
  void withTheSettingEachPartitionRunsItsShare() throws IOException {
    client.close();
    client = nodes.connect(3);
    client.assertPipeline(
        """
        MSET k0 0 k1 1 k2 2 k3 3 k4 4 k5 5 => +OK
        MULTI => +OK
        INCR k5 => +QUEUED
        SETNX k4 x => +QUEUED
        SETNX k6 6 => +QUEUED
        INCRBYFLOAT k1 0.5 => +QUEUED
        DEL k2 k3 k7 => +QUEUED
        MGET k6 k5 k4 k3 k2 k1 k0 => +QUEUED
        EXEC => *[:6, :0, :1, "1.5", :2, *["6", "6", "4", $-1, $-1, "1.5", "0"]]
        MSETNX k2 x k3 x k7 x k8 x k9 x => -CROSSSLOT
        WATCH k0 => +OK
        MULTI => +OK
        DEL k0 k1 k4 k5 k6 => +QUEUED
        EXEC => -CROSSSLOT
        DBSIZE => :5
        CONFIG GET databases => *["databases", "2"]
        """);
  }

  @Test
  void commandsThatReadBeforeTheyWriteLoseNothing() throws Exception {
    onEachNode(
        each -> {
          for (int i = 0; i < 20; i++) {
            assertTrue(each.call("INCRBYFLOAT sum 0.25").startsWith("\""));
          }
        });
    assertEquals("\"15\"", client.call("GET sum"));
  }

  private static List<String> strings(String reply) {
    return STRING.matcher(reply).results().map(string -> string.group(1)).toList();
  }

  @Test
  void watchLetsNoIncrementGetLost() throws Exception {
    client.call("SET n 0");
    onEachNode(
        each -> {
          for (int done = 0; done < 30; ) {
            each.call("WATCH n");
            int old = Integer.parseInt(strings(each.call("GET n")).getFirst());
            each.call("MULTI");
            each.call("SET n " + (old + 1));
            done += each.call("EXEC").equals("*[+OK]") ? 1 : 0;
          }
        });
    assertEquals("\"90\"", client.call("GET n"));
  }

  @Test
  void anMgetNeverSeesHalfOfAnMset() throws Exception {
    onEachNode(
        each -> {
          for (int i = 0; i < 100; i++) {
            String value = each.socket.getLocalPort() + "-" + i;
            String tag = i % 20 == 0 ? "{long}" : "{t}";
            List<String> keys =
                IntStream.range(0, i % 20 == 0 ? 3000 : 2).mapToObj(key -> tag + key).toList();
            assertEquals(
                "+OK", each.call("MSET " + String.join(" " + value + " ", keys) + " " + value));
            List<String> seen = strings(each.call("MGET " + String.join(" ", keys)));
            assertEquals(keys.size(), seen.size());
            assertEquals(1, Set.copyOf(seen).size());
          }
        });
  }

  /** The kernel answers BUSY if a value grows by more than a quarter while a request waits. */
  @Test
  void expireSucceedsWhileOthersChangeTheLengthOfItsValue() throws Exception {
    String longValue = "v".repeat(5_000);
    onEachNode(
        each -> {
          each.send(("SET a v\r\nEXPIRE a 99\r\nSET a " + longValue + "\r\n").repeat(50));
          for (int i = 0; i < 50; i++) {
            assertEquals("+OK :1 +OK", each.reply() + " " + each.reply() + " " + each.reply());
          }
        });
  }

  private interface Work {
    void on(RedisSocket client) throws IOException;
  }

  private static void onEachNode(Work work) throws Exception {
    List<Callable<Boolean>> tasks = new ArrayList<>();
    for (int node : List.of(1, 2, 3)) {
      tasks.add(
          () -> {
            try (RedisSocket each = nodes.connect(node)) {
              work.on(each);
              return true;
            }
          });
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
      for (Future<Boolean> task : threads.invokeAll(tasks)) {
        assertTrue(task.get());
      }
    }
  }
}
