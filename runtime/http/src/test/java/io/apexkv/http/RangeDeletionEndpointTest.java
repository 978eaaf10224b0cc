package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.client.Lease;
import io.apexkv.client.Watch;
import io.apexkv.client.core.WatchEvent;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.Compatibility;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Two groups at level 4, without cross-partition transactions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class RangeDeletionEndpointTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  @AutoClose private NodeWithHttp node;
  @AutoClose private ApexClient client;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    NodeSettings settings =
        RunningNode.formatted(directory, 1, RunningNode.members(1), 2)
            .withCompatibility(new Compatibility(4))
            .foundingWithTransactions(false);
    node = NodeWithHttp.around(RunningNode.start(settings), settings);
    client = ApexClient.builder(settings.localAddress()).timeout(LONG).build();
    client.put("kept", "v");
  }

  @Test
  void everyKeyOfAPrefixIsDeletedWithItsEventAlsoALeasedOne() throws Exception {
    IntStream.range(0, 1200)
        .mapToObj(i -> client.putAsync("p:" + i, "v"))
        .toList()
        .forEach(CompletableFuture::join);
    try (Lease lease = client.lease("lease{l}", LONG)) {
      lease.put("p:{l}", "v");
      try (Watch watch = client.watch(WatchRequest.prefix("p:"))) {
        assertEquals(1201, node.ask("DELETE /v1/kv?prefix=p:").json().get("deleted").asInt());
        Set<String> deleted = new HashSet<>();
        for (int i = 0; i < 1201; i++) {
          WatchEvent event = watch.next(LONG).orElseThrow();
          assertEquals(WatchEvent.Kind.DELETED, event.kind());
          deleted.add(event.keyText());
        }
        assertEquals(1201, deleted.size());
      }
      assertEquals(List.of(), client.keys("p:").toList());
      lease.put("p:{l}", "the lease lives");
    }
  }

  @Test
  void aRangeExcludesItsEnd() throws Exception {
    List.of("r1", "r2", "r3", "r4").forEach(key -> client.put(key, "v"));
    assertEquals(2, node.ask("DELETE /v1/kv?from=r2&to=r4").json().get("deleted").asInt());
    assertEquals(List.of("r1", "r4"), client.keys("r").toList());
  }

  @Test
  void anIncompleteRequestDeletesNothing() throws Exception {
    for (String query :
        List.of(
            "",
            "?prefix=",
            "?from=a",
            "?to=z",
            "?from=&to=z",
            "?prefix=k&from=z",
            "?prefix=&from=a&to=z",
            "?prefix=k&limit=1")) {
      node.ask("DELETE /v1/kv" + query).assertRefused(400, "MALFORMED");
    }
    node.ask("DELETE /v1/kv?prefix=k", "If-Match: *").assertRefused(400, "MALFORMED");
    node.ask("DELETE /v1/kv?prefix=k&keyspace=carts").assertRefused(400, "UNSUPPORTED");
    assertEquals(List.of("kept"), client.keys("k").toList());
  }
}
