package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.process.Signal;
import io.apexkv.client.ApexClient;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.FileNames;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** A real cluster is saved while it is written to and loses a leader; a new one has its data. */
@Timeout(value = 400, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
class BackupEndToEndTest extends LocalClusterFixture {

  private static final int KEYS = 100;

  /** So long that a group needs several pieces. */
  private static final String VALUE = "v".repeat(50_000);

  private int writesDuringBackup;

  @Test
  void aRestoredClusterHasEveryAcknowledgedWriteAndItsVersionsGrow() throws Exception {
    String file = directory.resolve("monday.backup").toString();
    on("old", "up", "--ports", Ports.someFree(3).toString(), "--groups", "3").ended(0);
    leadersMove();
    aScrubRepairs();
    long version = saveUnderLoad(file);
    refused(64, "never overwrites", on("old", "backup", file));
    refused(64, "has the data of a cluster", on("old", "restore", file));
    aMinorityGivesNoBackup();
    on("old", "kill", "all").ended(0);

    String explained = ApexRun.apex("inspect", "--json", "--all", file).ended(0).out();
    assertTrue(explained.contains("\"key\":\"k99\""), explained);
    assertTrue(explained.contains("\"whole\":true"), explained);
    String data = directory.resolve("data").toString();
    String restored =
        ApexRun.apex("restore", file, "--cluster", "5eed", "--id", "7", data).ended(0).out();
    assertTrue(restored.matches("(?s).*checksum (\\w{8}).*cluster \\1\\w{8}0{12}5eed.*"), restored);
    ApexRun.apex("verify", data).ended(0);

    on("new", "restore", file, "--ports", Ports.someFree(3).toString()).ended(0);
    assertNotEquals(cluster("old").id(), cluster("new").id());
    ClusterId id = ClusterId.parse(cluster("new").id());
    assertEquals(id.restoredFrom(ClusterId.parse(cluster("old").id())), id, "clients follow");
    on("new", "up").ended(0);
    try (ApexClient client = connect("new")) {
      assertTrue(client.compareAndSet("k0", version, 0 + VALUE));
      long jumped = client.getItem("k0").orElseThrow().version();
      assertTrue(jumped > 1L << 50 && jumped < 1L << 53, () -> "a jump by the clock: " + jumped);
      assertEquals(23, client.timeToLive("expiring").orElseThrow().toHours());
      for (int i = 1; i < writesDuringBackup; i++) {
        assertTrue(
            client.get("chain" + i).isEmpty() || client.get("chain" + (i - 1)).isPresent(),
            "a gap before write " + i);
      }
    }
    on("new", "kill", "all").ended(0);
    on("new", "up").ended(0);
    try (ApexClient client = connect("new")) {
      assertTrue(client.getItem("k0").orElseThrow().version() > version);
      for (int i = 0; i < KEYS; i++) {
        assertEquals(i + VALUE, client.get("k" + i).orElseThrow());
      }
    }
  }

  /** {@code apex transfer} is tested here, because a cluster of its own would cost seconds. */
  private void leadersMove() {
    refused(64, "there is no group 4", on("old", "transfer", "4"));
    refused(64, "there is no node 4", on("old", "transfer", "--to", "4"));
    String moved = on("old", "transfer", "1", "--timeout", "60").ended(0).out();
    assertTrue(
        moved.matches("group 1: node . took over from node .\\R.*moves them back\\.\\R"), moved);
    String json = on("old", "transfer", "--to", "1", "--json", "--timeout", "60").ended(0).out();
    assertEquals(4, json.split("\"leader\":1,\"done\":true", -1).length, json);
  }

  /** So is {@code apex scrub}. */
  private void aScrubRepairs() throws IOException {
    refused(64, "there is no node 4", on("old", "scrub", "4"));
    Path superblock = files("old").data(2).resolve(FileNames.of(Superblock.FILE));
    try (FileChannel file = FileChannel.open(superblock, StandardOpenOption.WRITE)) {
      file.truncate(Superblock.FILE_BYTES - Sectors.BLOCK_BYTES);
    }
    String said = on("old", "scrub", "--wait").ended(0).out();
    assertTrue(said.matches("(node .: read .*\\R){3}"), said);
    on("old", "status").printed("node 2 has repaired 1 damage").printed("last scrub: ");
  }

  /** Returns the version of the first key. */
  private long saveUnderLoad(String file) throws Exception {
    try (ApexClient client = connect("old")) {
      for (int i = 0; i < KEYS; i++) {
        client.put("k" + i, i + VALUE);
      }
      client.put("expiring", "v", Duration.ofDays(1));
      // Node 2 is the planned leader of group 1, so leader balancing does not revert this.
      on("old", "transfer", "1", "--to", "2", "--timeout", "60").ended(0);
      String servers = String.join(",", Stream.of(2, 1, 3).map(cluster("old")::address).toList());
      CompletableFuture<ApexRun> backup =
          CompletableFuture.supplyAsync(() -> ApexRun.apex("backup", "--servers", servers, file));
      while (!backup.isDone() && !hasFile(".part")) {
        Thread.sleep(1);
      }
      // The backup asks node 2 first, and that node leads group 1.
      Objects.requireNonNull(files("old").pid(2).living()).signal(Signal.KILL);
      for (; !backup.isDone(); writesDuringBackup++) {
        client.put("load", VALUE);
        client.put("chain" + writesDuringBackup, "v");
      }
      backup.get().ended(0).printed("all groups show one moment");
      return client.getItem("k0").orElseThrow().version();
    }
  }

  private void aMinorityGivesNoBackup() throws IOException {
    refused(1, "no new leader within 1 s", on("old", "transfer", "--to", "2", "--timeout", "1"));
    on("old", "kill", "1").ended(0);
    on("old", "scrub", "1").ended(1).printed("node 1: not scrubbed: it does not answer");
    String file = directory.resolve("tuesday").toString();
    String last = cluster("old").address(3);
    refused(
        1,
        "can't reach a leader",
        ApexRun.apex("backup", "--servers", last, "--timeout", "1", file));
    assertFalse(hasFile("tuesday") || hasFile(".part"));
  }

  private boolean hasFile(String ending) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.anyMatch(file -> file.toString().endsWith(ending));
    }
  }

  private static void refused(int exitCode, String words, ApexRun run) {
    assertTrue(run.ended(exitCode).err().replaceAll("\\s+", " ").contains(words), run::toString);
  }
}
