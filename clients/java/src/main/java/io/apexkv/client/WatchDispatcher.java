package io.apexkv.client;

import io.apexkv.kernel.wire.ErrorCause;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Calls a watch's listener whenever there are events, and holds no thread in between. */
final class WatchDispatcher {
  private final CompletableFuture<Void> ended;
  private final Runnable closeWatch;
  private final AtomicBoolean isStarted = new AtomicBoolean();

  WatchDispatcher(CompletableFuture<Void> ended, Runnable closeWatch) {
    this.ended = ended;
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
    } catch (FailedException failed) {
      throw new CompletionException(failed);
    }
  }

  private void dispatch(Executor executor, Supplier<CompletableFuture<?>> drain) {
    try {
      var unusedStage =
          drain.get().whenCompleteAsync((more, error) -> dispatch(executor, drain), executor);
    } catch (RuntimeException | Error failed) {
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
                ClientLog.LOG.log(Level.WARNING, "a watch listener has stopped", error);
              }
            });
    return listening.copy();
  }
}
