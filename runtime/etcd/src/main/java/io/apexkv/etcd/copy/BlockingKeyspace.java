package io.apexkv.etcd.copy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.ChangeFeed;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.LeaseState;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Blocking access to the ApexKV keyspace of an etcd import or export. */
record BlockingKeyspace(HistoryCalls calls) {

  /**
   * The TTL for a lease that expired in the source during the copy. Its keys belong to the copied
   * revision, so they are copied, and a later revision deletes them.
   */
  static final long EXPIRED_LEASE_SECONDS = 1;

  /** The cluster has refused a call, or has not answered. */
  static final class CallFailed extends IOException {
    final HistoryFailure.Reason reason;

    CallFailed(HistoryFailure failure) {
      super(failure.message());
      reason = failure.reason();
    }
  }

  /** Receives keys in key order. */
  @FunctionalInterface
  interface KeySink {
    void accept(KeyVersion version) throws IOException;
  }

  static BlockingKeyspace find(HistorySender cluster, String name) throws CallFailed {
    return new BlockingKeyspace(await(then -> HistoryCalls.find(cluster, name, then)));
  }

  static List<HistoryName> list(HistorySender cluster) throws CallFailed {
    return await(then -> HistoryCalls.list(cluster, then));
  }

  static Optional<HistoryName> lookUp(HistorySender cluster, String name) throws CallFailed {
    return list(cluster).stream().filter(each -> each.name().equals(name)).findAny();
  }

  static <T> T await(Consumer<HistoryCallback<T>> call) throws CallFailed {
    return join(begin(call));
  }

  /** Starts a call, for a later {@link #join}. */
  static <T> CompletableFuture<T> begin(Consumer<HistoryCallback<T>> call) {
    CompletableFuture<T> end = new CompletableFuture<>();
    call.accept(completing(end));
    return end;
  }

  private static <T> HistoryCallback<T> completing(CompletableFuture<T> end) {
    return HistoryCallback.of(end::complete, why -> end.completeExceptionally(new CallFailed(why)));
  }

  static <T> T join(CompletableFuture<T> end) throws CallFailed {
    try {
      return end.join();
    } catch (CompletionException failed) {
      throw (CallFailed) Objects.requireNonNull(failed.getCause());
    }
  }

  /** Reads all keys of a revision, one page at a time. The sink runs on the calling thread. */
  void read(long revision, KeySink sink) throws IOException {
    BlockingQueue<Runnable> responses = new LinkedBlockingQueue<>();
    HistorySender sender =
        (request, then) ->
            calls.sender().submit(request, outcome -> responses.add(() -> then.completed(outcome)));
    List<KeyVersion> page = new ArrayList<>();
    CompletableFuture<RangeResult> end = new CompletableFuture<>();
    new HistoryCalls(sender, calls.keyspace())
        .stream(RangeQuery.of(KeyInterval.all()).at(revision), page::addAll, completing(end));
    while (!end.isDone()) {
      Uninterruptibles.takeUninterruptibly(responses).run();
      for (KeyVersion version : page) {
        sink.accept(version);
      }
      page.clear();
    }
    join(end);
  }

  /** The time to live of each lease, in whole seconds. */
  Map<Long, Long> leaseSeconds() throws CallFailed {
    Map<Long, Long> seconds = new HashMap<>();
    List<LeaseState> leases = await(calls::leaseTtls);
    leases.forEach(lease -> seconds.put(lease.id(), Math.ceilDiv(lease.timeToLiveMillis(), 1000)));
    return seconds;
  }

  /** The changes of one revision, in order. Null if they are unknown, as after an import. */
  @Nullable
  List<KeyVersion> changesAt(long revision) throws CallFailed {
    List<KeyVersion> changes = new ArrayList<>();
    ChangeFeed feed = calls.changes(KeyInterval.all(), revision, false);
    try {
      for (long seen = revision - 1; seen < revision; ) {
        ChangeBatch batch = await(then -> feed.next(0, then));
        batch.changes().forEach(change -> changes.add(change.version()));
        seen = batch.complete();
      }
    } catch (CallFailed failed) {
      if (failed.reason != HistoryFailure.Reason.COMPACTED) {
        throw failed;
      }
      return revision == 1 ? List.of() : null; // the first revision has no changes
    }

    changes.removeIf(change -> change.revision() != revision);
    return changes;
  }

  /** The first key that has changed after a revision, other than by the end of its lease. */
  byte @Nullable [] firstChangeAfter(long revision) throws CallFailed {
    HistoryStatus now = await(calls::status);
    ChangeFeed feed = calls.changes(KeyInterval.all(), revision + 1, true);
    for (long seen = revision; seen < now.revision(); ) {
      ChangeBatch batch = await(then -> feed.next(0, then));
      Set<Long> alive = leaseSeconds().keySet();
      for (KeyChange change : batch.changes()) {
        long lease = change.previous() == null ? 0 : change.previous().lease();
        if (!change.version().isDeletion() || lease == 0 || alive.contains(lease)) {
          return change.version().key();
        }
      }
      seen = batch.complete();
    }
    return null;
  }
}
