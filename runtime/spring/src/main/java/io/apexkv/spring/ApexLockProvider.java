package io.apexkv.spring;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/** ShedLock's locks, each a key that expires after {@code lockAtMostFor} by the cluster's clock. */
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
    return lock.store(new Transaction().ifAbsent(lock.key));
  }

  private boolean transact(Transaction transaction) {
    try {
      return client.transact(transaction).succeeded();
    } catch (ApexException failed) {
      throw new LockException("ApexKV did not confirm the lock request", failed);
    }
  }

  /** A time to live, rounded up to whole milliseconds and at least 1 ms. */
  private static Duration until(Instant time) {
    return Duration.ofMillis(
        Math.max(0, Duration.between(ClockProvider.now(), time).toMillis()) + 1);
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
      return transact(condition.put(key, owner, until(lockConfiguration.getLockAtMostUntil())))
          ? Optional.of(this)
          : Optional.empty();
    }

    @Override
    protected void doUnlock() {
      Transaction ifOwned = new Transaction().ifValue(key, owner);
      Instant earliest = lockConfiguration.getLockAtLeastUntil();
      transact(
          earliest.isAfter(ClockProvider.now())
              ? ifOwned.expire(key, until(earliest))
              : ifOwned.delete(key));
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
      return new HeldLock(extended, owner).store(new Transaction().ifValue(key, owner));
    }
  }
}
