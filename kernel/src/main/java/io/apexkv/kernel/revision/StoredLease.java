package io.apexkv.kernel.revision;

import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;

/** A copy of one lease. Its item has: time to live u64 · listed end u64 · owner u32. */
final class StoredLease {

  /**
   * Enough to renew it. With its whole time, one election an hour would keep all Events of
   * Kubernetes.
   */
  private static final long MOST_FRESH_MILLIS = 300_000;

  private final Engine engine;
  private final Ledger ledger;
  private final ItemKey key = new ItemKey();
  private final ValueRef item = new ValueRef();

  long id;
  long timeToLiveMillis;

  /** Where it stands among the {@link ItemKey#ENDS}. An outage may have moved its real end on. */
  long listedMillis;

  int owner;

  StoredLease(Engine engine, Ledger ledger) {
    this.engine = engine;
    this.ledger = ledger;
  }

  /** Becomes a lease; false if there is none that this owner knows. */
  boolean load(long lease, int asking) {
    return key.lease(ledger.id, lease).get(engine, item) && read() && isKnownTo(asking);
  }

  /** The same for the first of all whose unsigned id is at least this one. */
  boolean loadFrom(long lease) {
    return key.lease(ledger.id, lease).seek(engine, ItemKey.REST_AT, item) && read();
  }

  /** The same for the one that is listed first, if that is by a time. */
  boolean loadListedBy(long millis) {
    return key.first(ItemKey.ENDS, ledger.id).seek(engine, ItemKey.REST_AT, item)
        && ItemKey.numberOf(item, 0) <= millis
        && load(ItemKey.numberOf(item, 1), 0);
  }

  boolean isKnownTo(int asking) {
    return asking == 0 || asking == owner;
  }

  long endMillis() {
    return Math.max(
        listedMillis, ledger.freshMillis + Math.min(timeToLiveMillis, MOST_FRESH_MILLIS));
  }

  /** A step that stores it with another end. */
  boolean list(Workbench bench, long millis) {
    if (!remove(bench)) {
      return false;
    }
    listedMillis = millis;
    bench
        .beginItem(key.lease(ledger.id, id))
        .putLong(timeToLiveMillis)
        .putLong(millis)
        .putInt(owner);
    bench.endItem();
    bench.beginItem(key.end(ledger.id, millis, id));
    bench.endItem();
    return true;
  }

  /** A step that removes it, and leaves its keys. */
  boolean remove(Workbench bench) {
    if (!bench.reach(key.lease(ledger.id, id))
        || !bench.reach(key.end(ledger.id, listedMillis, id))) {
      return false;
    }
    bench.delete(key.lease(ledger.id, id));
    bench.delete(key.end(ledger.id, listedMillis, id));
    bench.endStep();
    return true;
  }

  private boolean read() {
    id = ItemKey.numberOf(item, 0);
    timeToLiveMillis = item.buffer().getLong(item.offset());
    listedMillis = item.buffer().getLong(item.offset() + 8);
    owner = item.buffer().getInt(item.offset() + 16);
    return true;
  }
}
