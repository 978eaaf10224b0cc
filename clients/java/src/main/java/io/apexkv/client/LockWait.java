package io.apexkv.client;

import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.WatchEvent;
import io.apexkv.kernel.wire.LockQueue;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One ticket's wait for its turn. A watch of the lock shows when the holder gives it up. If the
 * holder expires instead, nothing changes by itself. So the waiter asks again at that time.
 */
final class LockWait {

  /** Patience beyond this needs no timer. */
  private static final Duration ENDLESS = Duration.ofDays(36_500);

  private final AbstractApexClient client;
  private final String name;
  private final Duration timeToLive;

  /** Counts the answers; only the timer of the last one asks again. */
  private final AtomicLong answers = new AtomicLong();

  /** True when the ticket holds the lock; false if it is lost, or if patience ends first. */
  private final CompletableFuture<Boolean> turn;

  private LockWait(AbstractApexClient client, String name, Duration timeToLive) {
    this.client = client;
    this.name = name;
    this.timeToLive = timeToLive;
    turn = client.newFuture();
  }

  /** A ticket that is lost while it waits is replaced by a new one, at the end of the queue. */
  static Optional<Lock> acquire(
      AbstractApexClient client, String name, Duration timeToLive, Duration patience) {
    CompletableFuture<Void> timeIsUp = client.newFuture();
    if (!patience.isPositive()) {
      timeIsUp.complete(null);
    } else if (patience.compareTo(ENDLESS) < 0) {
      timeIsUp = client.after(patience);
    }
    Optional<Lock> lock;
    do {
      lock = new LockWait(client, name, timeToLive).await(timeIsUp);
    } while (lock.isEmpty() && !timeIsUp.isDone());
    return lock;
  }

  private Optional<Lock> await(CompletableFuture<Void> timeIsUp) {
    Lock lock = new Lock(client, name, timeToLive, this::told);
    boolean holds = false;
    try {
      var _ = CompletableFuture.anyOf(lock.lost(), timeIsUp).thenRun(() -> turn.complete(false));
      while (!turn.isDone()) {
        follow(lock.token());
      }
      holds = turn.join() && !lock.lost().isDone();
      return holds ? Optional.of(lock) : Optional.empty();
    } finally {
      turn.complete(false);
      if (!holds) {
        lock.close();
      }
    }
  }

  /** Returns when the turn is decided, or when the watch has ended. */
  private void follow(long token) {
    LockQueue queue = new LockQueue();
    try (Watch watch = client.watch(name)) {
      var _ = turn.thenRun(watch::close);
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
    } catch (HistoryGoneException _) {
      // The next watch begins with the present queue.
    }
  }

  /** If this fails, the next renewal tells the same. */
  private void ask(long token) {
    if (!turn.isDone()) {
      var _ =
          client
              .transactAsync(new Transaction().renewLock(name, token))
              .thenAccept(result -> told(result.get(0)));
    }
  }

  private void told(OperationResult ticket) {
    Duration othersEnd = Duration.ofMillis(ticket.number());
    if (!ticket.found() || othersEnd.isZero()) {
      turn.complete(ticket.found());
    } else if (othersEnd.compareTo(timeToLive.dividedBy(3)) < 0) {
      long answer = answers.incrementAndGet();
      client.later(
          othersEnd,
          () -> {
            if (answer == answers.get()) {
              ask(ticket.version());
            }
          });
    }
  }
}
