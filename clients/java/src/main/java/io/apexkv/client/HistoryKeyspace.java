package io.apexkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.history.ChangeFeed;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryStatus;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.LeaseState;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.client.history.StepResult;
import io.apexkv.kernel.base.Nullable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/**
 * A handle to a keyspace with history (MVCC); see {@link ApexClient#history}. Each change creates a
 * new revision, and you can read or watch from any revision that is not compacted.
 *
 * <p>All requests are linearizable, and no write is applied twice. {@link
 * FailedException#hasReason} reports why a request was rejected. Keys have 1 to 3,072 bytes, and
 * values at most 1.5 MiB. Do not change an array while its request is pending.
 *
 * <p>A handle is thread-safe. It stays bound to the first keyspace that it resolves, because a
 * recreated keyspace of the same name restarts its revisions. After a drop, its requests fail with
 * the reason NO_KEYSPACE, even if its own {@link #create} has recreated the keyspace. Get a new
 * handle from {@link ApexClient#history}.
 */
public final class HistoryKeyspace {

  private final AbstractApexClient client;
  private final String name;
  private final AtomicReference<@Nullable HistoryCalls> found = new AtomicReference<>();

  HistoryKeyspace(AbstractApexClient client, String name) {
    ClientRequest.checkKeyspace(name);
    this.client = client;
    this.name = name;
  }

  /** The name that the keyspace was created with. */
  public String name() {
    return name;
  }

  /** Creates the keyspace; false if its name is taken. Requires the admin permission. */
  public boolean create() {
    CompletableFuture<HistoryCalls> made = client.newFuture();
    HistoryCalls.create(
        this::submit, name, HistoryCalls.USUAL_GRACE_MILLIS, false, completing(made));
    try {
      found.compareAndSet(null, client.await(made, true));
      return true;
    } catch (FailedException failed) {
      if (failed.hasReason(HistoryFailure.Reason.NAME_TAKEN)) {
        return false;
      }
      throw failed;
    }
  }

  /** Permanently deletes the keyspace and all its revisions. Requires the admin permission. */
  public void drop() {
    client.await(ask(HistoryCalls::drop), true);
  }

  /** The current revision, the compact revision, and the size. */
  public HistoryStatus status() {
    return client.await(statusAsync(), false);
  }

  /** See {@link #status}. */
  public CompletableFuture<HistoryStatus> statusAsync() {
    return ask(HistoryCalls::status);
  }

  /** The newest version of a key, or empty if it is absent. */
  public Optional<KeyVersion> get(String key) {
    return get(key, 0);
  }

  /** See {@link #get(byte[], long)}. */
  public Optional<KeyVersion> get(String key, long revision) {
    return get(key.getBytes(UTF_8), revision);
  }

  /** A key as it was at a revision, or empty if it was absent. 0 means the newest one. */
  public Optional<KeyVersion> get(byte[] key, long revision) {
    return client.await(getAsync(key, revision), false);
  }

  /** See {@link #get(byte[], long)}. */
  public CompletableFuture<Optional<KeyVersion>> getAsync(byte[] key, long revision) {
    return rangeAsync(RangeQuery.of(KeyInterval.of(key)).at(revision))
        .thenApply(result -> result.versions().stream().findFirst());
  }

  /** Keys in their order, all at one revision. Without a limit, all must fit into memory. */
  public RangeResult range(RangeQuery query) {
    return client.await(rangeAsync(query), false);
  }

  /** See {@link #range}. */
  public CompletableFuture<RangeResult> rangeAsync(RangeQuery query) {
    return ask((calls, then) -> calls.range(query, then));
  }

  /** Sets a key without a lease, and returns the new revision. */
  public long put(String key, String value) {
    return put(key, value, 0);
  }

  /** See {@link #put(byte[], byte[], long)}. */
  public long put(String key, String value, long lease) {
    return put(key.getBytes(UTF_8), value.getBytes(UTF_8), lease);
  }

  /** Sets a key and attaches it to a lease (0 for none). Returns the new revision. */
  public long put(byte[] key, byte[] value, long lease) {
    return client.await(putAsync(key, value, lease), true);
  }

  /** See {@link #put(byte[], byte[], long)}. */
  public CompletableFuture<Long> putAsync(byte[] key, byte[] value, long lease) {
    return transactAsync(new HistoryStep.Put(key, value, lease)).thenApply(StepResult::revision);
  }

  /** Removes a key; false if it was absent. */
  public boolean delete(String key) {
    return delete(KeyInterval.of(key.getBytes(UTF_8))).changes() > 0;
  }

  /** Removes any number of keys in one revision. */
  public StepResult delete(KeyInterval keys) {
    return client.await(deleteAsync(keys), true);
  }

  /** See {@link #delete(KeyInterval)}. */
  public CompletableFuture<StepResult> deleteAsync(KeyInterval keys) {
    return transactAsync(new HistoryStep.Delete(keys));
  }

  /** Runs a transaction on any keys. All its changes have one revision. */
  public StepResult transact(HistoryStep step) {
    return client.await(transactAsync(step), true);
  }

