package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.ResidentKeys;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ResultCodes;
import java.util.function.Consumer;

/**
 * Changes all keys of a lease at once. A lease is nothing but these keys: each has its id and its
 * expiry time. So they expire together, and no read has to look at anything but its own key.
 */
final class LeaseKeys {

  /**
   * To renew or remove a key takes about as long as to apply an entry of this size, and its own.
   */
  private static final int WORK_BYTES = 128;

  private final TxnRecords records;
  private final IncrementalKeyTask steps;
  private final Consumer<ValueRef> renew;
  private long newEnd;
  private long changedLease;
  private boolean isCounting;

  LeaseKeys(Engine engine, TxnRecords records) {
    this.records = records;
    steps = new IncrementalKeyTask(engine, this::allowsMore);
    renew =
        key -> {
          Check.that(
              key.lease() == changedLease, "a renewal changes only its own keys", key.lease());
          engine.replaceExpiry(
              engine.hash(key), key.buffer(), key.keyOffset(), key.keyLength(), newEnd);
        };
  }

  /** Estimates the work of a renewal, from the keys in memory. It moves {@code item}. */
  static int workBytes(Engine engine, long lease, ValueRef item) {
    int workBytes = 0;
    boolean isFound = ResidentKeys.firstOfLease(engine, lease, item);
    for (; isFound; isFound = ResidentKeys.nextOfLease(engine, item)) {
      workBytes += WORK_BYTES + item.keyLength();
    }
    return workBytes;
  }

  /**
   * Steps that renew or revoke a lease.
   *
   * @param end {@link DraftLeases#REVOKED}, or the new {@link LeaseEnd}
   */
  IncrementalKeyTask change(long lease, long expiresAtMillis, long end) {
    Check.that(
        end != DraftLeases.REVOKED
            || !records.hasIntents()
            || records.intentOn(KeySet.ofRevoked(lease)) == null,
        "no intent uses a lease that is revoked",
        lease);
    newEnd = end;
    changedLease = lease;
    isCounting = false;
    steps.cursor.openLease(lease, expiresAtMillis, end != DraftLeases.REVOKED);
    return steps.begin(end == DraftLeases.REVOKED ? steps.delete : renew);
  }

  /**
   * Steps that count the keys of a lease; null if {@link ResidentKeys#countOfLease} has counted
   * all.
   */
  @Nullable
  IncrementalKeyTask count(long lease, long expiresAtMillis) {
    isCounting = true;
    steps.cursor.openLease(lease, expiresAtMillis, false);
    return steps.cursor.mayWait() ? steps.begin(_ -> {}) : null;
  }

  /** Counting stops early once the index shows that no transaction can exceed the lease's limit. */
  private boolean allowsMore(int keys) {
    return !isCounting
        || steps.cursor.maxRemaining() > ResultCodes.LEASE_KEYS - Clauses.MOST - keys;
  }
}
