package io.apexkv.cli.backup;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Scan;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(120)
class ResumingScanTest {
  private static final List<String> KEYS = List.of("a", "a\0", "ab", "b");

  @Test
  void aRefusedScanResumesAfterItsLastKey(@TempDir Path directory) throws Exception {
    NodeSettings settings = RunningNode.formatted(directory, 1, RunningNode.members(1), 1);
    try (RunningNode _ = RunningNode.start(settings);
        KeyValueClient admin = KeyValueClient.await(settings.port());
        ApexClient client =
            ApexClient.builder(settings.localAddress()).timeout(Duration.ofMinutes(1)).build()) {
      admin.change(
          new MapChange.CreateKeyspace(new KeyspaceSettings("carts", 1, 1, 1, false, 60_000)));
      KEYS.forEach(key -> client.keyspace("carts").put(key, "v"));

      ResumingScan items = new ResumingScan(scan -> refusedAfterOneKey(client, scan), 1);
      List<String> keys = new ArrayList<>();
      for (String _ : KEYS) {
        keys.add(requireNonNull(items.next()).keyText());
      }
      assertEquals(KEYS, keys);
      assertThrows(FailedException.class, items::next, "refused twice without progress");
    }
  }

  private static Iterator<KeyValue> refusedAfterOneKey(ApexClient client, Scan scan) {
    return Stream.of("carts", "unknown")
        .flatMap(name -> client.keyspace(name).scan(scan.limit(1)))
        .iterator();
  }
}
