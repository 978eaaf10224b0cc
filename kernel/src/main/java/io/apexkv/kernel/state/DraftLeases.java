package io.apexkv.kernel.state;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.store.ResidentKeys;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ResultCodes;

/**
 * The leases of a transaction's {@link Draft}: the one named by its LEASE condition (the guard),
 * and the one that it changes.
 */
final class DraftLeases {

  /** The expiry time that marks a lease as revoked. */
  static final long REVOKED = -1;

  private final ValueRef link = new ValueRef();
  private boolean keepsTime;
  private boolean needsName;
  private boolean isCommit;
  private long guarded;
  private long guardedEndMillis;

  /** The guarded lease's key count, computed only when a key attaches to it. */
  private int countedKeys;

  /** The lease's precomputed key count, if the engine can't count at once; else 0. */
  private int knownKeys;

  private long changed;
  private long changedOldEndMillis;
  private long changedEndMillis;

  /** Sets an entry's flags, and its lease's key count if that was precomputed. */
  void prepare(int flags, int keys) {
    knownKeys = keys;
    keepsTime = (flags & EntryCodec.KEEPS_LEASE_TIME) != 0;
    needsName = (flags & EntryCodec.NAMES_LEASES) != 0;
    isCommit = false;
  }

  /** Prepares a COMMIT. Its vote has promised that the lease has capacity. */
  void prepareCommit(int flags) {
    prepare(flags, 1);
    isCommit = true;
  }

  boolean needsName() {
    return needsName;
  }

  /** Whether the draft is at an earlier log time, after which an outage may have reset TTLs. */
  boolean isCommit() {
    return isCommit;
  }

  void begin() {
    countedKeys = 0;
  }

  /** The {@link LeaseEnd} of a lease that is granted or renewed. */
  long newEnd(long expiresAtMillis, long timeToLiveMillis) {
    return LeaseEnd.of(expiresAtMillis, keepsTime ? timeToLiveMillis : 0);
  }

  /** The lease to which a key leads, if any. Only its home decides about a proxy. */
  long reachedBy(ValueRef item) {
    return LeaseLink.isProxy(item.lease()) || (needsName && !item.isLeaseName())
        ? Items.NO_LEASE
        : item.lease();
  }

  /** Records the lease that a condition finds; false unless it is alive and as named (0: any). */
  boolean guard(long named, long found, long endMillis) {
    guarded = found;
    guardedEndMillis = endMillis;
    return guarded != Items.NO_LEASE && (named == 0 || named == guarded);
  }

  /** Like {@link #guard}, for a lease that is reached through its link. */
  boolean guardByLink(Engine engine, long lease, long nowMillis) {
    return LeaseLink.find(engine, lease, nowMillis, link)
        && guard(lease, link.lease(), link.expiryField());
  }

  /** Counts a key that joins the guarded lease; false if that is full. */
  boolean join(Engine engine) {
    if (countedKeys == 0) {
      countedKeys = knownKeys > 0 ? knownKeys : ResidentKeys.countOfLease(engine, guarded);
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

  /** The current {@link LeaseEnd} of the changed lease. */
  long changedOldEndMillis() {
    return changedOldEndMillis;
  }

  /** The new {@link LeaseEnd} of the changed lease, or {@link #REVOKED}. */
  long changedEndMillis() {
    return changedEndMillis;
  }
}
