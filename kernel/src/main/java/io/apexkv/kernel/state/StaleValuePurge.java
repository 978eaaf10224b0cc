package io.apexkv.kernel.state;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.mvcc.MetadataRebuild;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.RangeCursor;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Deletes the possibly outdated items of a salvaged snapshot that its {@link SnapshotRecovery}
 * hides. It runs before the log is replayed, so no entry builds on them.
 *
 * <p>A second scan ends the leases that have lost their name key, because a replayed REVOKE would
 * not find their other keys.
 */
final class StaleValuePurge {

  /** Bounds the heap. If two lease ids collide, a lease without a name only ends with its TTL. */
  private static final int LEASE_MASK = (1 << 24) - 1;

  private final Engine engine;
  private final SnapshotRecovery recovery;
  private final SalvagePolicy.Loss loss;
  private final MetadataRebuild keyspaces;
  private final RangeCursor cursor;
  private final BitSet namedLeases = new BitSet();
  private boolean hasLeases;
  private boolean isSecondScan;
  private long ticket = Engine.READY;

  StaleValuePurge(Engine engine, SnapshotRecovery recovery, SalvagePolicy.Loss loss, Knobs knobs) {
    this.engine = engine;
    this.recovery = recovery;
    this.loss = loss;
    keyspaces = new MetadataRebuild(engine, knobs, recovery.maxValueBytes);
    cursor = new RangeCursor(engine, knobs);
    cursor.open();
  }

  /** Returns true when done. */
  boolean resume(int budgetBytes, WriteBackpressure backpressure) {
    if (!scan(budgetBytes, backpressure)) {
      return false;
    }
    if (hasLeases && !isSecondScan) {
      isSecondScan = true;
      cursor.open();
      return false;
    }
    if (recovery.keepsOlderValues()) { // else a dropped keyspace must not return
      keyspaces.finish();
    }
    return true;
  }

  private boolean scan(int budgetBytes, WriteBackpressure backpressure) {
    cursor.resume();
    for (int left = budgetBytes; cursor.peek() == State.ITEM && left > 0; cursor.advance()) {
      ValueRef item = cursor.item();
      left -= item.itemBytes() + PageDigest.KEY_WORK_BYTES;
      if (!(isSecondScan ? isOfNamelessLease(item) : isStale(item))) {
        keep(item);
      } else if (!delete(item, backpressure)) {
        return false;
      }
    }
    State state = cursor.peek();
    ticket = state == State.WAIT || state == State.FAILED ? cursor.suspend() : Engine.READY;
    return state == State.END;
  }

  private boolean isStale(ValueRef item) {
    if (loss.losesLaterWrites() && SnapshotRecovery.isLockOrLease(item)) {
      return true;
    }
    return recovery.hides(item)
        && loss.mayBeShadowed().test(item)
        && engine.mayWait(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength());
  }

  private boolean isOfNamelessLease(ValueRef item) {
    return item.lease() != Items.NO_LEASE && !namedLeases.get((int) item.lease() & LEASE_MASK);
  }

  private void keep(ValueRef item) {
    keyspaces.add(item);
    long lease = item.lease();
    if (lease != Items.NO_LEASE) {
      hasLeases = true;
      if (lease == item.changed() || lease == item.created()) { // the GRANT has written this key
        namedLeases.set((int) lease & LEASE_MASK);
      }
    }
  }

  /** Returns false if it has to wait. */
  private boolean delete(ValueRef item, WriteBackpressure backpressure) {
    ByteBuffer key = KeySpan.keyOf(item); // the deletion frees an item of the memtable
    ticket = engine.pin(key, 0, key.capacity());
    if (ticket != Engine.READY || !backpressure.mayChange()) {
      return false;
    }
    recovery.removed(item);
    engine.delete(engine.hash(item), key, 0, key.capacity());
    engine.unpin();
    return true;
  }

  /** What the last {@link #resume} waits for, or {@link Engine#READY}. */
  long ticket() {
    return ticket;
  }
}
