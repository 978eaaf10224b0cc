package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.Opened;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Node 1 of three, after the others have stopped. So it is a minority, and has no leader. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@Tag("full")
@Tag("long")
class QuorumKeysTest {

  @AutoClose private NodeWithHttp node;

  @BeforeAll
  @Timeout(120)
  void start(@TempDir Path folder) throws Exception {
    List<Member> members = RunningNode.members(3);
    Opened others = new Opened();
    NodeSettings first = RunningNode.formatted(folder.resolve("node1"), 1, members, 1);
    node = NodeWithHttp.around(RunningNode.start(first), first);
    for (int id = 2; id <= 3; id++) {
      others.add(
          RunningNode.start(RunningNode.formatted(folder.resolve("node" + id), id, members, 1)));
    }
    try (others;
        KeyValueClient admin = KeyValueClient.await(node.served().settings().port())) {
      admin.change(keyspace("all", 3, 1, 3, false));
      admin.change(keyspace("carts", 1, 1, 1, true));
      await(() -> node.put("k?keyspace=all", "v").status() == 204);
      await(() -> node.put("l?keyspace=all", "w").status() == 204);
      await(() -> node.ask("GET /v1/kv?keyspace=all").status() == 200);
      await(() -> node.ask("GET /v1/kv/k?keyspace=carts").status() == 404);
      await(() -> keyspaces().at("/keyspaces/2/nodes").size() == 3);
    }
    await(() -> node.ask("GET /health/ready").status() == 503);
  }

