package io.apexkv.client;

import io.apexkv.client.core.Era;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Nullable;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Keeps a lease, or the ticket of a lock, alive: it renews it after each third of its time to live.
 *
 * <p>The server lets it live for at least 10/11 of that time after a renewal was sent. So it counts
 * as lost 9/10 of that time after the sending of the last renewal that was confirmed.
 *
 * <p>A connection may hang for longer than that before the client gives it up. So a renewal that is
 * unanswered for a sixth of the time to live gets a {@linkplain Transaction#hedge hedge}.
 */
final class Renewals {

  /** A shorter time to live would not outlast an election. */
  private static final Duration LEAST = Duration.ofMillis(100);

  private static final Duration MOST = Duration.ofDays(1);

  /** Cancels a timer without filling in a stack trace for each stage, on every unlock. */
  @SuppressWarnings("StaticAssignmentOfThrowable")
  private static final CompletionException CANCELLED =
      new CompletionException(new CancellationException());

  /**
   * A request that gives the thing its time to live.
   *
   * @param nextIsDue completes when it is time for the next one
   * @param mayHaveEnded completes when that time may be over
   * @param endNanos when {@code mayHaveEnded} is due
   */
  private record Attempt(
      CompletableFuture<Void> nextIsDue, CompletableFuture<Void> mayHaveEnded, long endNanos) {
    void cancel() {
      nextIsDue.completeExceptionally(CANCELLED);
      mayHaveEnded.completeExceptionally(CANCELLED);
    }
  }

  private final AbstractApexClient client;
  private final String name;
  private final Duration timeToLive;
  private final CompletableFuture<Void> lost;

  /** The last one that was confirmed; before that, the first. */
  private volatile Attempt last;

  private volatile boolean isStopped;

  /** That of the cluster which has answered the first request. */
  private volatile Era era;

  private final Runnable eraEnded = () -> loseIf(true);

  /** Make it just before the first request is sent. */
  Renewals(AbstractApexClient client, String name, Duration timeToLive) {
    checkTimeToLive(timeToLive);
    this.name = name;
    this.client = client;
    this.timeToLive = timeToLive;
    lost = client.newFuture();
    last = attempt();
    era = client.era();
  }

  static void checkTimeToLive(Duration timeToLive) {
    if (timeToLive.compareTo(LEAST) < 0 || timeToLive.compareTo(MOST) > 0) {
      throw new IllegalArgumentException(
          "the time to live of a lease or lock is 100 ms to a day, not " + timeToLive);
    }
  }

  /** Whether it is neither stopped nor lost. Right after a pause, the timers have not fired yet. */
  boolean isActive() {
    return !isStopped && !lost.isDone() && client.nanoTime() - last.endNanos() < 0;
  }

  Era era() {
    return era;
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
    era = client.era();
    era.whenOver(eraEnded);
    startTimers(renewal.within(era).asRenewal(), listener);
  }

  /** There are no more renewals, and nothing is lost any more. */
  void stop() {
    isStopped = true;
    era.forget(eraEnded);
    last.cancel();
  }

  /** Stops, and sends the request that ends the thing; see {@link ApexClient#releaseAsync}. */
  CompletableFuture<Void> release(Transaction ending) {
    stop();
    return client.releaseAsync(() -> ending.within(era), timeToLive);
  }

  private Attempt attempt() {
    long nanos = timeToLive.toNanos(); // Duration multiplies and divides with BigDecimal
    long safeNanos = nanos - nanos / 10;
    return new Attempt(
        client.after(Duration.ofNanos(nanos / 3)),
        client.after(Duration.ofNanos(safeNanos)),
        client.nanoTime() + safeNanos);
  }

  private void startTimers(Transaction renewal, Consumer<OperationResult> listener) {
    client.then(last.mayHaveEnded(), () -> loseIf(true));
    client.then(last.nextIsDue(), () -> renew(renewal, listener));
    if (isStopped) {
      last.cancel();
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private void renew(Transaction renewal, Consumer<OperationResult> listener) {
    if (!isActive()) {
      return;
    }
    Attempt attempt = attempt();
    client.when(
        hedged(renewal),
        (@Nullable TransactionResult result, @Nullable Throwable error) -> {
          if (result != null && result.get(0).found()) {
            if (attempt != last) { // unless this step is repeated
              last.cancel();
              last = attempt;
            }
            startTimers(renewal, listener);
            listener.accept(result.get(0));
          } else {
            loseIf(result != null || error instanceof FencedException);
            attempt.cancel();
            client.then(client.after(timeToLive.dividedBy(20)), () -> renew(renewal, listener));
          }
        });
  }

  /** Completes like the renewal, unless its hedge has a result sooner. */
  private CompletableFuture<TransactionResult> hedged(Transaction renewal) {
    CompletableFuture<TransactionResult> result = client.transactAsync(renewal);
    CompletableFuture<Void> isLate = client.after(Duration.ofNanos(timeToLive.toNanos() / 6));
    client.when(result, (_, _) -> isLate.completeExceptionally(CANCELLED));
    client.then(
        isLate,
        () -> {
          if (isActive()) {
            var unusedStage = client.transactAsync(renewal.hedge()).thenAccept(result::complete);
          }
        });
    return result;
  }

  private void loseIf(boolean isLost) {
    if (isLost && !isStopped) {
      era.forget(eraEnded);
      if (lost.complete(null)) {
        ClientLog.warn("the lock or lease " + name + " was lost", null);
      }
    }
  }
}
