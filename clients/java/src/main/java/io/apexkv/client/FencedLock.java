package io.apexkv.client;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A distributed, reentrant {@link java.util.concurrent.locks.Lock} with a fencing token. Threads
 * that share this object queue locally, and the first of them waits for the {@link Lock} of the
 * same name.
 *
 * <pre>{@code
 * lock.lock();
 * try {
 *   lock.fenced().put("{report}:text", write());
 * } finally {
 *   lock.unlock();
 * }
 * }</pre>
 *
 * <p>Unlike a local lock, it can be lost, as during a long pause. Then fenced writes, reentering
 * and the last {@link #unlock} throw {@link FencedException}. Locking throws {@link ApexException}
 * if the cluster is unavailable.
 */
public final class FencedLock implements java.util.concurrent.locks.Lock {
  private final AbstractApexClient client;
  private final String name;
  private final Duration timeToLive;
  private final ReentrantLock local = new ReentrantLock(true);

  /** Guarded by {@link #local}. */
  private @Nullable Lock held;

  FencedLock(AbstractApexClient client, String name, Duration timeToLive) {
    LockWait.checkArguments(name, timeToLive);
    this.client = client;
    this.name = name;
    this.timeToLive = timeToLive;
  }

  @Override
  public void lock() {
    client.requireMayWait();
    local.lock();
    enter(() -> acquireUninterruptibly(ApexClient.FOREVER));
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    client.requireMayWait();
    local.lockInterruptibly();
    enterInterruptibly(ApexClient.FOREVER);
  }

  @Override
  public boolean tryLock() {
    client.requireMayWait();
    return local.tryLock() && enter(() -> acquireUninterruptibly(Duration.ZERO));
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    client.requireMayWait();
    Duration timeout = Duration.ofNanos(unit.toNanos(time));
    if (local.tryLock(0, unit)) {
      return enterInterruptibly(timeout);
    }
    long startNanos = client.nanoTime();
    return client.tryLockLocally(local, timeout.toNanos())
        && enterInterruptibly(timeout.minusNanos(client.nanoTime() - startNanos));
  }

  /**
   * Releases one hold.
   *
   * @throws FencedException after releasing the last hold, if the lock is known to be lost
   * @throws IllegalMonitorStateException if this thread has not locked it
   */
  @Override
  public void unlock() {
    Lock lock = ownLock();
    try {
      if (local.getHoldCount() == 1) {
        held = null;
        try (lock) {
          requireNotLost(lock);
        }
      }
    } finally {
      local.unlock();
    }
  }

  /** Not supported. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions; use a watch");
  }

  /** Whether this thread has locked it, and the lock is not known to be lost. */
  public boolean isHeldByCurrentThread() {
    return local.isHeldByCurrentThread() && held != null && held.isHeld();
  }

  /** See {@link Lock#token}. Only for the thread that has locked it. Reentering keeps the token. */
  public long token() {
    return ownLock().token();
  }

  /** See {@link Lock#fenced}. Only for the thread that has locked it. */
  public ApexClient fenced() {
    return ownLock().fenced();
  }

  private Optional<Lock> acquireUninterruptibly(Duration timeout) {
    try {
      return client.tryLockAsync(name, timeToLive, timeout).join();
    } catch (CompletionException failed) {
      throw AbstractApexClient.rethrown(failed.getCause());
    }
  }

  private boolean enterInterruptibly(Duration timeout) throws InterruptedException {
    try {
      return enter(() -> client.tryLock(name, timeToLive, timeout));
    } catch (ApexException failed) {
      if (failed.getCause() instanceof InterruptedException interrupted && Thread.interrupted()) {
        throw interrupted;
      }
      throw failed;
    }
  }

  /** Follows a new hold of the local lock, and undoes that hold on failure. */
  private boolean enter(Supplier<Optional<Lock>> acquire) {
    boolean hasEntered = false;
    try {
      if (held == null) {
        held = acquire.get().orElse(null);
      } else {
        requireNotLost(held);
      }
      hasEntered = held != null;
      return hasEntered;
    } finally {
      if (!hasEntered) {
        local.unlock();
      }
    }
  }

  private Lock ownLock() {
    if (!local.isHeldByCurrentThread() || held == null) {
      throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
    }
    return held;
  }

  private void requireNotLost(Lock lock) {
    if (!lock.isHeld()) {
      throw new FencedException(
          ErrorCause.FENCED.message("the lock " + name + " was lost while this thread held it"));
    }
  }
}
