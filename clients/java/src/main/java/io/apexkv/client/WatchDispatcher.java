package io.apexkv.client;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Calls a watch's listener whenever there are events, and holds no thread in between. */
final class WatchDispatcher {
  private final AbstractApexClient client;
  private final CompletableFuture<Void> ended;
  private final Runnable closeWatch;
  private final AtomicBoolean isStarted = new AtomicBoolean();
  private volatile @Nullable Throwable listenerFailure;

  WatchDispatcher(AbstractApexClient client, Runnable closeWatch) {
    this.client = client;
    ended = client.newFuture();
    this.closeWatch = closeWatch;
  }

  /**
   * @param drain delivers the waiting events, and returns a future that completes when there may be
   *     more. It throws when the watch has ended.
   */
  CompletableFuture<Void> start(Executor executor, Supplier<CompletableFuture<?>> drain) {
    if (isStarted.getAndSet(true)) {
      throw new IllegalStateException("this watch already has a listener; open another watch");
    }
    executor.execute(() -> dispatch(executor, drain));
    return ended;
  }

  /** Calls the listener. Its failure ends the watch, even if it says CLOSED of another client. */
  <T> void deliver(Consumer<? super T> listener, T event) {
    try {
      listener.accept(event);
    } catch (Throwable failed) {
      listenerFailure = failed;
      throw new CompletionException(failed);
    }
  }

  /** An {@link Error} outside the listener repeats this step; see {@link Watchdog}. */
  private void dispatch(Executor executor, Supplier<CompletableFuture<?>> drain) {
    try {
      if (listenerFailure != null) {
        throw new CompletionException(listenerFailure);
      }
      client.when(drain.get(), (more, error) -> executor.execute(() -> dispatch(executor, drain)));
    } catch (RuntimeException failed) {
      closeWatch.run();
      if (failed instanceof FailedException && ErrorCause.CLOSED.matches(failed.getMessage())) {
        ended.complete(null);
      } else {
        ended.completeExceptionally(failed);
      }
    }
  }

  /** Applications often ignore the future, and a listener must not stop silently. */
  static CompletableFuture<Void> logFailure(CompletableFuture<Void> listening) {
    var unusedStage =
        listening.whenComplete(
            (closed, error) -> {
              if (error != null) {
                ClientLog.warn("a watch listener has stopped", error);
              }
            });
    return listening.copy();
  }
}