  /** See {@link #transact}. */
  public CompletableFuture<StepResult> transactAsync(HistoryStep step) {
    return ask((calls, then) -> calls.run(step, then));
  }

  /** Discards the history before a revision, and returns the current revision. */
  public long compact(long revision) {
    return client.await(compactAsync(revision), true);
  }

  /** See {@link #compact}. */
  public CompletableFuture<Long> compactAsync(long revision) {
    return ask((calls, then) -> calls.compact(revision, then));
  }

  /** Without previous versions; see {@link #watch(KeyInterval, long, boolean)}. */
  public HistoryWatch watch(KeyInterval keys, long revision) {
    return watch(keys, revision, false);
  }

  /**
   * Starts a watch.
   *
   * @param revision the start revision; 0 for the next revision
   * @param withPrevious whether each change includes the version that it replaced
   * @throws FailedException with the reason COMPACTED if the revision is too old
   */
  public HistoryWatch watch(KeyInterval keys, long revision, boolean withPrevious) {
    long first = revision == 0 ? status().revision() + 1 : revision;
    CompletableFuture<ChangeFeed> feed =
        ask((calls, then) -> then.succeeded(calls.changes(keys, first, withPrevious)));
    return HistoryWatch.open(client, client.await(feed, false));
  }

  /** Grants a lease. It expires with all its keys unless you {@link #renew} it in time. */
  public LeaseState grant(Duration timeToLive) {
    return client.await(grantAsync(timeToLive), true);
  }

  /** See {@link #grant}. */
  public CompletableFuture<LeaseState> grantAsync(Duration timeToLive) {
    long millis = TimeUnit.MILLISECONDS.convert(timeToLive);
    return ask((calls, then) -> calls.grant(0, millis, then));
  }

  /** Resets a lease's TTL. Fails with the reason NO_LEASE if it has expired or was revoked. */
  public LeaseState renew(long lease) {
    return client.await(renewAsync(lease), true);
  }

  /** See {@link #renew}. */
  public CompletableFuture<LeaseState> renewAsync(long lease) {
    return ask((calls, then) -> calls.renew(lease, then));
  }

  /** Revokes a lease, deletes its keys in one revision, and returns the current revision. */
  public long revoke(long lease) {
    return client.await(revokeAsync(lease), true);
  }

  /** See {@link #revoke}. */
  public CompletableFuture<Long> revokeAsync(long lease) {
    return ask((calls, then) -> calls.revoke(lease, then));
  }

  /** A lease with its keys. */
  public LeaseState lease(long id) {
    return client.await(ask((calls, then) -> calls.lease(id, true, then)), false);
  }

  /** All leases, without their keys. */
  public List<LeaseState> leases() {
    return client.await(ask(HistoryCalls::leases), false);
  }

  private <T> CompletableFuture<T> ask(BiConsumer<HistoryCalls, HistoryCallback<T>> call) {
    CompletableFuture<T> future = client.newFuture();
    HistoryCallback<T> then = completing(future);
    HistoryCalls known = found.get();
    if (known != null) {
      call.accept(known, explainingDrop(then));
      return future;
    }
    HistoryCalls.find(
        this::submit,
        name,
        then.after(
            calls -> {
              HistoryCalls earlier = found.compareAndExchange(null, calls);
              try {
                call.accept(earlier == null ? calls : earlier, then);
              } catch (RuntimeException badArgument) { // nobody would see it on the client's thread
                future.completeExceptionally(badArgument);
              }
            }));
    return future;
  }

  /** The usual message would deny a keyspace that may exist again under the same name. */
  private <T> HistoryCallback<T> explainingDrop(HistoryCallback<T> then) {
    return HistoryCallback.of(
        then::succeeded,
        failure ->
            then.failed(
                failure.reason() == HistoryFailure.Reason.NO_KEYSPACE ? dropped() : failure));
  }

  private HistoryFailure dropped() {
    String message =
        "NO_KEYSPACE: this handle's keyspace '"
            + name
            + "' was dropped; to use a new keyspace of that name, call ApexClient.history again";
    return new HistoryFailure(HistoryFailure.Reason.NO_KEYSPACE, message, 0, 0);
  }

  /** A call that has thrown can't process its answer again, so it then fails. */
  private void submit(ClientRequest request, Completion completion) {
    AtomicBoolean hasThrown = new AtomicBoolean();
    RepeatableCompletion repeatable =
        outcome ->
            completion.completed(
                hasThrown.getAndSet(true)
                    ? request.unanswered("DISCONNECTED: the JVM had no memory for the answer")
                    : outcome);
    client.submit(request, repeatable);
  }

  static <T> HistoryCallback<T> completing(CompletableFuture<T> future) {
    return HistoryCallback.of(
        future::complete,
        failure ->
            future.completeExceptionally(
                failure.reason() == HistoryFailure.Reason.UNKNOWN
                    ? new UnknownOutcomeException(failure.message())
                    : new FailedException(failure)));
  }
}
