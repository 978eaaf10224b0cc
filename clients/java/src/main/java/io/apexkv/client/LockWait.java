package io.apexkv.client;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Era;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.LockQueue;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One ticket's wait for its turn. A watch of the lock shows when the holder gives it up. If the
 * holder expires instead, nothing changes by itself. So the waiter asks again at that time.
 */
final class LockWait {

  private final AbstractApexClient client;
  private final String name;
  private final Duration timeToLive;

  /** When to ask again, by the last answer. */
  private CompletableFuture<Void> timer;

  /** True when the ticket holds the lock; false if it is lost, or if the wait times out. */
  private final CompletableFuture<Boolean> turn;

  /** That of the ticket. */
  private volatile Era era;

  /** Completes when the caller stops waiting. */
  private final CompletableFuture<Void> timeIsUp;

  private final CompletableFuture<Optional<Lock>> result;

  /** Runs when the cluster has confirmed a ticket. */
  private final Runnable onQueued;

  /** The log time at which the tickets ahead expire, by the last event that mattered. */
  private long knownEndMillis;

  private LockWait(
      AbstractApexClient client,
      String name,
      Duration timeToLive,
      CompletableFuture<Void> timeIsUp,
      CompletableFuture<Optional<Lock>> result,
      Runnable onQueued) {
    this.onQueued = onQueued;
    this.client = client;
    this.name = name;
    this.timeToLive = timeToLive;
    this.timeIsUp = timeIsUp;
    this.result = result;
    turn = client.newFuture();
    timer = client.newFuture();
    era = client.era();
  }

  /** Validates the arguments of a later {@link #acquire}. */
  static void checkArguments(String name, Duration timeToLive) {
    Renewals.checkTimeToLive(timeToLive);
    var unusedRequest = ClientRequest.transact(new Transaction().takeTicket(name, timeToLive));
  }

  static CompletableFuture<Optional<Lock>> acquire(
      AbstractApexClient client,
      String name,
      Duration timeToLive,
      Duration timeout,
      Runnable onQueued) {
    boolean waits = timeout.compareTo(Duration.ZERO) > 0;
    boolean isEndless = timeout.compareTo(Duration.ofDays(365)) > 0;
    CompletableFuture<Void> timeIsUp =
        waits && !isEndless ? client.after(timeout) : client.newFuture();
    if (!waits) {
      timeIsUp.complete(null);
    }
    CompletableFuture<Optional<Lock>> result = client.newFuture();
    var unusedStage = result.whenComplete((lock, error) -> timeIsUp.complete(null));
    acquire(client, name, timeToLive, timeIsUp, result, onQueued);
    return result;
  }

  /** A ticket that is lost while it waits is replaced by a new one, at the end of the queue. */
  static void acquire(
      AbstractApexClient client,
      String name,
      Duration timeToLive,
      CompletableFuture<Void> timeIsUp,
      CompletableFuture<Optional<Lock>> result,
      Runnable onQueued) {
    new LockWait(client, name, timeToLive, timeIsUp, result, onQueued).takeTicket();
  }

  /** One who does not wait takes a ticket only for a free lock: others would be in the way. */
  private void takeTicket() {
    Transaction request = timeIsUp.isDone() ? new Transaction().ifAbsent(name) : new Transaction();
    request.takeTicket(name, timeToLive);
    request
        .otherwise()
        .renewTicket(name, Long.MAX_VALUE); // finds nothing, but fails if it is no lock
    Renewals renewals = new Renewals(client, name, timeToLive);
    client
        .releases()
        .acquire(
            client,
            request,
            token -> new Transaction().dropTicket(name, token),
            (answer, error) -> {
              if (error == null && answer.succeeded()) {
                awaitTurn(answer.get(0), renewals);
              } else {
                renewals.stop();
                retryOrEnd(error);
              }
            });
  }

