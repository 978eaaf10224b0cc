package io.apexkv.client;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A candidate in a leader election. The leader is the holder of a {@link Lock}, so candidates lead
 * in the order in which they joined. A deposed leader campaigns again. Thread-safe.
 *
 * <pre>{@code
 * LeaderElection election = client.leaderElection("{job}:leader");
 * // in a scheduled task:
 * election.leadership().ifPresent(lock -> lock.fenced().increment("{job}:runs", 1));
 * }</pre>
 *
 * <p>A paused process can be deposed before it notices. So write through {@link Lock#fenced}, and
 * pass {@link Lock#token} to other systems.
 */
public final class LeaderElection implements AutoCloseable {
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  /**
   * The callbacks of a candidate. They alternate, run on a background thread, and may call blocking
   * methods. Each waits until the previous callback has returned.
   */
  @FunctionalInterface
  public interface Listener {
    /**
     * This candidate has become the leader. If this method throws, the candidate resigns.
     *
     * @param leadership has the fencing token. Close it to resign and campaign again.
     */
    void onElected(Lock leadership);

    /** This candidate has lost its leadership, has resigned, or is being closed. */
    default void onRevoked() {}
  }

  private final AbstractApexClient client;
  private final String name;
  private final Duration timeToLive;
  private final Listener listener;
  private final CompletableFuture<Void> closing;
  private final CompletableFuture<Void> closed;
  private volatile @Nullable Lock latest;
  private volatile @Nullable Thread listenerThread;

  private LeaderElection(
      AbstractApexClient client, String name, Duration timeToLive, Listener listener) {
    this.client = client;
    this.name = name;
    this.timeToLive = timeToLive;
    this.listener = Objects.requireNonNull(listener);
    closing = client.newFuture();
    closed = client.newFuture();
  }

  static LeaderElection join(
      AbstractApexClient client, String name, Duration timeToLive, Listener listener) {
    LeaderElection election = new LeaderElection(client, name, timeToLive, listener);
    election.campaign();
    return election;
  }

  /** The leader's lock, if this candidate leads as far as it knows. */
  public Optional<Lock> leadership() {
    return Optional.ofNullable(latest).filter(lock -> lock.isHeld() && !closing.isDone());
  }

  /** Whether {@link #leadership} is present. */
  public boolean isLeader() {
    return leadership().isPresent();
  }

  /**
   * Leaves the election. A leader releases its lock after {@link Listener#onRevoked} has returned.
   * This method waits for the release, unless the listener calls it.
   */
  @Override
  public void close() {
    closing.complete(null);
    if (!Thread.currentThread().equals(listenerThread)) {
      client.awaitEnd(closed);
    }
  }

  private void campaign() {
    if (closing.isDone()) {
      closed.complete(null);
      return;
    }
    var unusedStage =
        LockWait.acquire(client, name, timeToLive, closing, () -> {})
            .whenComplete(
                (won, error) -> {
                  if (error == null) {
                    won.ifPresentOrElse(
                        lock -> client.runListener(() -> lead(lock)), this::campaign);
                  } else if (ErrorCause.CLOSED.matches(error.getMessage())) {
                    closed.complete(null);
                  } else {
                    ClientLog.LOG.log(
                        Level.WARNING,
                        "election {0}: retrying after {1}",
                        name,
                        error.getMessage());
                    campaignAfterPause();
                  }
                });
  }

  private void campaignAfterPause() {
    var unusedStage =
        CompletableFuture.anyOf(closing, client.after(RETRY_PAUSE)).thenRun(this::campaign);
  }

  private void lead(Lock lock) {
    latest = lock;
    if (!isLeader()) {
      var unusedStage = lock.closeAsync().thenRun(this::campaign);
      return;
    }
    ClientLog.LOG.log(
        Level.DEBUG, () -> "election " + name + ": elected with token " + lock.token());
    if (call(() -> listener.onElected(lock))) {
      var unusedStage =
          CompletableFuture.anyOf(lock.ended(), closing)
              .thenRunAsync(() -> stepDown(lock, this::campaign), client::runListener);
    } else {
      stepDown(lock, this::campaignAfterPause);
    }
  }

  private void stepDown(Lock lock, Runnable next) {
    latest = null;
    ClientLog.LOG.log(Level.DEBUG, "election {0}: no longer the leader", name);
    call(listener::onRevoked);
    var unusedStage = lock.closeAsync().thenRun(next);
  }

  /** Runs a callback; false if it has thrown. */
  private boolean call(Runnable callback) {
    listenerThread = Thread.currentThread();
    try {
      callback.run();
      return true;
    } catch (RuntimeException | Error failed) {
      ClientLog.LOG.log(Level.WARNING, "election " + name + ": the listener has failed", failed);
      return false;
    } finally {
      listenerThread = null;
    }
  }
}
