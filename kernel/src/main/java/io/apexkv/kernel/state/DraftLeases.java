package io.apexkv.kernel.state;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ResultCodes;

/** The leases of a {@link Draft}: the one that its guard names, and the one that it changes. */
final class DraftLeases {

  /** In the place of the time at which a lease ends: now. */
  static final long REVOKED = -1;

  private boolean keepsTime;
  private boolean needsName;
  private long guarded;
  private long guardedEndMillis;

  /** The keys of the guarded lease. They are counted only if one joins it. */
  private int countedKeys;

  /**
   * The keys of the lease that a key would join, if the engine can't count them at once; else 0.
   */
  private int knownKeys;

  private long changed;
  private long changedOldEndMillis;
  private long changedEndMillis;

  /** Takes up the flags of an entry, and the keys of its lease if they were counted for it. */
  void prepare(int flags, int keys) {
    knownKeys = keys;
    keepsTime = (flags & EntryCodec.KEEPS_LEASE_TIME) != 0;
    needsName = (flags & EntryCodec.NAMES_LEASES) != 0;
  }

  void begin() {
    countedKeys = 0;
  }

  /** The {@link LeaseEnd} of a lease that is granted or renewed. */
  long newEnd(long expiresAtMillis, long timeToLiveMillis) {
    return LeaseEnd.of(expiresAtMillis, keepsTime ? timeToLiveMillis : 0);
  }

  /** The lease to which a key leads, if any. */
  long reachedBy(ValueRef item) {
    return needsName && item.lease() != item.changed() ? Items.NO_LEASE : item.lease();
  }

  /** Takes the lease that a guard finds; false unless it lives, and is the named one (0: any). */
  boolean guard(long named, long found, long endMillis) {
    guarded = found;
    guardedEndMillis = endMillis;
    return guarded != Items.NO_LEASE && (named == 0 || named == guarded);
  }

  /** Counts a key that joins the guarded lease; false if that is full. */
  boolean join(Engine engine) {
    if (countedKeys == 0) {
      countedKeys = knownKeys > 0 ? knownKeys : engine.keysOfLease(guarded);
    }
    return ++countedKeys <= ResultCodes.LEASE_KEYS;
  }

  void change(long lease, long oldEndMillis, long endMillis) {
    changedOldEndMillis = oldEndMillis;
    changed = lease;
    changedEndMillis = endMillis;
  }

  void forgetChange() {
    changed = Items.NO_LEASE;
  }

  long guarded() {
    return guarded;
  }

  long guardedEndMillis() {
    return guardedEndMillis;
  }

  int countedKeys() {
    return countedKeys;
  }

  /** The lease whose keys are renewed or removed, or {@link Items#NO_LEASE}. */
  long changed() {
    return changed;
  }

  /** Its present {@link LeaseEnd}. */
  long changedOldEndMillis() {
    return changedOldEndMillis;
  }

  /** The new {@link LeaseEnd} of that lease, or {@link #REVOKED}. */
  long changedEndMillis() {
    return changedEndMillis;
  }
}
