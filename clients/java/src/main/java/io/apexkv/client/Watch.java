package io.apexkv.client;

import io.apexkv.client.core.WatchEvent;
import io.apexkv.client.core.WatchInbox;
import io.apexkv.client.core.WatchPosition;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * The changes of a key or prefix. Each comes once, and those of one group come in the order of
 * their versions. After a lost connection the watch goes on at another node. While no node can
 * serve it, no events come: see {@link #isCutOff}.
 *
 * <p>One thread at a time reads a watch. Any thread may close it.
 */
public final class Watch implements AutoCloseable, Iterable<WatchEvent> {
  private static final long LONGEST_NANOS = TimeUnit.DAYS.toNanos(36_500);

  private final AbstractApexClient client;
  private final WatchInbox inbox;
  private final WatchDispatcher dispatcher;
  private volatile CompletableFuture<Boolean> news;
  private volatile boolean isClosed;

  private Watch(AbstractApexClient client, WatchRequest request) {
    this.client = client;
    news = client.newFuture();
    inbox = new WatchInbox(request, this::wakeReader);
    dispatcher = new WatchDispatcher(client, this::close);
    client.completeIfOverdue(news);
  }

  /** Returns when all groups have taken the watch. */
  static Watch open(AbstractApexClient client, WatchRequest request) {
    client.requireMayWait();
    Watch watch = new Watch(client, request);
    client.withWatches((watches, nowNanos) -> watches.open(nowNanos, watch.inbox));
    try {
      watch.awaitNews(LONGEST_NANOS);
    } catch (FailedException interrupted) {
      watch.close();
      throw interrupted;
    }
    watch.requireBegun();
    return watch;
  }

  /** Completes when all groups have taken the watch. */
  static CompletableFuture<Watch> openAsync(AbstractApexClient client, WatchRequest request) {
    Watch watch = new Watch(client, request);
    CompletableFuture<Watch> opened = client.newFuture();
    client.then(watch.news, () -> client.defer(() -> watch.completeOpen(opened)));
    client.withWatches((watches, nowNanos) -> watches.open(nowNanos, watch.inbox));
    return opened;
  }

  private void requireBegun() {
    if (!inbox.hasBegun()) {
      throwIfEnded();
      close();
      throw new FailedException(ErrorCause.TIMEOUT.message("the watch could not begin in time"));
    }
  }

  private void completeOpen(CompletableFuture<Watch> opened) {
    try {
      requireBegun();
      if (!AbstractApexClient.deliver(opened, this)) {
        close();
      }
    } catch (ApexException failed) {
      opened.completeExceptionally(failed);
    }
  }

  /**
   * Passes each event to a listener, which becomes the watch's only reader. It runs on a background
   * thread, one event at a time, and may block.
   *
   * @return completes when the watch or its client is closed. It fails with {@link
   *     HistoryGoneException}, or with what the listener throws; the watch is then closed.
   * @throws IllegalStateException if the watch already has a listener
   */
  public CompletableFuture<Void> listen(Consumer<? super WatchEvent> listener) {
    return WatchDispatcher.logFailure(listen(listener, client::runListener));
  }

  CompletableFuture<Void> listen(Consumer<? super WatchEvent> listener, Executor executor) {
    Objects.requireNonNull(listener);
    return dispatcher.start(
        executor,
        () -> {
          news = client.newFuture();
          while (hasEvent()) {
            dispatcher.deliver(listener, Objects.requireNonNull(take()));
          }
          letGo();
          return news;
        });
  }

  /**
   * Waits for the next event.
   *
   * @param timeout 0 or less does not wait
   * @return empty if none came in time
   * @throws HistoryGoneException after all events before the gap
   * @throws FailedException if the watch or its client is closed, or the thread is interrupted.
   *     Also with NO_LEADER, if it has waited for twice the client's timeout and {@link #isCutOff};
   *     then the watch goes on
   */
  public Optional<WatchEvent> next(Duration timeout) {
    if (awaitEvent(timeout)) {
      return Optional.ofNullable(take());
    }
    if (inbox.failsAfter(TimeUnit.NANOSECONDS.convert(timeout))) {
      throw new FailedException(
          "NO_LEADER: the leader of a watched group does not answer, so changes may be missing;"
              + " the watch goes on");
    }
    return Optional.empty();
  }

  /**
   * Whether the leader of a watched group has not answered within the client's timeout. Then no
   * events come, although keys may change. It is false again when the leader answers.
   */
  public boolean isCutOff() {
    return inbox.isCutOff();
  }

  /** Whether an event waits, now or within a time. It stays before the {@link #position}. */
  private boolean awaitEvent(Duration timeout) {
    letGo();
    if (!hasEvent() && timeout.compareTo(Duration.ZERO) > 0) {
      client.requireMayWait();
      news = client.newFuture();
      if (!hasEvent()) {
        awaitNews(Math.min(TimeUnit.NANOSECONDS.convert(timeout), LONGEST_NANOS));
      }
    }
    return hasEvent();
  }

  /**
   * The events, until the watch or its client is closed. {@code hasNext} waits for the next one,
   * and throws like {@link #next}.
   */
  @Override
  public Iterator<WatchEvent> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        try {
          boolean isThere = false;
          while (!isThere) {
            isThere = awaitEvent(ApexClient.FOREVER);
          }
          return true;
        } catch (FailedException failed) {
          if (isClosed || ErrorCause.CLOSED.matches(failed.getMessage())) {
            return false;
          }
          throw failed;
        }
      }

      @Override
      public WatchEvent next() {
        WatchEvent event = inbox.hasEvent() || hasNext() ? take() : null;
        if (event == null) {
          throw new NoSuchElementException("the watch is closed");
        }
        return event;
      }
    };
  }

  /**
   * Where this watch is: behind the last event that was taken from it. A new watch with {@link
   * WatchRequest#after(WatchPosition)} begins with the next one. It also works after {@link
   * #close}.
   */
  public WatchPosition position() {
    return inbox.position();
  }

  /** Ends the watch without waiting, and frees it on its nodes. Closing again does nothing. */
  @Override
  public void close() {
    isClosed = true;
    client.withWatches((watches, nowNanos) -> watches.cancel(nowNanos, inbox));
  }

  private boolean hasEvent() {
    if (isClosed) {
      throw new FailedException(ErrorCause.CLOSED.message("this watch was closed"));
    }
    if (inbox.hasEvent()) {
      return true;
    }
    throwIfEnded();
    return false;
  }

  /** The reader asks for more, so it is done with what it has taken. */
  private void letGo() {
    if (inbox.letGo()) {
      client.withWatches((watches, nowNanos) -> watches.taken(nowNanos, inbox));
    }
  }

  private @Nullable WatchEvent take() {
    letGo();
    WatchEvent event = inbox.poll();
    if (inbox.isTimeForCredit()) {
      try {
        client.withWatches((watches, nowNanos) -> watches.taken(nowNanos, inbox));
      } catch (VirtualMachineError ignored) {
        // The event must reach the reader. The next lag check renews the credit.
      }
    }
    return event;
  }

  private void throwIfEnded() {
    WatchInbox.End end = inbox.end();
    if (end != null) {
      throw end.isHistoryGone()
          ? new HistoryGoneException(end.message(), end.group(), end.floor())
          : new FailedException(end.message());
    }
  }

  private void wakeReader() {
    news.complete(true);
  }

  private void awaitNews(long timeoutNanos) {
    try {
      news.get(timeoutNanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException noNews) {
      // The caller finds no event.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FailedException("INTERRUPTED: the thread was interrupted while it waited", e);
    } catch (ExecutionException e) {
      throw new CompletionException(e);
    }
  }
}
