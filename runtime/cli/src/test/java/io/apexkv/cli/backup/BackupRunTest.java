package io.apexkv.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.local.Ports;
import io.apexkv.client.ApexClient;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.backup.WritePause;
import io.apexkv.kernel.backup.client.Backup;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.server.backup.BackupWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A backup of a real node. */
@Tag("full")
class BackupRunTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  private final String port = Ports.someFree(1).toString();
  private final List<String> addresses = List.of("127.0.0.1:" + port);
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    ApexRun.on(directory.resolve("up"), "down", "--timeout", "0");
  }

  @Test
  void onlyNoPauseGivesSeveralMoments() throws Exception {
    String up = "up --groups 2 --memory 128m --cross-partition-transactions=false --ports " + port;
    ApexRun.on(directory.resolve("up"), up).ended(0);
    assertFalse(save("unpaused", 0).isPointInTime());
    assertTrue(save("paused", WritePause.MAX_MILLIS).isPointInTime());
  }

  @Test
  void onePartitionNeedsNoPauseDespiteTheSettingForTransactions() throws Exception {
    ApexRun.on(directory.resolve("up"), "up --memory 128m --ports " + port).ended(0);
    ApexRun.on(directory.resolve("up"), "backup --max-pause 0 --json " + directory.resolve("file"))
        .ended(0)
        .said("\"pointInTime\":true");
  }

  @Test
  void onlyALargePartitionWritesASnapshot() throws Exception {
    ApexRun.on(directory.resolve("up"), "up --groups 4 --memory 128m --ports " + port).ended(0);
    try (ApexClient client = ApexClient.builder(addresses.getFirst()).timeout(LONG).build()) {
      IntStream.range(0, 20).forEach(i -> client.put("key" + i, "v"));
      client.put("large", "v".repeat(1 << 20));
    }
    ApexRun.on(directory.resolve("up"), "backup " + directory.resolve("file"))
        .ended(0)
        .said("21 keys in 4 groups");
    try (Stream<Path> files = Files.walk(directory.resolve("up"))) {
      assertEquals(
          1, files.filter(file -> file.getFileName().toString().startsWith("snapshot-")).count());
    }
  }

  private Backup.Saved save(String name, int pauseMillis) throws IOException {
    Screen screen =
        Screen.of(new CommandLine(CommandLine.Model.CommandSpec.create()).getCommandSpec());
    try (BackupSources sources = new BackupSources(addresses, LONG);
        BackupWriter writer = new BackupWriter(directory.resolve(name));
        ProgressLine progress = new ProgressLine(screen)) {
      Backup.Saved saved =
          new BackupRun(sources, writer, progress)
              .run(Instant.now(), 0, 0, ClusterMap.UNKNOWN, pauseMillis);
      writer.commit();
      return saved;
    }
  }
}