  /** Gives the ticket up unless the caller gets the lock. */
  private void awaitTurn(OperationResult ticket, Renewals renewals) {
    onQueued.run();
    Lock lock = new Lock(client, name, ticket.version(), renewals);
    era = client.era();
    renewals.begin(new Transaction().renewTicket(name, lock.token()), this::told);
    told(ticket);
    client.then(CompletableFuture.anyOf(turn, lock.lost(), timeIsUp), () -> turn.complete(false));
    follow(lock.token());
    client.when(
        turn,
        (holds, error) -> {
          replaceTimer(client.newFuture());
          if (error != null
              || !holds
              || !lock.isHeld()
              || !AbstractApexClient.deliver(result, Optional.of(lock))) {
            client.then(lock.closeAsync(), () -> retryOrEnd(error));
          }
        });
  }

  private void retryOrEnd(@Nullable Throwable error) {
    if (error != null) {
      result.completeExceptionally(error);
    } else if (timeIsUp.isDone()) {
      result.complete(Optional.empty());
    } else {
      new LockWait(client, name, timeToLive, timeIsUp, result, onQueued).takeTicket();
    }
  }

  /** Watches the queue until the turn is decided. */
  private void follow(long token) {
    if (turn.isDone()) {
      return;
    }
    client.when(
        client
            .watchAsync(WatchRequest.ticket(name, token))
            .thenCompose(watch -> follow(token, watch)),
        (closed, error) -> {
          if (error == null
              || error.getCause() instanceof HistoryGoneException
              || error.getCause() instanceof VirtualMachineError) {
            follow(token); // the next watch begins with the present queue
          } else {
            turn.completeExceptionally(Objects.requireNonNullElse(error.getCause(), error));
          }
        });
  }

  private CompletableFuture<Void> follow(long token, Watch watch) {
    var unusedStage = turn.thenRun(watch::close);
    if (!turn.isDone()) {
      var unusedRead = // the holder may have left before the watch began
          client
              .transactAsync(new Transaction().get(name).within(era))
              .thenAccept(read -> inspect(token, read.get(0).value(), Long.MAX_VALUE));
    }
    knownEndMillis = Long.MAX_VALUE;
    return watch.listen(
        event -> knownEndMillis = inspect(token, event.value(), knownEndMillis), client::defer);
  }

  /**
   * Acts on a value of the queue. Asking is a write, so it asks only if this ticket is gone, or if
   * the tickets ahead expire before the next renewal, and only once for each such time.
   *
   * @return the log time of that expiry, as of the last request
   */
  private long inspect(long token, byte @Nullable [] value, long askedEndMillis) {
    ByteBuffer bytes = ByteBuffer.wrap(value == null ? new byte[0] : value);
    if (LockQueue.keepsWaiting(bytes, 0, bytes.limit(), token)) {
      return askedEndMillis;
    }
    LockQueue queue = new LockQueue();
    int place = queue.read(bytes, 0, bytes.limit(), 0) ? queue.placeOf(token) : -1;
    long othersEndMillis = queue.waitMillis(place); // from log time 0
    if (place == 0) {
      turn.complete(true);
    } else if (othersEndMillis != askedEndMillis) {
      ask(token);
    }
    return othersEndMillis;
  }

  /** If this fails, the next renewal tells the same. */
  private void ask(long token) {
    if (!turn.isDone()) {
      var unusedStage =
          client
              .transactAsync(new Transaction().renewTicket(name, token).within(era))
              .thenAccept(result -> told(result.get(0)));
    }
  }

  private synchronized void replaceTimer(CompletableFuture<Void> next) {
    timer.cancel(false);
    timer = next;
  }

  private void told(OperationResult ticket) {
    Duration othersEnd = Duration.ofMillis(ticket.number());
    if (!ticket.found() || othersEnd.isZero()) {
      turn.complete(ticket.found());
    } else if (othersEnd.compareTo(Duration.ofNanos(timeToLive.toNanos() / 3)) < 0) {
      CompletableFuture<Void> next = client.after(othersEnd);
      replaceTimer(next);
      var unusedStage = next.thenRun(() -> ask(ticket.version()));
    }
  }
}
