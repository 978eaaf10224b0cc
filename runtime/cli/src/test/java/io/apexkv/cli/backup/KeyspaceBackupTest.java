package io.apexkv.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.MapClient;
import io.apexkv.cli.status.Reachable;
import io.apexkv.client.ApexClient;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.BackupWriter;
import io.apexkv.server.backup.SavedKeyspace.MissingWrites;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.Opened;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
@Timeout(120)
class KeyspaceBackupTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final MapChange CREATE =
      new MapChange.CreateKeyspace(new KeyspaceSettings("carts", 1, 1, 1, false, 60_000));

  private final PrintWriter silent = new PrintWriter(Writer.nullWriter());

  @AutoClose
  private final ProgressLine progress = new ProgressLine(new Screen(silent, silent, false, false));

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void aKeyspaceThatIsRecreatedDuringTheBackupIsNotRead(int level) throws Exception {
    NodeSettings node =
        RunningNode.formatted(directory.resolve("node"), 1, RunningNode.members(1), 1)
            .withCompatibility(new Compatibility(level));
    List<String> addresses = List.of(node.localAddress());
    try (RunningNode _ = RunningNode.start(node);
        KeyValueClient admin = KeyValueClient.await(node.port());
        BackupSources sources = new BackupSources(addresses, LONG)) {
      admin.change(CREATE);
      ClusterMap before = sources.retry("read the map", sources::map);
      assertEquals(List.of(), problems(sources, addresses, before));
      assertEquals(MissingWrites.NOTHING, missingInFile());
      Files.delete(file());

      admin.change(new MapChange.DropKeyspace(before.keyspaces().rows().getFirst().id()));
      admin.change(CREATE);
      List<String> problems = problems(sources, addresses, before);
      assertTrue(problems.getFirst().contains("carts failed after 0 keys"), problems::toString);
      assertEquals(level == 4, problems.getLast().contains("dropped during the backup"));
      assertEquals(MissingWrites.KEYS, missingInFile());
    }
  }

  /**
   * At level 4, a node can serve the whole scan, but can't know what the others have dropped
   * meanwhile.
   */
  @Test
  void anIsolatedNodeDoesNotConfirmAKeyspace() throws Exception {
    List<Member> members = RunningNode.members(3);
    List<String> addresses = members.stream().map(Member::address).toList();
    List<String> first = addresses.subList(0, 1);
    try (Opened nodes = new Opened();
        BackupSources sources = new BackupSources(addresses, LONG);
        BackupSources isolated = new BackupSources(first, Duration.ofSeconds(1));
        BackupWriter file = new BackupWriter(file())) {
      for (int id = 1; id <= 3; id++) {
        nodes.add(
            RunningNode.start(
                RunningNode.formatted(directory.resolve("node" + id), id, members, 1)
                    .withCompatibility(new Compatibility(4))));
      }
      MapClient maps = new MapClient(first, LONG);
      maps.change(
          new MapChange.CreateKeyspace(new KeyspaceSettings("carts", 3, 1, 3, false, 60_000)));
      ClusterMap map =
          maps.await(
              "place it", each -> each.keyspaces().rows().stream().anyMatch(Keyspace::isPlaced));
      try (ApexClient client = ApexClient.connect(first.getFirst())) {
        client.keyspace("carts").put("k", "v"); // with W = 3, every copy now serves
      }
      new BackupRun(sources, file, progress).run(Instant.now(), 1, 0, map, 0);
      nodes.closeNewest();
      nodes.closeNewest();

      KeyspaceBackup keyspaces =
          new KeyspaceBackup(Reachable.at(first), isolated, map, LONG, progress);
      keyspaces.run(file, Instant.now());
      file.commit();

      assertEquals(
          List.of(
              "After the scans, the cluster did not confirm that the keyspaces still exist. If a"
                  + " keyspace was dropped and created again, the file may also have keys of the"
                  + " new keyspace."),
          keyspaces.problems());
      assertEquals(MissingWrites.KEYS, missingInFile());
    }
  }

  private List<String> problems(BackupSources sources, List<String> addresses, ClusterMap map)
      throws IOException {
    try (BackupWriter file = new BackupWriter(file())) {
      KeyspaceBackup keyspaces =
          new KeyspaceBackup(Reachable.at(addresses), sources, map, LONG, progress);
      new BackupRun(sources, file, progress).run(Instant.now(), 1, 0, map, 0);
      keyspaces.run(file, Instant.now());
      file.commit();
      return keyspaces.problems();
    }
  }

  private MissingWrites missingInFile() throws Exception {
    try (BackupFile backup = BackupFile.open(file())) {
      return backup.keyspaces().getFirst().missing();
    }
  }

  private Path file() {
    return directory.resolve("backup");
  }
}
