package io.apexkv.client;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Frees the locks and leases of one client: those that are closed, and those whose grant had an
 * unknown outcome. It retries through any outage. Callers wait only until the first request has
 * timed out, so closing many locks without a quorum takes one timeout in all.
 */
@SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
final class Releases {
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final AbstractApexClient client;
  private final Set<CompletableFuture<Void>> unfinished = newSet();
  private final Set<CompletableFuture<Void>> waits = newSet();

  /** Whether an unfinished request has timed out, and no write was answered since. */
  private volatile boolean isUnavailable;

  /**
   * @param client without fencing tokens: a lock must also end if an outer lock has ended before it
   */
  Releases(AbstractApexClient client) {
    this.client = client;
  }

  /**
   * Requests a lock or lease. If it turns out to be granted after an error, it is released.
   *
   * @param undo the release of the token or id in the grant's first result
   */
  void acquire(
      AbstractApexClient sender,
      Transaction grant,
      LongFunction<Transaction> undo,
      BiConsumer<TransactionResult, @Nullable Throwable> then) {
    ClientRequest request = ClientRequest.transact(grant);
    request.onLateSuccess(
        late -> {
          Transaction ending = undo.apply(late.get(0).version()).within(client.era());
          var unusedWait = release(() -> ending, RETRY_PAUSE);
        });
    CompletableFuture<TransactionResult> answer =
        sender.ask(request, TransactionResult.class::cast);
    CompletableFuture<Void> finished = addTo(unfinished);
    client.when(
        answer,
        (result, error) -> {
          if (isTimeout(error)) { // remembered until an election has sent its next request
            timedOut();
            client.then(client.after(RETRY_PAUSE.multipliedBy(2)), () -> finish(finished));
          }
          then.accept(result, error);
          if (!isTimeout(error)) {
            finish(finished);
          }
        });
  }

  /** See {@link ApexClient#releaseAsync}. */
  CompletableFuture<Void> release(Supplier<Transaction> ending, Duration timeToLive) {
    CompletableFuture<?> answer = client.transactAsync(ending.get());
    retryAfter(answer, ending, timeToLive.toSeconds(), addTo(unfinished));
    return whileAvailable(answer);
  }

  /** Only refusals use up retries, because an outage restarts the time to live of a lock. */
  private void retryAfter(
      CompletableFuture<?> answer,
      Supplier<Transaction> ending,
      long retries,
      CompletableFuture<Void> finished) {
    client.when(
        answer,
        (result, error) -> {
          boolean isClosed = error != null && ErrorCause.CLOSED.matches(error.getMessage());
          boolean isFinal = error == null || error instanceof FencedException || isClosed;
          if (isClosed) {
            ClientLog.warn(
                "the client was closed before the release of a lock or lease was confirmed. It may"
                    + " stay until its TTL expires",
                null);
          }
          boolean isUnanswered =
              !isFinal && (isTimeout(error) || error instanceof UnknownOutcomeException);
          if (isTimeout(error)) {
            timedOut();
          } else if (!isUnanswered && finish(finished) && !isFinal) {
            ClientLog.warn("the release of a lock or lease has failed: " + error, null);
          }
          long left = isUnanswered ? retries : retries - 1;
          if (!isFinal && left >= 0) {
            client.then(
                client.after(RETRY_PAUSE),
                () -> retryAfter(client.transactAsync(ending.get()), ending, left, finished));
          }
        });
  }

  /** Completes normally when some work has ended, or when the cluster is unavailable. */
  CompletableFuture<Void> whileAvailable(CompletableFuture<?> work) {
    CompletableFuture<Void> wait = addTo(waits);
    client.when(
        work,
        (result, error) -> {
          waits.remove(wait);
          wait.complete(null);
        });
    if (isUnavailable) {
      wait.complete(null);
    }
    return wait;
  }

  /** Waits for the present requests, and then for the releases that abandoned grants cause. */
  CompletableFuture<Void> drained() {
    return whileAvailable(allFinished().thenCompose(done -> allFinished()));
  }

  /** The cluster has answered a write. */
  void answered() {
    if (isUnavailable) {
      isUnavailable = false;
    }
  }

  private CompletableFuture<Void> allFinished() {
    return CompletableFuture.allOf(unfinished.toArray(new CompletableFuture<?>[0]));
  }

  private void timedOut() {
    isUnavailable = true;
    List.copyOf(waits).forEach(wait -> wait.complete(null));
  }

  private boolean finish(CompletableFuture<Void> request) {
    unfinished.remove(request);
    if (unfinished.isEmpty()) {
      isUnavailable = false;
    }
    return request.complete(null);
  }

  private static boolean isTimeout(@Nullable Throwable error) {
    return error != null && ErrorCause.TIMEOUT.matches(error.getMessage());
  }

  private CompletableFuture<Void> addTo(Set<CompletableFuture<Void>> set) {
    CompletableFuture<Void> future = client.newFuture();
    set.add(future);
    return future;
  }

  /** Ordered, so that simulated tests repeat exactly. */
  private static Set<CompletableFuture<Void>> newSet() {
    return Collections.synchronizedSet(new LinkedHashSet<>());
  }
}
