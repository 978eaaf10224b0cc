package io.apexkv.client;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.ChangeFeed;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A watch on a key range of a {@link HistoryKeyspace}. It delivers each change once, in revision
 * order, and survives elections and restarts, even of all nodes. To resume in another process,
 * start a watch at {@link ChangeBatch#complete} + 1.
 *
 * <p>One thread at a time reads a watch. Any thread may close it.
 */
public final class HistoryWatch implements AutoCloseable {

  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
  private static final long MAX_WAIT_NANOS = TimeUnit.DAYS.toNanos(36_500);

  /** Prefixes of the errors that a retry cannot fix. */
  private static final List<ErrorWord> NON_RETRYABLE_ERRORS =
      List.of(ErrorWord.REFUSED, ErrorWord.MALFORMED, ErrorWord.TOO_LARGE, ErrorWord.UNSUPPORTED);

  private final AbstractApexClient client;
  private final ChangeFeed feed;
  private final WatchDispatcher dispatcher;
  private final LongPollLimiter turns;

  /** The next batch with changes. The watch reads no further ahead. */
  private volatile CompletableFuture<ChangeBatch> nextBatch;

  private volatile boolean isClosed;

  private HistoryWatch(AbstractApexClient client, ChangeFeed feed) {
    this.client = client;
    this.feed = feed;
    turns = client.pollTurns();
    dispatcher = new WatchDispatcher(client, this::close);
    nextBatch = client.newFuture();
  }

  /** Returns when the keyspace has accepted the feed's first request. */
  static HistoryWatch open(AbstractApexClient client, ChangeFeed feed) {
    CompletableFuture<ChangeBatch> first = client.newFuture();
    feed.next(0, HistoryKeyspace.completing(first));
    HistoryWatch watch = new HistoryWatch(client, feed);
    watch.take(client.await(first, false), watch.nextBatch);
    return watch;
  }

  /**
   * Waits for the changes of one or more whole revisions.
   *
   * @param timeout 0 or less does not wait
   * @return empty if none came in time; see also {@link #isCutOff}
   * @throws FailedException with the reason COMPACTED if the next changes are gone, as after a
   *     restore. Also if the keyspace was dropped, the user has lost its right or its login, the
   *     watch or its client is closed, or the thread is interrupted
   */
  public Optional<ChangeBatch> next(Duration timeout) {
    if (isClosed) {
      throw closed();
    }
    if (!awaitBatch(timeout)) {
      return Optional.empty();
    }
    CompletableFuture<ChangeBatch> taken = nextBatch;
    Optional<ChangeBatch> batch = Optional.of(client.await(taken, false));
    nextBatch = client.newFuture();
    try {
      poll();
    } catch (VirtualMachineError exhausted) {
      nextBatch = taken;
      throw exhausted;
    }
    return batch;
  }

  /**
   * Passes each batch to a listener, like {@link Watch#listen(Consumer)}. It fails like {@link
   * #next}.
   */
  public CompletableFuture<Void> listen(Consumer<? super ChangeBatch> listener) {
    Objects.requireNonNull(listener);
    Consumer<ChangeBatch> deliver = batch -> dispatcher.deliver(listener, batch);
    return WatchDispatcher.logFailure(
        dispatcher.start(
            client::runListener,
            () -> {
              while (isClosed || nextBatch.isDone()) {
                next(Duration.ZERO).ifPresent(deliver);
              }
              return nextBatch;
            }));
  }

  /**
   * Whether the leader has not responded within the client's timeout. Keys may still change, and
   * those changes are delivered when the leader responds again.
   */
  public boolean isCutOff() {
    return turns.isCutOff;
  }

  /** Cancels the watch without blocking. Idempotent. */
  @Override
  public void close() {
    isClosed = true;
    nextBatch.completeExceptionally(closed());
  }

  private boolean awaitBatch(Duration timeout) {
    client.requireMayWait();
    long nanos = Math.max(0, Math.min(TimeUnit.NANOSECONDS.convert(timeout), MAX_WAIT_NANOS));
    try {
      nextBatch.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException noBatch) {
      return nextBatch.isDone();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FailedException("INTERRUPTED: the thread was interrupted while it waited", e);
    }
  }

  private void poll() {
    if (isClosed) {
      return;
    }
    CompletableFuture<ChangeBatch> target = nextBatch;
    CompletableFuture<Object> answer = client.newFuture();
    client.when(
        answer,
        (result, error) -> {
          if (result instanceof ChangeBatch batch) {
            take(batch, target);
          } else if (result instanceof HistoryFailure failure) {
            retryOrEnd(failure);
          } else {
            client.then(client.after(RETRY_PAUSE), this::poll);
          }
          turns.end();
        });
    turns.add(
        millis -> {
          try {
            feed.next(millis, HistoryCallback.of(answer::complete, answer::complete));
          } catch (VirtualMachineError exhausted) {
            answer.complete(exhausted);
          }
        });
  }

  private void take(ChangeBatch batch, CompletableFuture<ChangeBatch> target) {
    turns.isCutOff = false;
    if (batch.changes().isEmpty()) {
      poll();
    } else {
      target.complete(batch);
    }
  }

  private void retryOrEnd(HistoryFailure failure) {
    String lockout = client.lockout();
    if (failure.reason() != HistoryFailure.Reason.FAILED
        || ErrorCause.CLOSED.matches(failure.message())
        || NON_RETRYABLE_ERRORS.stream().anyMatch(word -> word.matches(failure.message()))) {
      nextBatch.completeExceptionally(new FailedException(failure));
    } else if (lockout != null) {
      nextBatch.completeExceptionally(new FailedException(lockout));
    } else {
      turns.isCutOff = true;
      client.then(client.after(RETRY_PAUSE), this::poll);
    }
  }

  private static FailedException closed() {
    return new FailedException(ErrorCause.CLOSED.message("this watch was closed"));
  }
}
