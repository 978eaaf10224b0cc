package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Nullable;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * A reusable {@link Cursor} over expiring keys, in an order that is equal on all replicas. The
 * current item is pinned, so a log entry may change it.
 *
 * <p>The cursor follows the memtable's index, without allocating, while no table has a matching
 * key. If a flush moves such a key to disk, the cursor restarts over all keys. So the caller's
 * change must be idempotent.
 */
public final class ExpiryCursor implements Cursor {

  // To change a key costs about as much CPU time as an entry of this size, plus the copied bytes.
  private static final int RENEWAL_WORK_BYTES = 128;
  private static final int REMOVAL_WORK_BYTES = 256;

  private final Engine engine;
  private final MemoryEngine memtable;
  private final BooleanSupplier needsValues;
  private final ValueRef item = new ValueRef();

  /** The last renewable item, as it was before the caller changed it. */
  private final GrowingBuffer last = new GrowingBuffer();

  private boolean hasPeeked;
  private boolean isDueKeys;
  private boolean rewritesItems;
  private long lease;
  private long fromMillis;
  private long toMillis;
  private @Nullable Cursor merged;

  public ExpiryCursor(Engine engine) {
    this.engine = engine;
    memtable = engine.memtable();
    needsValues = () -> rewritesItems || engine.needsOldValues();
  }

  /** Opens the keys that expire by a time. The caller must delete each key before it advances. */
  public void openDue(long dueMillis) {
    rewritesItems = false;
    open(true, Items.NO_LEASE, 0, dueMillis);
  }

  /** Opens the keys of a lease, which all expire at the given time. */
  public void openLease(long id, long expiresAtMillis, boolean isRenewal) {
    rewritesItems = isRenewal;
    open(false, id, expiresAtMillis, expiresAtMillis);
  }

  /** Opens all leased keys and locks that expire after a time. */
  public void openRenewable(long afterMillis) {
    rewritesItems = true;
    open(false, Items.NO_LEASE, afterMillis + 1, Items.NEVER);
  }

  private void open(boolean dueKeys, long id, long from, long to) {
    isDueKeys = dueKeys;
    lease = id;
    fromMillis = from;
    toMillis = to;
    merged = null;
    hasPeeked = false;
    last.clear();
  }

  /** Whether the cursor may return WAIT. If so, it does not restart any more. */
  public boolean mayWait() {
    DiskTier tables = engine.diskTier();
    if (merged == null && tables != null) {
      merged =
          isDueKeys
              ? tables.dueKeys(toMillis, needsValues)
              : tables.renewables(lease, fromMillis, toMillis, needsValues);
    }
    return merged != null;
  }

  /** The item must be consumed in the same flush. */
  @Override
  public State peek() {
    if (!hasPeeked && mayWait()) {
      return Objects.requireNonNull(merged).peek();
    }
    hasPeeked = hasPeeked || (isDueKeys ? findDue() : findRenewable());
    return hasPeeked ? State.ITEM : State.END;
  }

  private boolean findDue() {
    return memtable.firstToExpire(item) && item.expiresAtMillis() <= toMillis;
  }

  private boolean findRenewable() {
    item.set(last.buffer(), 0);
    boolean isFound;
    if (lease != Items.NO_LEASE) {
      isFound =
          last.length() == 0 ? memtable.firstOfLease(lease, item) : memtable.nextOfLease(item);
    } else {
      isFound =
          last.length() == 0
              ? memtable.firstRenewable(fromMillis, item)
              : memtable.nextRenewable(item);
    }
    if (isFound) {
      last.clear();
      last.addWithoutValue(item);
    }
    return isFound;
  }

  @Override
  public ValueRef item() {
    return merged == null ? item : merged.item();
  }

  /** The cost of changing the current item, in bytes of entries that would take as long. */
  public int workBytes() {
    return merged != null
        ? Engine.LOOKUP_WORK_BYTES / 4 + item().itemBytes()
        : (isDueKeys ? REMOVAL_WORK_BYTES : RENEWAL_WORK_BYTES) + item.keyLength();
  }

  @Override
  public void advance() {
    hasPeeked = false;
    if (merged != null) {
      merged.advance();
    }
  }

  @Override
  public long suspend() {
    return Objects.requireNonNull(merged).suspend();
  }

  @Override
  public int maxRemaining() {
    return merged == null ? Integer.MAX_VALUE : merged.maxRemaining();
  }

  @Override
  public int staleEntries() {
    return merged == null ? 0 : merged.staleEntries();
  }
}
