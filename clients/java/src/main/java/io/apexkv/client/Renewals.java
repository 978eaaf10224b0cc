package io.apexkv.client;

import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Nullable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Keeps a lease, or the ticket of a lock, alive: it renews it after each third of its time to live.
 *
 * <p>The server lets it live for at least 10/11 of that time after a renewal was sent. So it counts
 * as lost 9/10 of that time after the sending of the last renewal that was confirmed.
 */
final class Renewals {

  /** A shorter time to live would not outlast an election. */
  private static final Duration LEAST = Duration.ofMillis(100);

  private static final Duration MOST = Duration.ofDays(1);

  /**
   * A request that gives the thing its time to live.
   *
   * @param nextIsDue completes when it is time for the next one
   * @param mayHaveEnded completes when that time may be over
   */
  private record Attempt(CompletableFuture<Void> nextIsDue, CompletableFuture<Void> mayHaveEnded) {}

  private final AbstractApexClient client;
  private final Duration timeToLive;
  private final CompletableFuture<Void> lost;
  private final Attempt first;
  private volatile @Nullable Attempt confirmed;
  private volatile boolean isStopped;

  /** Make it just before the first request is sent. */
  Renewals(AbstractApexClient client, Duration timeToLive) {
    if (timeToLive.compareTo(LEAST) < 0 || timeToLive.compareTo(MOST) > 0) {
      throw new IllegalArgumentException(
          "the time to live of a lease or lock is 100 ms to a day, not " + timeToLive);
    }
    this.client = client;
    this.timeToLive = timeToLive;
    lost = client.newFuture();
    first = attempt();
  }

  /** Completes when the server says that it has ended, or when it may have. */
  CompletableFuture<Void> lost() {
    return lost.copy(); // a caller's timeout must not end the renewals
  }

  /**
   * The first request was answered.
   *
   * @param renewal its first result tells whether the thing was found
   * @param listener hears the result of each renewal that succeeds
   */
  void begin(Transaction renewal, Consumer<OperationResult> listener) {
    confirm(first, renewal, listener);
  }

  /** There are no more renewals, and nothing is lost any more. */
  void stop() {
    isStopped = true;
  }

  private Attempt attempt() {
    return new Attempt(
        client.after(timeToLive.dividedBy(3)),
        client.after(timeToLive.multipliedBy(9).dividedBy(10)));
  }

  @SuppressWarnings("ReferenceEquality") // each attempt is one object
  private void confirm(Attempt attempt, Transaction renewal, Consumer<OperationResult> listener) {
    confirmed = attempt;
    var _ = attempt.mayHaveEnded().thenRun(() -> loseIf(confirmed == attempt));
    var _ = attempt.nextIsDue().thenRun(() -> renew(renewal, listener));
  }

  private void renew(Transaction renewal, Consumer<OperationResult> listener) {
    if (isStopped || lost.isDone()) {
      return;
    }
    Attempt attempt = attempt();
    var _ =
        client
            .transactAsync(renewal)
            .whenComplete(
                (@Nullable TransactionResult result, @Nullable Throwable error) -> {
                  if (result != null && result.get(0).found()) {
                    confirm(attempt, renewal, listener);
                    listener.accept(result.get(0));
                  } else {
                    loseIf(result != null || error instanceof FencedException);
                    client.later(timeToLive.dividedBy(20), () -> renew(renewal, listener));
                  }
                });
  }

  private void loseIf(boolean isLost) {
    if (isLost && !isStopped) {
      lost.complete(null);
    }
  }
}
