package io.apexkv.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.HubStream;
import io.apexkv.client.history.HubWatch;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.WatchHub;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The hub of watches under load. The simulator judges what it delivers; this counts its work. */
@Tag("full")
@Timeout(300)
class BusyHubTest {
  private final BlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();
  private final TreeSet<Long> seen = new TreeSet<>();
  private int requests;
  private NodeWithEndpoint own;
  private RawEtcd client;
  private WatchHub hub;
  private HubStream stream;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    own = new NodeWithEndpoint(directory);
    client = new RawEtcd(own.endpoint.url());
    HistorySender counted =
        (request, completion) -> {
          requests++;
          own.link.submit(request, outcome -> answers.add(() -> completion.completed(outcome)));
        };
    hub =
        new WatchHub(
            new HistoryCalls(counted, own.link.keyspace()),
            new WatchHub.Settings(500, 4, Long.MAX_VALUE, 1000, 1000));
    stream = hub.open(new Reader());
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    own.close();
  }

  @Test
  void aCrowdOfLateWatchesSharesItsReads() throws Exception {
    int crowd = 200;
    for (int i = 0; i < crowd; i++) {
      client.put("key" + i, "");
    }
    watch(KeyInterval.all(), client.put("last", ""));
    runUntil(() -> seen.size() == 1);
    seen.clear();
    for (int i = 0; i < crowd; i++) {
      watch(KeyInterval.of(RawEtcd.bytes("key" + i).toByteArray()), 2);
    }
    runUntil(() -> seen.size() == crowd);
    assertTrue(requests < crowd / 2, requests + " requests");
  }

  @Test
  void itTellsHowLongItHasBeenBehind() throws Exception {
    watch(KeyInterval.all(), client.put("first", ""));
    runUntil(() -> seen.size() == 1);
    for (int i = 0; i < 20; i++) {
      client.put("large" + i, "x".repeat(256 << 10));
    }
    runUntil(() -> seen.size() > 8);
    hub.tick();
    hub.tick();
    assertEquals(2, hub.ticksBehind());

    runUntil(() -> seen.size() == 21);
    assertEquals(0, hub.ticksBehind());
  }

  private void watch(KeyInterval keys, long start) {
    stream.watch(new HubWatch.Query(keys, start, false, false), new Reader());
  }

  private void runUntil(BooleanSupplier isDone) throws InterruptedException {
    while (!isDone.getAsBoolean()) {
      answers.take().run();
    }
  }

  private final class Reader implements HubStream.Listener, HubWatch.Listener {
    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public void changed(List<KeyChange> changes, long complete) {
      changes.forEach(change -> assertTrue(seen.add(change.version().revision())));
    }

    @Override
    public void progressed(long revision) {}

    @Override
    public void leaderLost() {}

    @Override
    public void ended(HistoryFailure failure) {
      fail(failure.message());
    }
  }
}
