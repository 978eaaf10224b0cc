package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.Signal;
import io.apexkv.client.ApexClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** A real cluster is saved while it is written to and loses a leader; a new one has its data. */
@Timeout(value = 400, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
class BackupEndToEndTest {

  private static final int KEYS = 100;

  /** So long that a group needs several pieces. */
  private static final String VALUE = "v".repeat(50_000);

  @TempDir private Path directory;

  @AfterEach
  void stopEverything() {
    apex("old", "down", "--timeout", "1");
    apex("new", "down", "--timeout", "1");
  }

  @Test
  void aRestoredClusterHasEveryAcknowledgedWriteAndItsVersionsGrow() throws Exception {
    String file = directory.resolve("monday.backup").toString();
    done(apex("old", "up", "--ports", Ports.someFree(3).toString(), "--groups", "3"));
    leadersMove();
    long version = saveUnderLoad(file);
    refused(64, "never overwrites", apex("old", "backup", file));
    refused(64, "has the data of a cluster", apex("old", "restore", file));
    aMinorityGivesNoBackup();
    done(apex("old", "kill", "all"));

    String explained = done(ApexRun.of(List.of("inspect", "--json", "--all", file)));
    assertTrue(explained.contains("\"key\":\"k99\""), explained);
    assertTrue(explained.contains("\"whole\":true"), explained);
    String data = directory.resolve("data").toString();
    String restored =
        done(ApexRun.of(List.of("restore", file, "--cluster", "5eed", "--id", "7", data)));
    assertTrue(restored.matches("(?s).*checksum (\\w{8}).*cluster \\1[1]0{19}5eed.*"), restored);
    done(ApexRun.of(List.of("verify", data)));

    done(apex("new", "restore", file, "--ports", Ports.someFree(3).toString()));
    assertNotEquals(cluster("old").id(), cluster("new").id());
    done(apex("new", "up"));
    try (ApexClient client = connect("new")) {
      assertTrue(client.compareAndSet("k0", version, 0 + VALUE));
      long jumped = client.getItem("k0").orElseThrow().version();
      assertTrue(jumped > 1L << 50 && jumped < 1L << 53, () -> "a jump by the clock: " + jumped);
      assertEquals(23, client.timeToLive("expiring").orElseThrow().toHours());
    }
    done(apex("new", "kill", "all"));
    done(apex("new", "up"));
    try (ApexClient client = connect("new")) {
      assertTrue(client.getItem("k0").orElseThrow().version() > version);
      for (int i = 0; i < KEYS; i++) {
        assertEquals(i + VALUE, client.get("k" + i).orElseThrow());
      }
    }
  }

  /** {@code apex transfer} is tested here, because a cluster of its own would cost seconds. */
  private void leadersMove() {
    refused(64, "there is no group 4", apex("old", "transfer", "4"));
    refused(64, "there is no node 4", apex("old", "transfer", "--to", "4"));
    String moved = done(apex("old", "transfer", "1", "--timeout", "60"));
    assertTrue(moved.matches("group 1: node . took over from node .\\R"), moved);
    String json = done(apex("old", "transfer", "--to", "1", "--json", "--timeout", "60"));
    assertEquals(4, json.split("\"leader\":1,\"done\":true", -1).length, json);
  }

  /** Returns the version of the first key. */
  private long saveUnderLoad(String file) throws Exception {
    try (ApexClient client = connect("old")) {
      for (int i = 0; i < KEYS; i++) {
        client.put("k" + i, i + VALUE);
      }
      client.put("expiring", "v", Duration.ofDays(1));
      CompletableFuture<ApexRun> backup =
          CompletableFuture.supplyAsync(() -> apex("old", "backup", file));
      while (!backup.isDone() && !hasFile(".part")) {
        Thread.sleep(1);
      }
      // The backup asks node 1 first, and that node leads.
      Objects.requireNonNull(files("old").pid(1).living()).signal(Signal.KILL);
      while (!backup.isDone()) {
        client.put("load", VALUE);
      }
      done(backup.get());
      return client.getItem("k0").orElseThrow().version();
    }
  }

  private void aMinorityGivesNoBackup() throws IOException {
    refused(1, "no new leader within 1 s", apex("old", "transfer", "--to", "1", "--timeout", "1"));
    done(apex("old", "kill", "2"));
    String file = directory.resolve("tuesday").toString();
    String last = cluster("old").address(3);
    refused(
        1,
        "can't reach a leader",
        ApexRun.of(List.of("backup", "--servers", last, "--timeout", "1", file)));
    assertFalse(hasFile("tuesday") || hasFile(".part"));
  }

  private boolean hasFile(String ending) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.anyMatch(file -> file.toString().endsWith(ending));
    }
  }

  private static String done(ApexRun run) {
    assertEquals(0, run.exitCode(), run::toString);
    return run.out();
  }

  private static void refused(int exitCode, String words, ApexRun run) {
    assertEquals(exitCode, run.exitCode(), run::toString);
    assertTrue(run.err().replaceAll("\\s+", " ").contains(words), run::toString);
  }

  private ClusterFiles files(String name) {
    return new ClusterFiles(directory.resolve(name));
  }

  private LocalCluster cluster(String name) throws IOException {
    return LocalCluster.read(files(name));
  }

  private ApexClient connect(String name) throws IOException {
    return ApexClient.connect(String.join(",", cluster(name).addresses()));
  }

  private ApexRun apex(String name, String command, String... arguments) {
    List<String> all = new ArrayList<>(List.of(command, "--dir", files(name).root().toString()));
    all.addAll(List.of(arguments));
    return ApexRun.of(all);
  }
}