  private static MapChange keyspace(String name, int copies, int read, int write, boolean sloppy) {
    return new MapChange.CreateKeyspace(
        new KeyspaceSettings(name, copies, read, write, sloppy, 60_000));
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(50);
    }
  }

  private JsonNode keyspaces() throws IOException {
    return node.ask("GET /v1/keyspaces").json();
  }

  /** HTTP 1.0 has no chunks. */
  private JsonNode list(String path) throws IOException {
    return node.raw("GET " + path + " HTTP/1.0\r\nHost: localhost\r\n\r\n").json();
  }

  @Test
  void aMinorityWritesAndReadsAndTellsWhatIsSloppy() throws Exception {
    String large = "v".repeat(20_000);
    List<String> sloppy = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      String key = "cart" + i + "?keyspace=carts";
      RawAnswer put = node.put(key, large);
      assertEquals(204, put.status(), put.body());
      RawAnswer got = node.ask("GET /v1/kv/" + key);
      assertEquals(large, got.body());
      assertEquals(put.header("Apex-Stamp"), got.header("Apex-Stamp"));
      sloppy.add(put.header("Apex-Sloppy"));

      RawAnswer deleted = node.ask("DELETE /v1/kv/" + key);
      assertEquals(204, deleted.status());
      assertTrue(deleted.header("Apex-Stamp").compareTo(put.header("Apex-Stamp")) > 0);
      got = node.ask("GET /v1/kv/" + key);
      got.assertRefused(404, "NOT_FOUND");
      assertEquals(deleted.header("Apex-Stamp"), got.header("Apex-Stamp"));
    }
    assertTrue(sloppy.containsAll(List.of("true", "false")), "it has a third of the copies");

    long hints = sloppy.stream().filter("true"::equals).count();
    await(() -> keyspaces().at("/keyspaces/2/nodes/0/hints").asLong(0) == hints);
    String series = "apexkv_keyspace_hints{keyspace=\"carts\"} " + hints + ".0";
    await(() -> node.ask("GET /metrics").body().contains(series));
  }

  @Test
  void aListNeedsAReadQuorumOfEveryPartition() throws IOException {
    JsonNode first = list("/v1/kv?keyspace=all&limit=1");
    assertEquals("k", first.at("/items/0/key").asString());
    assertEquals("v", first.at("/items/0/value").asString());
    assertEquals(
        node.ask("GET /v1/kv/k?keyspace=all").header("Apex-Stamp"),
        first.at("/items/0/stamp").asString());
    JsonNode last = list(first.get("next").asString());
    assertEquals(List.of("l"), last.findValuesAsString("key"));
    assertFalse(last.has("next"));
    node.ask("GET /v1/kv?keyspace=carts").assertRefused(503, "NO_QUORUM");
    node.ask("GET /v1/kv?keyspace=cards").assertRefused(400, "NO_SUCH_KEYSPACE");
  }

  @Test
  void aWriteWithoutAQuorumIsNotApplied() throws IOException {
    RawAnswer answer = node.put("k?keyspace=all", "other");
    answer.assertRefused(503, "NO_QUORUM");
    assertTrue(answer.body().contains("needs 3 of 3 copies"), answer.body());
    assertEquals("v", node.ask("GET /v1/kv/k?keyspace=all").body());
  }

  @Test
  void aReadHasNoTagThatAConditionCouldMatch() throws IOException {
    String get = "GET /v1/kv/k?keyspace=all";
    assertEquals("v", node.ask(get, "If-None-Match: \"1\"", "If-Match: *").body());
    assertEquals(304, node.ask(get, "If-None-Match: *").status());
    node.ask(get, "If-Match: \"1\"").assertRefused(412, "CAS_FAILED");
  }

  @Test
  @Timeout(60)
  void aMinorityIsReadyForAQuorumKeyspace() throws Exception {
    await(() -> node.ask("GET /health/ready?keyspace=carts&by=balancer").status() == 200);
    node.ask("GET /health/ready?keyspace=default").assertRefused(503, "NOT_READY");
    node.ask("GET /health/ready?keyspace=typo").assertRefused(400, "NO_SUCH_KEYSPACE");
  }

  @Test
  void whatOnlyTheDefaultKeyspaceHasIsRefused() throws IOException {
    for (String condition : List.of("If-Match: *", "If-None-Match: *")) {
      node.put("a?keyspace=carts", "v", condition).assertRefused(400, "UNSUPPORTED");
    }
    node.put("a?keyspace=carts&ttl=5", "v").assertRefused(400, "UNSUPPORTED");
    for (String path : List.of("kv/a?stale&", "kv/a?replica&", "watch?", "watch/a?")) {
      node.ask("GET /v1/" + path + "keyspace=carts").assertRefused(400, "UNSUPPORTED");
    }
  }

  @Test
  void anInvalidKeyspaceIsNeverTakenForTheDefaultOne() throws IOException {
    node.put("a?keyspace=cards", "v").assertRefused(400, "NO_SUCH_KEYSPACE");
    for (String query : List.of("keyspace", "keyspace=a+b", "keyspace=default&keyspace=carts")) {
      node.put("a?" + query, "v").assertRefused(400, "MALFORMED");
    }
    node.put("a".repeat(4091) + "?keyspace=carts", "v").assertRefused(414, "TOO_LARGE");
    node.ask("GET /v1/kv/k?keyspace=default&stale").assertRefused(404, "NOT_FOUND");
  }

  @Test
  void theListAndTheDashboardHaveAllKeyspaces() throws Exception {
    JsonNode list = keyspaces().get("keyspaces");
    assertEquals(List.of("default", "all", "carts"), list.findValuesAsString("name"));
    assertEquals(3, list.at("/1/write").asInt());
    assertEquals(2, list.at("/1/nodes/0/keys").asInt());
    await(() -> node.ask("GET /dashboard/state").json().at("/quorum/keyspaces").size() == 3);
  }

  @Test
  void aKeyspaceWithoutAQuorumIsUnavailable() throws Exception {
    await(() -> keyspaces().at("/keyspaces/1/nodes").size() == 1);
    JsonNode told = keyspaces();
    assertEquals("unavailable", told.get("health").asString());
    assertEquals(Keyspace.PARTITIONS, told.at("/keyspaces/1/partitionsWithoutQuorum").asInt());
    assertEquals(0, told.at("/keyspaces/2/partitionsWithoutQuorum").asInt(), "it is sloppy");
  }
}
