package io.apexkv.client;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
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

  // A step that is repeated after an error must not repeat its callback.
  private volatile boolean isElected;
  private volatile boolean hasListenerFailed;

  private volatile String loggedError = "";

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
    LockWait.checkArguments(name, timeToLive);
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
   * This method waits for the release, unless the listener calls it or the cluster is unavailable.
   */
  @Override
  public void close() {
    closing.complete(null);
    if (!Thread.currentThread().equals(listenerThread)) {
      boolean mayCallListener = latest != null || isElected;
      boolean wasInterrupted = Thread.interrupted(); // an executor's shutdown must still release
      client.awaitEnd(mayCallListener ? closed : client.releases().whileAvailable(closed));
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void campaign() {
    if (closing.isDone()) {
      closed.complete(null);
      return;
    }
    CompletableFuture<Optional<Lock>> result = client.newFuture();
    client.when(
        result,
        (won, error) -> {
          if (error == null) {
            loggedError = "";
            won.ifPresentOrElse(lock -> client.runListener(() -> lead(lock)), this::campaign);
          } else if (ErrorCause.CLOSED.matches(error.getMessage())) {
            closed.complete(null);
          } else {
            String message = "election " + name + ": retrying after " + error.getMessage();
            if (!message.equals(loggedError)) {
              loggedError = message;
              ClientLog.warn(message, null);
            }
            campaignAfterPause();
          }
        });
    LockWait.acquire(client, name, timeToLive, closing, result, () -> {});
  }

  private void campaignAfterPause() {
    client.then(CompletableFuture.anyOf(closing, client.after(RETRY_PAUSE)), this::campaign);
  }

  private void lead(Lock lock) {
    if (!isElected) {
      latest = lock;
      if (!isLeader()) {
        stepDown(lock, this::campaign);
        return;
      }
      ClientLog.debug("election " + name + ": elected with token " + lock.token());
      call(true, () -> listener.onElected(lock));
    }
    if (hasListenerFailed) {
      stepDown(lock, this::campaignAfterPause);
    } else {
      client.then(
          CompletableFuture.anyOf(lock.ended(), closing),
          () -> client.runListener(() -> stepDown(lock, this::campaign)));
    }
  }

  private void stepDown(Lock lock, Runnable next) {
    latest = null;
    if (isElected) {
      ClientLog.debug("election " + name + ": no longer the leader");
      call(false, listener::onRevoked);
    }
    client.then(lock.closeAsync(), next);
  }

  private void call(boolean elects, Runnable callback) {
    listenerThread = Thread.currentThread();
    try {
      hasListenerFailed = false;
      callback.run();
    } catch (Throwable failed) { // other JVM languages throw checked exceptions too
      hasListenerFailed = true;
      ClientLog.warn("election " + name + ": the listener has failed", failed);
    } finally {
      isElected = elects;
      listenerThread = null;
    }
  }
}
