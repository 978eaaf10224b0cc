package io.apexkv.etcd.copy;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.LeaseState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the leases of an imported keyspace alive in the background, until their holders can. Leases
 * run from the moment that the keyspace opens, which is before its verification.
 */
public final class LeaseKeeper implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** A lease with more time left needs no renewal yet. */
  private static final long MARGIN_MILLIS = 30_000;

  private static final int MAX_IN_FLIGHT = 512;

  private final HistorySender cluster;
  private final String keyspace;
  private final CountDownLatch closed = new CountDownLatch(1);

  private LeaseKeeper(HistorySender cluster, String keyspace) {
    this.cluster = cluster;
    this.keyspace = keyspace;
  }

  /** The keyspace may still be missing or loading. */
  public static LeaseKeeper start(HistorySender cluster, String keyspace) {
    LeaseKeeper keeper = new LeaseKeeper(cluster, keyspace);
    Thread.ofPlatform().daemon().name("etcd-lease-keeper").start(keeper::run);
    return keeper;
  }

  /** Lists the leases once, and then tracks by the local clock when each is due. */
  private void run() {
    Map<LeaseState, Long> dueMillis = new HashMap<>();
    HistoryCalls calls = null;
    do {
      try {
        long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        if (calls == null) {
          HistoryCalls found = BlockingKeyspace.find(cluster, keyspace).calls();
          list(found)
              .forEach(
                  lease -> dueMillis.put(lease, now + lease.leftMillis() - marginMillis(lease)));
          calls = found;
        }

        List<LeaseState> due = List.copyOf(Maps.filterValues(dueMillis, at -> at <= now).keySet());
        renew(calls, due);
        due.forEach(
            lease -> dueMillis.put(lease, now + lease.timeToLiveMillis() - marginMillis(lease)));
      } catch (IOException _) {
        // The keyspace is not open yet, or has no leader. Then no lease expires.
      }
    } while (!Uninterruptibles.awaitUninterruptibly(closed, POLL_INTERVAL));
  }

  private static long marginMillis(LeaseState lease) {
    return Math.min(MARGIN_MILLIS, lease.timeToLiveMillis() * 9 / 10);
  }

  /** Gives every lease its full TTL. */
  public void renewAll() throws IOException {
    HistoryCalls calls = BlockingKeyspace.find(cluster, keyspace).calls();
    renew(calls, list(calls));
  }

  private static List<LeaseState> list(HistoryCalls calls) throws IOException {
    return BlockingKeyspace.await(calls::leases);
  }

  private static void renew(HistoryCalls calls, List<LeaseState> leases) throws IOException {
    List<LeaseState> due = new ArrayList<>(leases);
    due.sort(Comparator.comparingLong(LeaseState::timeToLiveMillis));
    for (List<LeaseState> batch : Lists.partition(due, MAX_IN_FLIGHT)) {
      List<CompletableFuture<LeaseState>> renewals = new ArrayList<>();
      for (LeaseState lease : batch) {
        renewals.add(BlockingKeyspace.begin(then -> calls.renew(lease.id(), then)));
      }
      for (CompletableFuture<LeaseState> renewal : renewals) {
        try {
          BlockingKeyspace.join(renewal);
        } catch (BlockingKeyspace.CallFailed failed) {
          if (failed.reason != HistoryFailure.Reason.NO_LEASE) {
            throw failed;
          }
        }
      }
    }
  }

  /** Starts no further round of renewals. */
  @Override
  public void close() {
    closed.countDown();
  }
}
