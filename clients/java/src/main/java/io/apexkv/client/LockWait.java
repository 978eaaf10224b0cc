package io.apexkv.client;

import io.apexkv.client.core.Era;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.client.core.WatchEvent;
import io.apexkv.kernel.wire.LockQueue;
import java.nio.ByteBuffer;
import java.time.Duration;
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

  /** True when the ticket holds the lock; false if it is lost, or if patience ends first. */
  private final CompletableFuture<Boolean> turn;

  /** That of the ticket. */
  private volatile Era era;

  private LockWait(AbstractApexClient client, String name, Duration timeToLive) {
    this.client = client;
    this.name = name;
    this.timeToLive = timeToLive;
    turn = client.newFuture();
    timer = client.newFuture();
    era = client.era();
  }

  /** A ticket that is lost while it waits is replaced by a new one, at the end of the queue. */
  static Optional<Lock> acquire(
      AbstractApexClient client, String name, Duration timeToLive, Duration patience) {
    boolean waits = patience.compareTo(Duration.ZERO) > 0;
    boolean isEndless = patience.compareTo(Duration.ofDays(365)) > 0;
    CompletableFuture<Void> timeIsUp =
        waits && !isEndless ? client.after(patience) : client.newFuture();
    try {
      Optional<Lock> lock;
      do {
        LockWait wait = new LockWait(client, name, timeToLive);
        lock = wait.takeTicket(waits).filter(ticket -> wait.awaitTurn(ticket, timeIsUp));
      } while (lock.isEmpty() && waits && !timeIsUp.isDone());
      return lock;
    } finally {
      timeIsUp.cancel(false);
    }
  }

  /** One who does not wait takes a ticket only for a free lock: others would be in the way. */
  private Optional<Lock> takeTicket(boolean waits) {
    Transaction request = waits ? new Transaction() : new Transaction().ifAbsent(name);
    request.takeTicket(name, timeToLive);
    request
        .otherwise()
        .renewTicket(name, Long.MAX_VALUE); // finds nothing, but fails if it is no lock
    Renewals renewals = new Renewals(client, timeToLive);
    CompletableFuture<TransactionResult> asked = client.transactAsync(request);
    TransactionResult result;
    try {
      result = client.await(asked, true);
    } catch (ApexException failed) { // after an interrupt, the ticket may still come
      renewals.stop();
      var unusedStage =
          asked.thenCompose(
              late -> renewals.release(new Transaction().dropTicket(name, late.get(0).version())));
      throw failed;
    }
    if (!result.succeeded()) {
      renewals.stop();
      return Optional.empty();
    }
    long token = result.get(0).version();
    era = client.era();
    renewals.begin(new Transaction().renewTicket(name, token), this::told);
    told(result.get(0));
    return Optional.of(new Lock(client, name, token, renewals));
  }

  /** Gives the ticket up unless it gets the lock. */
  private boolean awaitTurn(Lock lock, CompletableFuture<Void> timeIsUp) {
    boolean holds = false;
    try {
      var unusedStage =
          CompletableFuture.anyOf(lock.lost(), timeIsUp).thenRun(() -> turn.complete(false));
      while (!turn.isDone()) {
        follow(lock.token());
      }
      holds = turn.join() && !lock.lost().isDone();
      return holds;
    } finally {
      turn.complete(false);
      replaceTimer(client.newFuture());
      if (!holds) {
        lock.close();
      }
    }
  }

  /** Returns when the turn is decided, or when the watch has ended. */
  private void follow(long token) {
    LockQueue queue = new LockQueue();
    try (Watch watch = client.watch(name)) {
      var unusedStage = turn.thenRun(watch::close);
      ask(token); // the holder may have left before the watch began
      long knownEndMillis = Long.MAX_VALUE;
      for (WatchEvent event : watch) {
        byte[] value = event.value();
        int place =
            queue.read(ByteBuffer.wrap(value), 0, value.length, 0) ? queue.placeOf(token) : -1;
        long othersEndMillis = queue.waitMillis(place); // from log time 0
        if (place == 0) {
          turn.complete(true);
        } else if (othersEndMillis < knownEndMillis) {
          ask(token); // a ticket with a long life has left, or this one is gone
        }
        knownEndMillis = othersEndMillis;
      }
    } catch (HistoryGoneException ignored) {
      // The next watch begins with the present queue.
    }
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
    } else if (othersEnd.compareTo(timeToLive.dividedBy(3)) < 0) {
      CompletableFuture<Void> next = client.after(othersEnd);
      replaceTimer(next);
      var unusedStage = next.thenRun(() -> ask(ticket.version()));
    }
  }
}
