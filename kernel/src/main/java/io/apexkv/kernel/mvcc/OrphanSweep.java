package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.ValueRef;

/**
 * Cleans up after the loss of items that never leave memory, which only a corrupt snapshot causes.
 * It deletes the items of keyspaces without metadata, and matches the expiry index to the leases.
 */
final class OrphanSweep {
  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final LeaseRecord lease;
  private final MvccKey key = new MvccKey();

  OrphanSweep(ApplyContext context, KeyspaceMetadata metadata, LeaseRecord lease) {
    this.context = context;
    this.metadata = metadata;
    this.lease = lease;
  }

  void begin() {
    context.cursor.lower.first(MvccKey.HEADS, 0);
    context.cursor.upper.first(MvccKey.METADATA, 0);
    context.cursor.begin(false);
  }

  /** Returns true when done. */
  boolean resume() {
    for (; context.hasItem(); context.cursor.advance()) {
      if (!step(context.cursor.item())) {
        return false;
      }
      context.endStep();
    }
    return context.isAtEnd();
  }

  private boolean step(ValueRef item) {
    key.set(item);
    if (!metadata.load(key.buffer().getInt(MvccKey.KEYSPACE_AT))
        || (key.area() == MvccKey.EXPIRIES && !isExpiryOfLease(item))) {
      if (!context.pinForWrite(key)) {
        return false;
      }
      context.onSalvageRemoval.accept(item);
      context.delete(key);
    } else if (key.area() == MvccKey.LEASES && lease.load(MvccKey.numberOf(item, 0), 0)) {
      if (!context.pinForWrite(key.expiry(metadata.id, lease.indexedMillis, lease.id))) {
        return false;
      }
      context.beginItem(key);
      context.endItem();
    }
    return true;
  }

  private boolean isExpiryOfLease(ValueRef item) {
    return lease.load(MvccKey.numberOf(item, 1), 0)
        && lease.indexedMillis == MvccKey.numberOf(item, 0);
  }
}
