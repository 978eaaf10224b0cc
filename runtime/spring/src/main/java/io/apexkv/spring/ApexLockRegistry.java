package io.apexkv.spring;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FencedException;
import io.apexkv.client.FencedLock;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Spring Integration's lock registry, backed by {@link FencedLock}. Locks are reentrant per
 * registry. It keeps only locks that are held or awaited, so it needs no expiry.
 */
public final class ApexLockRegistry implements LockRegistry<Lock> {
  private record Entry(FencedLock lock, int users) {}

  private interface Attempt<E extends Exception> {
    boolean acquire(FencedLock lock) throws E;
  }

  private final ApexClient client;
  private final String keyPrefix;
  private final Duration timeToLive;
  private final Map<String, Entry> inUse = new ConcurrentHashMap<>();

  /** A lock's key is the prefix followed by {@code lockKey.toString()}. */
  public ApexLockRegistry(ApexClient client, String keyPrefix, Duration timeToLive) {
    this.client = client;
    this.keyPrefix = keyPrefix;
    this.timeToLive = timeToLive;
  }

  @Override
  public Lock obtain(Object lockKey) {
    return new Handle(keyPrefix + Objects.requireNonNull(lockKey));
  }

  int size() {
    return inUse.size();
  }

  private final class Handle implements Lock {
    private final String name;

    Handle(String name) {
      this.name = name;
    }

    @Override
    public void lock() {
      acquire(
          lock -> {
            lock.lock();
            return true;
          });
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
      acquire(
          lock -> {
            lock.lockInterruptibly();
            return true;
          });
    }

    @Override
    public boolean tryLock() {
      return acquire(FencedLock::tryLock);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
      return acquire(lock -> lock.tryLock(time, unit));
    }

    @Override
    public void unlock() {
      Entry entry = inUse.get(name);
      if (entry == null) {
        throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
      }
      try {
        entry.lock().unlock();
      } catch (FencedException lost) {
        removeUser();
        throw lost;
      }
      removeUser();
    }

    @Override
    public Condition newCondition() {
      throw new UnsupportedOperationException("a distributed lock has no conditions");
    }

    private <E extends Exception> boolean acquire(Attempt<E> attempt) throws E {
      Entry entry =
          inUse.compute(
              name,
              (key, old) ->
                  old == null
                      ? new Entry(client.reentrantLock(key, timeToLive), 1)
                      : new Entry(old.lock(), old.users() + 1));
      boolean isAcquired = false;
      try {
        isAcquired = attempt.acquire(entry.lock());
        return isAcquired;
      } finally {
        if (!isAcquired) {
          removeUser();
        }
      }
    }

    private void removeUser() {
      inUse.computeIfPresent(
          name, (key, old) -> old.users() == 1 ? null : new Entry(old.lock(), old.users() - 1));
    }
  }
}
