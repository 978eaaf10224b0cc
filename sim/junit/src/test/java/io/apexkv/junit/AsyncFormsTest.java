package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.HistoryKeyspace;
import io.apexkv.client.HistoryWatch;
import io.apexkv.client.Lease;
import io.apexkv.client.Lock;
import io.apexkv.client.Watch;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.client.history.KeyInterval;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

class AsyncFormsTest {
  private static final Duration TTL = Duration.ofMinutes(1);
  private static final Duration MOMENT = Duration.ofMillis(200);

  @ApexTest
  void shortTransactions(ApexClient client) {
    assertEquals(4, client.incrementAsync("k", 4).join());
    assertEquals(2, client.appendAsync("k", "2").join());
    assertEquals(Optional.of("42"), client.getAndSetAsync("k", "v").join());
    assertTrue(client.expireAsync("k", TTL).join());
    assertTrue(client.timeToLiveAsync("k").join().orElseThrow().compareTo(TTL) <= 0);
    assertTrue(client.persistAsync("k").join());
    assertEquals(Optional.of(ApexClient.FOREVER), client.timeToLiveAsync("k").join());
    assertFalse(client.compareAndDeleteAsync("k", "other").join());
    assertTrue(client.putAsync("k", "w", TTL).join());
    assertTrue(
        client.compareAndDeleteAsync("k", client.getItem("k").orElseThrow().version()).join());
  }

  @ApexTest
  void cancellingLeavesNoTicketAndNoLease(ApexClient client, SimulatedCluster cluster) {
    client.leaseAsync("cancelled", TTL).cancel(false);
    client.tryLockAsync("l", TTL, TTL).cancel(false);
    Lock first = client.lock("l");
    var queued = client.tryLockAsync("l", TTL, TTL);
    var next = client.tryLockAsync("l", TTL, Duration.ofSeconds(1));
    cluster.advance(MOMENT);
    queued.cancel(false);
    assertFalse(next.isDone());
    first.closeAsync().join();
    next.join().orElseThrow().close();
    client.leaseAsync("closed", TTL).thenCompose(Lease::closeAsync).join();
    assertEquals(List.of(), client.keys("").toList());
  }

  @ApexTest
  void aBlockingListenerGetsEachEventInOrder(ApexClient client, SimulatedCluster cluster) {
    Watch watch = client.watchAsync(WatchRequest.key("k")).join();
    var ended = watch.listen(event -> client.append(new byte[] {'c'}, event.value()));
    assertThrows(IllegalStateException.class, () -> watch.listen(_ -> {}));
    client.put("k", "1");
    cluster.killLeader();
    client.put("k", "2");
    client.put("k", "3");
    cluster.advance(Duration.ofSeconds(2));
    watch.close();
    ended.join();
    assertEquals(Optional.of("123"), client.get("c"));
  }

  @ApexTest
  void aListenerThatThrowsClosesItsWatch(ApexClient client, ApexClient closed) {
    closed.close();
    RuntimeException planted = assertThrows(FailedException.class, () -> closed.get("k"));
    Watch watch = client.watch("k");
    var ended =
        watch.listen(
            _ -> {
              throw planted;
            });
    client.put("k", "1");
    assertSame(planted, assertThrows(CompletionException.class, ended::join).getCause());
    assertFalse(watch.iterator().hasNext());
  }

  @ApexTest
  void aHistoryWatchTakesAListener(ApexClient client, SimulatedCluster cluster) {
    HistoryKeyspace config = client.history("config");
    config.create();
    List<Long> seen = new ArrayList<>();
    HistoryWatch watch = config.watch(KeyInterval.all(), 0);
    var ended =
        watch.listen(
            batch -> batch.changes().forEach(change -> seen.add(change.version().revision())));
    List<Long> written = List.of(config.put("a", "1"), config.put("b", "2"));
    cluster.advance(MOMENT);
    watch.close();
    ended.join();
    assertEquals(written, seen);
  }
}
