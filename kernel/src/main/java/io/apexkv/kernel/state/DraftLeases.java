package io.apexkv.kernel.state;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ResultCodes;

/** The leases of a {@link Draft}: the one that its guard names, and the one that it changes. */
final class DraftLeases {

  /** In the place of the time at which a lease ends: now. */
  static final long REVOKED = -1;

  private boolean keepsTime;
  private long guarded;
  private long guardedEndMillis;

  /** The keys of the guarded lease. They are counted only if one joins it. */
  private int countedKeys;

  private long changed;
  private long changedEndMillis;

  /** Takes up the flags of an entry. */
  void flags(int flags) {
    keepsTime = flags == EntryCodec.KEEPS_LEASE_TIME;
  }

  void begin() {
    countedKeys = 0;
  }

  /** The {@link LeaseEnd} of a lease that is granted or renewed. */
  long newEnd(long expiresAtMillis, long timeToLiveMillis) {
    return LeaseEnd.of(expiresAtMillis, keepsTime ? timeToLiveMillis : 0);
  }

  /** Takes the lease that a guard finds; false unless it lives, and is the named one (0: any). */
  boolean guard(long named, long found, long endMillis) {
    guarded = found;
    guardedEndMillis = endMillis;
    return guarded != Items.NO_LEASE && (named == 0 || named == guarded);
  }

  /** Counts a key that joins the guarded lease; false if that is full. */
  boolean join(Engine engine) {
    countedKeys = countedKeys == 0 ? engine.keysOfLease(guarded) : countedKeys;
    return ++countedKeys <= ResultCodes.LEASE_KEYS;
  }

  void change(long lease, long endMillis) {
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

  /** The new {@link LeaseEnd} of that lease, or {@link #REVOKED}. */
  long changedEndMillis() {
    return changedEndMillis;
  }
}
