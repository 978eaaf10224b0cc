package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.server.node.RunningNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compacts a real keyspace by a simulated clock. One write happens each minute. */
@Tag("full")
@Timeout(120)
class AutoCompactorTest {

  private long nanos;

  @Test
  void eachModeKeepsItsRetention(@TempDir Path directory) throws Exception {
    var members = RunningNode.members(1);
    String address = members.getFirst().address();
    try (RunningNode _ =
        RunningNode.start(RunningNode.formatted(directory.resolve("data"), 1, members, 1))) {
      assertEquals(Map.of(), compactions(address, "off", Retention.UNLIMITED));
      assertEquals(
          Map.of(10, 2L, 20, 12L),
          compactions(address, "time", new Retention(Duration.ofMinutes(10), 0)));
      assertEquals(
          Map.of(11, 1L, 16, 6L, 21, 11L),
          compactions(address, "count", new Retention(Duration.ZERO, 12)));
    }
  }

  /** The compact revisions by minute. The write of minute m has the revision m + 2. */
  private Map<Integer, Long> compactions(String address, String name, Retention retention)
      throws Exception {
    try (ClusterLink link = ClusterLink.await(List.of(address), name)) {
      HistorySender blocking =
          (request, then) -> {
            CompletableFuture<Outcome> outcome = new CompletableFuture<>();
            link.submit(request, outcome::complete);
            then.completed(outcome.join());
          };
      HistoryCalls keyspace = new HistoryCalls(blocking, link.keyspace());
      AutoCompactor compactor = new AutoCompactor(keyspace, retention, () -> nanos);
      Map<Integer, Long> compactions = new HashMap<>();
      List<HistoryStatus> seen = new ArrayList<>();
      for (int minute = 0; minute < 25; minute++) {
        keyspace.run(
            new HistoryStep.Put(new byte[1], new byte[1], 0L), CallerAuthorizer.ignoreResult());
        compactor.tick();
        keyspace.status(HistoryCallback.of(seen::add, _ -> {}));
        long floor = seen.get(minute).floor();
        if (floor > 0 && !compactions.containsValue(floor)) {
          compactions.put(minute, floor);
        }
        nanos += TimeUnit.MINUTES.toNanos(1);
      }
      return compactions;
    }
  }
}
