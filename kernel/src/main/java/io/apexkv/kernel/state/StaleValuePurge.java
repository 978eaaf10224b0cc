package io.apexkv.kernel.state;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.mvcc.MetadataRebuild;
import io.apexkv.kernel.mvcc.MvccItems;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.store.RangeCursor;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Deletes the possibly outdated items of a salvaged snapshot, in two scans.
 *
 * <p>The scan before the replay deletes older values if the operator asks for that, so no entry
 * builds on them. The scan after the replay deletes each lock and leased key whose end may be in
 * the unreadable data. They must stay until then, because they guard replayed writes.
 */
final class StaleValuePurge {

  private enum Phase {
    BEFORE_REPLAY,
    REPLAY,
    AFTER_REPLAY,
    DONE
  }

  /** Bounds the heap. If two lease ids collide, a lease without a name only ends with its TTL. */
  private static final int LEASE_MASK = (1 << 24) - 1;

  final SnapshotRecovery recovery;
  private final Engine engine;
  private final SalvagePolicy.Loss loss;
  private final MetadataRebuild keyspaces;
  private final RangeCursor cursor;
  private final BitSet namedLeases = new BitSet();

  private boolean hasLockOrLease;
  private Phase phase = Phase.BEFORE_REPLAY;
  private long ticket = Engine.READY;

  StaleValuePurge(Engine engine, SnapshotRecovery recovery, SalvagePolicy.Loss loss, Knobs knobs) {
    this.engine = engine;
    this.recovery = recovery;
    this.loss = loss;
    keyspaces = new MetadataRebuild(engine, knobs, recovery.maxValueBytes);
    cursor = new RangeCursor(engine, knobs);
    cursor.open();
  }

  boolean blocksReplay() {
    return phase == Phase.BEFORE_REPLAY;
  }

  boolean isDone() {
    return phase == Phase.DONE;
  }

  /** Returns true when the replay may start. */
  boolean resumeBeforeReplay(int budgetBytes, WriteBackpressure backpressure) {
    if (!scan(budgetBytes, backpressure)) {
      return false;
    }
    if (recovery.keepsOlderValues()) { // else a dropped keyspace must not return
      keyspaces.finish(loss.losesLaterWrites());
    }
    phase = Phase.REPLAY;
    return true;
  }

  /** Returns true when done. */
  boolean resumeAfterReplay(int budgetBytes, WriteBackpressure backpressure) {
    if (phase == Phase.REPLAY) {
      if (!losesLaterWrites() && !hasLockOrLease) {
        phase = Phase.DONE;
        return true;
      }
      cursor.open();
      phase = Phase.AFTER_REPLAY;
    }
    if (scan(budgetBytes, backpressure)) {
      phase = Phase.DONE;
    }
    return isDone();
  }

  private boolean scan(int budgetBytes, WriteBackpressure backpressure) {
    cursor.resume();
    for (int left = budgetBytes; cursor.peek() == State.ITEM && left > 0; cursor.advance()) {
      ValueRef item = cursor.item();
      left -= item.itemBytes() + PageDigest.KEY_WORK_BYTES;
      if (blocksReplay() ? isStale(item) : mayHaveEnded(item)) {
        if (!delete(item, backpressure)) {
          return false;
        }
      } else if (blocksReplay()) {
        keep(item);
      }
    }
    State state = cursor.peek();
    ticket = state == State.WAIT || state == State.FAILED ? cursor.suspend() : Engine.READY;
    return state == State.END;
  }

  private boolean isStale(ValueRef item) {
    return !recovery.keepsOlderValues()
        && loss.mayBeShadowed().test(item)
        && engine.mayWait(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength());
  }

  private boolean losesLaterWrites() {
    return loss.losesLaterWrites() || recovery.losesLogTail;
  }

  private boolean mayHaveEnded(ValueRef item) {
    return SnapshotRecovery.isLockOrLease(item)
        && (losesLaterWrites() || mayBeOutdated(item) || lacksLeaseName(item));
  }

  /** Only clients' keys are tested: the SALVAGE entry matches the other items to them. */
  private boolean mayBeOutdated(ValueRef item) {
    boolean isLock = item.isRenewable() && item.lease() == Items.NO_LEASE;
    // A write to a lock keeps its earlier tickets.
    long version = isLock ? item.created() : MvccItems.versionOf(item);
    return MvccItems.isClientKey(item)
        && !LeaseLink.isLink(item)
        && version <= loss.replayVersion()
        && loss.mayBeShadowed().test(item);
  }

  /**
   * A lease ends with its name key, without which a replayed REVOKE does not find its keys. A proxy
   * ends with its link, without which nobody would poll it.
   */
  private boolean lacksLeaseName(ValueRef item) {
    long lease = item.lease();
    if (LeaseLink.isProxy(lease)) {
      return !LeaseLink.find(engine, lease, 0, new ValueRef());
    }
    return lease != Items.NO_LEASE
        && lease <= loss.replayVersion()
        && !namedLeases.get((int) lease & LEASE_MASK);
  }

  private void keep(ValueRef item) {
    keyspaces.add(item);
    hasLockOrLease |= SnapshotRecovery.isLockOrLease(item);
    long lease = item.lease();
    if (item.wasLeaseName() && !mayBeOutdated(item)) {
      namedLeases.set((int) lease & LEASE_MASK);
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

  /** What the current scan waits for, or {@link Engine#READY}. */
  long ticket() {
    return ticket;
  }
}
