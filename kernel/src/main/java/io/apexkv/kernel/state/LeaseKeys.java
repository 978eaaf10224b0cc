package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ColdItems;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.SnapshotRoom;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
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

  private final Engine engine;
  private final ValueRef item = new ValueRef();

  LeaseKeys(Engine engine) {
    this.engine = engine;
  }

  /** What {@link #renew} would return now. It moves {@code item}. */
  static int workBytes(Engine engine, long lease, ValueRef item) {
    int workBytes = 0;
    boolean isFound = engine.firstOfLease(lease, item);
    for (; isFound; isFound = engine.nextOfLease(item)) {
      workBytes += WORK_BYTES + item.keyLength();
    }
    return workBytes;
  }

  /** Gives a snapshot the keys of a lease; false if it has no room for all of them yet. */
  boolean giveToSnapshot(long lease, SnapshotRoom snapshot) {
    boolean isFound = engine.isSweeping() && engine.firstOfLease(lease, item);
    for (; isFound; isFound = engine.nextOfLease(item)) {
      if (!snapshot.mayChange()) {
        return false;
      }
      engine.giveToSweep(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength());
    }
    return true;
  }

  /** Returns the work, in bytes of entries that would take as long. */
  int renew(long lease, long expiresAtMillis) {
    int workBytes = 0;
    boolean isFound = engine.firstOfLease(lease, item);
    for (; isFound; isFound = engine.nextOfLease(item)) {
      workBytes += WORK_BYTES + item.keyLength();
      ByteBuffer key = item.buffer();
      engine.replaceExpiry(
          engine.hash(item), key, item.keyOffset(), item.keyLength(), expiresAtMillis);
    }
    return workBytes;
  }

  /** Returns the work, like {@link #renew}. */
  int revoke(long lease) {
    int workBytes = 0;
    while (engine.firstOfLease(lease, item)) {
      workBytes += WORK_BYTES + item.keyLength();
      engine.delete(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength());
    }
    return workBytes;
  }

  /**
   * Steps that do the same as {@link #renew} or {@link #revoke}; null if no key of the lease is on
   * disk.
   *
   * @param newEnd {@link DraftLeases#REVOKED}, or a {@link LeaseEnd}
   */
  @Nullable
  KeySteps coldChange(long lease, long expiresAtMillis, long newEnd) {
    ColdItems.Walk walk = coldWalk(lease, expiresAtMillis);
    if (walk == null || newEnd == DraftLeases.REVOKED) {
      return walk == null ? null : KeySteps.removing(engine, walk, Integer.MAX_VALUE);
    }
    Consumer<ValueRef> renew =
        key ->
            engine.replaceExpiry(
                engine.hash(key), key.buffer(), key.keyOffset(), key.keyLength(), newEnd);
    return new KeySteps(walk, Integer.MAX_VALUE, renew);
  }

  /** Steps that count its keys, in the same case. */
  @Nullable
  KeySteps coldCount(long lease, long expiresAtMillis) {
    ColdItems.Walk walk = coldWalk(lease, expiresAtMillis);
    return walk == null ? null : new KeySteps(walk, Integer.MAX_VALUE, key -> {});
  }

  private ColdItems.@Nullable Walk coldWalk(long lease, long expiresAtMillis) {
    ColdItems cold = engine.cold();
    return cold == null ? null : cold.renewables(lease, expiresAtMillis, expiresAtMillis);
  }
}
