package io.apexkv.spring;

import io.apexkv.client.ApexClient;
import io.apexkv.client.UnknownOutcomeException;
import io.apexkv.client.core.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * ShedLock's locks, each a key that expires after {@code lockAtMostFor} by the cluster's clock. The
 * client finishes an unlock after an outage, and removes a lock whose grant was not confirmed.
 */
public final class ApexLockProvider implements ExtensibleLockProvider {
  private final ApexClient client;
  private final String keyPrefix;

  /** A lock's key is the prefix followed by its name. */
  public ApexLockProvider(ApexClient client, String keyPrefix) {
    this.client = client;
    this.keyPrefix = keyPrefix;
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    HeldLock lock = new HeldLock(configuration, UUID.randomUUID().toString());
    try {
      Optional<SimpleLock> held = lock.store(new Transaction().ifAbsent(lock.key));
      if (held.isPresent() && Thread.currentThread().isInterrupted()) {
        lock.releaseAsync(Instant.MIN).join();
        throw new LockException("the thread was interrupted while it locked " + lock.key);
      }
      return held;
    } catch (LockException failed) {
      if (failed.getCause() instanceof UnknownOutcomeException) {
        var unusedWait = lock.releaseAsync(Instant.MIN);
      }
      throw failed;
    }
  }

  /** Waits through an interrupt, because a release must not overtake this request. */
  private boolean transact(Transaction transaction) {
    try {
      return client.transactAsync(transaction).join().succeeded();
    } catch (CompletionException failed) {
      throw new LockException("ApexKV did not confirm the lock request", failed.getCause());
    }
  }

  /** A time to live, rounded up to whole milliseconds and at least 1 ms. */
  private static Duration ttl(Duration time) {
    return Duration.ofMillis(Math.max(0, time.minusNanos(1).toMillis()) + 1);
  }

  private final class HeldLock extends AbstractSimpleLock {
    private final String key;

    /** Keeps a holder whose lock has expired from changing its successor's key. */
    private final String owner;

    HeldLock(LockConfiguration configuration, String owner) {
      super(configuration);
      key = keyPrefix + configuration.getName();
      this.owner = owner;
    }

    Optional<SimpleLock> store(Transaction condition) {
      return transact(condition.put(key, owner, ttl(lockConfiguration.getLockAtMostFor())))
          ? Optional.of(this)
          : Optional.empty();
    }

    @Override
    protected void doUnlock() {
      releaseAsync(lockConfiguration.getLockAtLeastUntil()).join();
    }

    CompletableFuture<Void> releaseAsync(Instant earliest) {
      return client.releaseAsync(
          () -> {
            Transaction ifOwned = new Transaction().ifValue(key, owner);
            return earliest.isAfter(ClockProvider.now())
                ? ifOwned.expire(key, ttl(Duration.between(ClockProvider.now(), earliest)))
                : ifOwned.delete(key);
          },
          lockConfiguration.getLockAtMostFor());
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
      return new HeldLock(extended, owner).store(new Transaction().ifValue(key, owner));
    }
  }
}
