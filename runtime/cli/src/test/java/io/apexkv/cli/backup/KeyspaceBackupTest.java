package io.apexkv.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.admin.MapClient;
import io.apexkv.cli.status.Reachable;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.server.backup.BackupWriter;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(120)
class KeyspaceBackupTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final MapChange CREATE =
      new MapChange.CreateKeyspace(new KeyspaceSettings("carts", 1, 1, 1, false, 60_000));

  @TempDir Path directory;

  @Test
  void aKeyspaceThatIsRecreatedDuringTheBackupIsReported() throws Exception {
    NodeSettings node =
        RunningNode.formatted(directory.resolve("node"), 1, RunningNode.members(1), 1);
    List<String> addresses = List.of(node.localAddress());
    try (RunningNode _ = RunningNode.start(node);
        KeyValueClient admin = KeyValueClient.await(node.port());
        BackupSources sources = new BackupSources(addresses, LONG)) {
      new MapClient(addresses, LONG).await("rise", map -> map.allows(FeatureGate.QUORUM_SCANS));
      admin.change(CREATE);
      ClusterMap before = sources.retry("read the map", sources::map);
      assertEquals(List.of(), problems(sources, addresses, before));

      admin.change(new MapChange.DropKeyspace(before.keyspaces().rows().getFirst().id()));
      admin.change(CREATE);
      assertEquals(
          List.of(
              "Keyspace carts was dropped, or no node answered after its scan. If it was created"
                  + " again, the file may also have keys of the new keyspace."),
          problems(sources, addresses, before));
    }
  }

  private List<String> problems(BackupSources sources, List<String> addresses, ClusterMap map)
      throws IOException {
    PrintWriter silent = new PrintWriter(Writer.nullWriter());
    try (BackupWriter file = new BackupWriter(directory.resolve("backup"));
        ProgressLine progress = new ProgressLine(new Screen(silent, silent, false, false))) {
      KeyspaceBackup keyspaces = new KeyspaceBackup(Reachable.at(addresses), map, LONG, progress);
      new BackupRun(sources, file, progress).run(Instant.now(), 1, 0, 0, false);
      keyspaces.run(file, Instant.now());
      return keyspaces.problems();
    }
  }
}
