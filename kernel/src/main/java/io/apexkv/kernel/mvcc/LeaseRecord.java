package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;

/** A reusable copy of a stored lease: time to live u64 · indexed expiry u64 · owner u32. */
final class LeaseRecord {

  /**
   * Caps the extension after an outage. With the full TTL, one election an hour would keep all
   * Kubernetes Events for ever.
   */
  private static final long MAX_EXTENSION_MILLIS = 300_000;

  private final Engine engine;
  private final KeyspaceMetadata metadata;
  private final MvccKey key = new MvccKey();
  private final ValueRef item = new ValueRef();

  long id;
  long timeToLiveMillis;

  /**
   * The lease's time in the {@link MvccKey#EXPIRIES} index. An outage may have extended the lease.
   */
  long indexedMillis;

  int owner;

  LeaseRecord(Engine engine, KeyspaceMetadata metadata) {
    this.engine = engine;
    this.metadata = metadata;
  }

  /** Loads a lease; false if it is absent, or invisible to the requester. */
  boolean load(long lease, int requester) {
    return key.lease(metadata.id, lease).get(engine, item) && read() && isVisibleTo(requester);
  }

  /** Loads the first lease whose unsigned id is at least this one. */
  boolean loadFrom(long lease) {
    return key.lease(metadata.id, lease).seek(engine, MvccKey.REST_AT, item) && read();
  }

  /** Loads the first lease of the expiry index, if it is due by a time. */
  boolean loadFirstDue(long millis) {
    return key.first(MvccKey.EXPIRIES, metadata.id).seek(engine, MvccKey.REST_AT, item)
        && MvccKey.numberOf(item, 0) <= millis
        && load(MvccKey.numberOf(item, 1), 0);
  }

  boolean isVisibleTo(int requester) {
    return requester == 0 || requester == owner;
  }

  long expiresAtMillis() {
    return Math.max(
        indexedMillis, metadata.outageEndMillis + Math.min(timeToLiveMillis, MAX_EXTENSION_MILLIS));
  }

  /** A step that stores the lease with a new expiry time. */
  boolean store(ApplyContext context, long millis) {
    if (!unindex(context)) {
      return false;
    }
    indexedMillis = millis;
    context
        .beginItem(key.lease(metadata.id, id))
        .putLong(timeToLiveMillis)
        .putLong(millis)
        .putInt(owner);
    context.endItem();
    context.beginItem(key.expiry(metadata.id, millis, id));
    context.endItem();
    return true;
  }

  /** A step that deletes the lease, but not its keys. */
  boolean remove(ApplyContext context) {
    boolean isDone = unindex(context);
    if (isDone) {
      context.delete(key.lease(metadata.id, id));
    }
    return isDone;
  }

  private boolean unindex(ApplyContext context) {
    if (!context.pinForWrite(key.lease(metadata.id, id))
        || !context.pinForWrite(key.expiry(metadata.id, indexedMillis, id))) {
      return false;
    }
    context.delete(key.expiry(metadata.id, indexedMillis, id));
    context.endStep();
    return true;
  }

  private boolean read() {
    id = MvccKey.numberOf(item, 0);
    timeToLiveMillis = item.buffer().getLong(item.offset());
    indexedMillis = item.buffer().getLong(item.offset() + 8);
    owner = item.buffer().getInt(item.offset() + 16);
    return true;
  }
}
