package io.apexkv.kernel.state;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.RangeCursor;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.LockQueue;
import java.nio.ByteBuffer;

/**
 * Invalidates the versions of entries that disaster recovery (refounding) kept, but that were not
 * known to be committed. They may have been acknowledged, so their values stay. But a later leader
 * among the lost servers may have replaced them, and given the same versions to other writes.
 *
 * <p>So their keys and lock tickets get the jump's version, and their leases get ids just below it.
 * No client has these numbers, so nobody can renew them. Tickets and leases keep their expiry
 * times, because a partitioned holder relies on them.
 */
final class VersionInvalidator {

  private final Engine engine;
  private final long sureVersion;
  private final long newVersion;
  private final LockQueue queue = new LockQueue();
  private final RangeCursor cursor;
  private int workBytes;
  private long ticket = Engine.READY;

  /**
   * @param sureVersion the highest version known to be committed
   * @param newVersion the version of the jump
   */
  VersionInvalidator(Engine engine, long sureVersion, long newVersion, Knobs knobs) {
    this.engine = engine;
    this.sureVersion = sureVersion;
    this.newVersion = newVersion;
    cursor = new RangeCursor(engine, knobs);
    cursor.open();
  }

  /** Continues with the next keys; READY when all are done. */
  EntryMachine.Outcome invalidate(int budgetBytes, WriteBackpressure snapshot) {
    workBytes = 0;
    cursor.resume();
    for (; cursor.peek() == State.ITEM && workBytes < budgetBytes; cursor.advance()) {
      ValueRef item = cursor.item();
      if (isDoubtful(item)) {
        ticket = engine.pin(item.buffer(), item.keyOffset(), item.keyLength());
        if (ticket != Engine.READY || !snapshot.mayChange()) {
          return EntryMachine.Outcome.WAITS;
        }
        change(copyOf(item), item.keyLength());
        engine.unpin();
      }
      workBytes += item.itemBytes() + PageDigest.KEY_WORK_BYTES;
    }
    State state = cursor.peek();
    ticket = state == State.WAIT || state == State.FAILED ? cursor.suspend() : Engine.READY;
    return state == State.END ? EntryMachine.Outcome.READY : EntryMachine.Outcome.WAITS;
  }

  /** What the last {@link #invalidate} waits for, or {@link Engine#READY}. */
  long ticket() {
    return ticket;
  }

  /** The work of the last {@link #invalidate}, in equivalent entry bytes. */
  int workBytes() {
    return workBytes;
  }

  private boolean isDoubtful(ValueRef item) {
    return item.lease() > sureVersion || isDoubtful(item.changed());
  }

  private boolean isDoubtful(long number) {
    return number > sureVersion && number < newVersion;
  }

  private long renewed(long number) {
    return isDoubtful(number) ? newVersion : number;
  }

  private static ByteBuffer copyOf(ValueRef item) {
    int begin = item.keyOffset() - Items.HEADER_BYTES;
    ByteBuffer copy = ByteBuffer.allocate(Items.bytes(item.buffer(), begin));
    Bytes.copy(item.buffer(), begin, copy, 0, copy.capacity());
    return copy;
  }

  private void change(ByteBuffer item, int keyLength) {
    long hash = engine.hash(item, Items.HEADER_BYTES, keyLength);
    long lease = Items.lease(item, 0);
    if (lease > sureVersion) {
      Items.replaceLease(item, 0, newVersion - (lease - sureVersion));
    }
    int value = Items.valueOffset(item, 0);
    if (queue.readStored(item, value, Items.valueLength(item, 0), Items.expiresAtMillis(item, 0))) {
      queue.replaceTokensAbove(sureVersion, newVersion);
      queue.write(item, value);
    }
    Items.setHistory(item, 0, renewed(Items.created(item, 0)), newVersion);
    engine.overwrite(hash, item, 0);
  }
}
