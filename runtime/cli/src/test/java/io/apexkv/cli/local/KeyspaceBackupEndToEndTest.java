package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.client.ApexClient;
import io.apexkv.client.QuorumKeyspace;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** The quorum keyspaces of a real cluster are scanned, saved, and restored on fewer nodes. */
@Tag("full")
@Tag("long")
@Timeout(value = 400, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
class KeyspaceBackupEndToEndTest extends LocalClusterFixture {

  /** More than a page. */
  private static final int KEYS = 700;

  @Test
  void aRestoredClusterHasTheKeysAndStampsAndABackupThatLacksSomeSaysSo() throws IOException {
    String ports = Ports.someFree(3).toString();
    on("old", "up", "--ports", ports).ended(0);
    on("old", "keyspace create", "carts", "--kind", "quorum", "--copies", "3").ended(0);
    on("old", "keyspace create", "seen", "--kind", "quorum", "--copies", "1", "--sloppy").ended(0);
    List<String> saved = fill();
    on("old", "cli", "--keyspace", "carts", "SCAN", "--limit", "1").ended(0).said("k1 = v1");
    on("old", "backup", file("whole")).ended(0).said("with keyspace carts: 699 keys, N = 3");
    String explained = ApexRun.apex("inspect", "--json", "--all", file("whole")).out();
    assertTrue(explained.matches("(?s).*\"keyspace\":\"seen\"[^}]*\"key\":\"k1\".*"), explained);

    on("old", "kill", "3").ended(0);
    on("old", "backup", file("part"), "--timeout", "3")
        .ended(2)
        .said("scan of keyspace seen failed");
    on("part", "restore", file("part")).ended(0).said("MAY LACK keys");
    on("old", "backup", file("plain"), "--without-keyspaces", "--json")
        .ended(0)
        .said("\"keyspacesLeftOut\":[\"carts\"");
    on("old", "kill", "all").ended(0);

    String two = Ports.someFree(2).toString();
    on("new", "restore", file("whole"), "--ports", two).ended(64).said("'carts' has 3 copies");
    assertFalse(Files.exists(directory.resolve("new/node-1")));
    on("new", "restore", file("whole"), "--ports", two, "--copies", "2").ended(0).said("N = 2");
    on("new", "up").ended(0);
    on("new", "keyspace check", "carts", "--wait", "60s").ended(0).said("699 keys");
    try (ApexClient client = connect("new")) {
      assertEquals(saved, contents(client));
      client.keyspace("seen").put("k1", "later");
    }
    on("new", "kill", "all").ended(0);
    on("new", "up").ended(0);
    try (ApexClient client = connect("new")) {
      assertEquals("later", client.keyspace("seen").get("k1").orElseThrow());
      assertEquals(KEYS - 1, client.keyspace("seen").keys("").count());
    }
  }

  private List<String> fill() throws IOException {
    try (ApexClient client = connect("old")) {
      for (QuorumKeyspace keyspace : List.of(client.keyspace("carts"), client.keyspace("seen"))) {
        IntStream.range(0, KEYS)
            .mapToObj(i -> keyspace.putAsync("k" + i, i == 2 ? "v".repeat(1 << 20) : "v" + i))
            .toList()
            .forEach(CompletableFuture::join);
      }
      client.keyspace("carts").delete("k0");
      client.keyspace("seen").delete("k0");
      on("old", "keyspace check", "seen", "--wait", "60s").ended(0);
      List<String> contents = contents(client);
      assertEquals(2 * (KEYS - 1), contents.size());
      return contents;
    }
  }

  private static List<String> contents(ApexClient client) {
    return Stream.of("carts", "seen")
        .flatMap(name -> client.keyspace(name).scan(""))
        .map(item -> item.keyText() + " " + item.text().hashCode() + " " + item.stamp())
        .toList();
  }

  private String file(String name) {
    return directory.resolve(name + ".backup").toString();
  }
}
