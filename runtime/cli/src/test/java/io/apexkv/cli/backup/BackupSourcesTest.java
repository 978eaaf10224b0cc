package io.apexkv.cli.backup;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.admin.MapClient;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(120)
class BackupSourcesTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  @Test
  void aNodeWithoutAQuorumIsNoSourceOfTheMap(@TempDir Path directory) throws Exception {
    NodeSettings isolated = RunningNode.formatted(directory, 1, RunningNode.members(3), 1);
    try (RunningNode _ = RunningNode.start(isolated);
        BackupSources sources = new BackupSources(List.of(isolated.localAddress()), LONG)) {
      sources.retry("reach the node", sources::describe);
      assertThrows(BackupSources.SourceFailed.class, sources::map);
    }
  }

  /** A lone node and its copy stand for the sides of a partition. */
  @Test
  void theMapHasAKeyspaceThatTheFirstNodeHasMissed(@TempDir Path directory) throws Exception {
    List<String> addresses = RunningNode.members(2).stream().map(Member::address).toList();
    Path original = directory.resolve("original");
    Path copy = directory.resolve("copy");
    NodeSettings behind =
        RunningNode.formatted(original, 1, List.of(new Member(1, addresses.getFirst())), 1);
    NodeSettings current =
        RunningNode.settings(1, List.of(new Member(1, addresses.getLast())), copy);
    try (RunningNode _ = RunningNode.start(behind)) {
      new MapClient(addresses, LONG).await("get an incarnation", map -> map.incarnation() != 0);
    }
    try (Stream<Path> files = Files.walk(original)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(original.relativize(file)));
      }
    }

    try (RunningNode _ = RunningNode.start(behind);
        RunningNode _ = RunningNode.start(current);
        KeyValueClient admin = KeyValueClient.await(current.port());
        BackupSources sources = new BackupSources(addresses, LONG)) {
      admin.change(
          new MapChange.CreateKeyspace(new KeyspaceSettings("carts", 1, 1, 1, false, 60_000)));
      assertNotNull(sources.retry("read the map", sources::map).keyspaces().named("carts"));
    }
  }
}
