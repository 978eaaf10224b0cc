package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.client.ApexClient;
import io.apexkv.client.QuorumKeyspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** The quorum keyspaces of a real cluster are scanned, saved, and restored on fewer nodes. */
@Tag("full")
@Timeout(value = 400, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
class KeyspaceBackupEndToEndTest {

  /** More than a page. */
  private static final int KEYS = 700;

  @TempDir private Path directory;

  @AfterEach
  void stopEverything() {
    apex("old", "down", "--timeout", "1");
    apex("new", "down", "--timeout", "1");
  }

  @Test
  void aRestoredClusterHasTheKeysAndStampsAndABackupThatLacksSomeSaysSo() throws IOException {
    String ports = Ports.someFree(3).toString();
    expect(0, "", apex("old", "up", "--ports", ports));
    create("carts", "--copies", "3");
    create("seen", "--copies", "1", "--sloppy");
    List<String> saved = fill();
    expect(0, "k1 = v1", apex("old", "cli", "--keyspace", "carts", "SCAN", "--limit", "1"));
    expect(0, "with keyspace carts: 699 keys, N = 3", apex("old", "backup", file("whole")));
    String explained = ApexRun.of(List.of("inspect", "--json", "--all", file("whole"))).out();
    assertTrue(explained.matches("(?s).*\"keyspace\":\"seen\"[^}]*\"key\":\"k1\".*"), explained);

    expect(0, "", apex("old", "kill", "3"));
    expect(
        2, "scan of keyspace seen failed", apex("old", "backup", file("part"), "--timeout", "3"));
    expect(0, "MAY LACK keys", apex("part", "restore", file("part")));
    expect(
        0,
        "\"formatVersion\":1",
        apex("old", "backup", file("plain"), "--without-keyspaces", "--json"));
    expect(0, "", apex("old", "kill", "all"));

    String two = Ports.someFree(2).toString();
    expect(64, "'carts' has 3 copies", apex("new", "restore", file("whole"), "--ports", two));
    assertFalse(Files.exists(directory.resolve("new/node-1")));
    expect(0, "N = 2", apex("new", "restore", file("whole"), "--ports", two, "--copies", "2"));
    expect(0, "", apex("new", "up"));
    expect(0, "699 keys", apex("new", "keyspace check", "carts", "--wait", "60s"));
    try (ApexClient client = connect("new")) {
      assertEquals(saved, contents(client));
      client.keyspace("seen").put("k1", "later");
    }
    expect(0, "", apex("new", "kill", "all"));
    expect(0, "", apex("new", "up"));
    try (ApexClient client = connect("new")) {
      assertEquals("later", client.keyspace("seen").get("k1").orElseThrow());
      assertEquals(KEYS - 1, client.keyspace("seen").keys("").count());
    }
  }

  private void create(String name, String... settings) {
    List<String> words = new ArrayList<>(List.of(name, "--kind", "quorum"));
    words.addAll(List.of(settings));
    expect(0, "", apex("old", "keyspace create", words.toArray(String[]::new)));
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
      expect(0, "", apex("old", "keyspace check", "seen", "--wait", "60s"));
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

  private static void expect(int exitCode, String words, ApexRun run) {
    assertEquals(exitCode, run.exitCode(), run::toString);
    assertTrue((run.out() + run.err()).replaceAll("\\s+", " ").contains(words), run::toString);
  }

  private String file(String name) {
    return directory.resolve(name + ".backup").toString();
  }

  private ApexClient connect(String name) throws IOException {
    LocalCluster cluster = LocalCluster.read(new ClusterFiles(directory.resolve(name)));
    return ApexClient.builder(String.join(",", cluster.addresses()))
        .timeout(Duration.ofSeconds(60))
        .build();
  }

  private ApexRun apex(String name, String command, String... arguments) {
    List<String> all = new ArrayList<>(List.of(command.split(" ", -1)));
    all.addAll(List.of("--dir", directory.resolve(name).toString()));
    all.addAll(List.of(arguments));
    return ApexRun.of(all);
  }
}
