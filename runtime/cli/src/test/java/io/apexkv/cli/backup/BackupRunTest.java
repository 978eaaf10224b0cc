package io.apexkv.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.local.Ports;
import io.apexkv.client.ApexClient;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.backup.WritePause;
import io.apexkv.kernel.backup.client.Backup;
import io.apexkv.kernel.replica.RestoredPolicy;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.BackupWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A backup of a real node with two groups that finds no cut. */
@Tag("full")
class BackupRunTest {
  /** The node refuses this pause, so every search for a cut fails. */
  private static final int REFUSED_PAUSE_MILLIS = WritePause.MAX_MILLIS + 1;

  private static final Duration LONG = Duration.ofMinutes(2);
  private static final Duration SHORT = Duration.ofSeconds(1);

  private final String port = Ports.someFree(1).toString();
  private final List<String> addresses = List.of("127.0.0.1:" + port);
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    ApexRun.on(directory.resolve("up"), "down", "--timeout", "0");
  }

  @Test
  void withoutACutEachGroupIsSavedAloneUnlessACutIsRequired() throws Exception {
    ApexRun.on(directory.resolve("up"), "up --groups 2 --segment-bytes 8m", "--ports", port)
        .ended(0);
    try (ApexClient client = ApexClient.builder(addresses.getFirst()).timeout(LONG).build()) {
      for (int i = 0; i < 20; i++) {
        client.put("k" + i, "v");
      }
    }
    // This leaves snapshots, so the short timeouts below wait for no disk.
    assertFalse(save("unpaused", LONG, 0, false).foundNoCut());

    Backup.Saved fallback = save("fallback", SHORT, REFUSED_PAUSE_MILLIS, false);
    assertTrue(fallback.foundNoCut());
    assertFalse(fallback.isPointInTime());
    try (BackupFile backup = BackupFile.open(directory.resolve("fallback"))) {
      backup.verify();
      assertEquals(20, BackupFacts.keys(backup));
    }

    UserMistake error =
        assertThrows(UserMistake.class, () -> save("required", SHORT, REFUSED_PAUSE_MILLIS, true));
    assertTrue(error.toString().contains("can't find a consistent cut"), error::toString);
  }

  private Backup.Saved save(String name, Duration timeout, int pauseMillis, boolean needsCut)
      throws IOException {
    Screen screen =
        Screen.of(new CommandLine(CommandLine.Model.CommandSpec.create()).getCommandSpec());
    try (BackupSources sources = new BackupSources(addresses, timeout);
        BackupWriter writer = new BackupWriter(directory.resolve(name));
        ProgressLine progress = new ProgressLine(screen)) {
      Backup.Saved saved =
          new BackupRun(sources, writer, progress)
              .run(Instant.now(), 0, 0, RestoredPolicy.DEFAULT, pauseMillis, needsCut);
      writer.commit();
      return saved;
    }
  }
}
