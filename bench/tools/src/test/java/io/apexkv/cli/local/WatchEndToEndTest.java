package io.apexkv.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.Watch;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.WatchEvent;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.tools.trial.TrialCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** A watch over several groups, on real nodes and sockets. */
@Timeout(value = 180, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
@Tag("long")
class WatchEndToEndTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int GROUPS = 4;
  private static final int KEYS = 16;
  private static final int WRITES = 600;

  @Test
  void noChangeIsLostOrRepeatedWhenTheLeaderIsKilled(@TempDir Path directory) throws Exception {
    try (TrialCluster cluster = TrialCluster.make(directory, 3, GROUPS, Map.of())) {
      assertTrue(cluster.heal(Duration.ofSeconds(60)));
      try (ApexClient client =
              ApexClient.builder(String.join(",", cluster.addresses())).timeout(PATIENCE).build();
          Watch watch = client.watch(WatchRequest.prefix("n").withPrevious().withWindow(256))) {
        int leader = client.describe().groups().getFirst().leader();
        for (int i = 0; i < WRITES; i++) {
          if (i == WRITES / 2) {
            cluster.kill(leader); // its small window has left most changes on the nodes
          }
          client.increment("n" + i % KEYS, 1);
        }
        assertCountsUp(watch);
        assertEquals(GROUPS, watch.position().places().size());
        assertTheLongestChangeComes(client);
        assertEquals(Optional.empty(), watch.next(Duration.ofMillis(300)));
      }
    }
  }

  private static void assertCountsUp(Watch watch) {
    Map<String, Integer> counts = new TreeMap<>();
    for (int i = 0; i < WRITES; i++) {
      WatchEvent event = watch.next(PATIENCE).orElseThrow();
      int count = counts.merge(event.keyText(), 1, Integer::sum);
      assertEquals(Integer.toString(count), event.text());
      assertEquals(Integer.toString(count - 1), event.previousText().orElse("0"));
    }
  }

  /** With both values it is longer than any frame. */
  private static void assertTheLongestChangeComes(ApexClient client) {
    byte[] value = new byte[ClientRequest.MAX_VALUE_BYTES];
    Arrays.fill(value, (byte) 7);
    byte[] key = "k".repeat(4096).getBytes(UTF_8);
    client.put(key, value);
    try (Watch watch = client.watch(WatchRequest.key(key).withPrevious())) {
      client.put(key, value);
      WatchEvent event = watch.next(PATIENCE).orElseThrow();
      assertArrayEquals(value, event.value());
      assertArrayEquals(value, event.previous());
    }
  }
}
