package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ColdItems;
import io.apexkv.kernel.store.ColdItems.Next;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.SnapshotRoom;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.LockQueue;
import java.nio.ByteBuffer;

/**
 * Takes back the numbers of entries that a refounding has kept, but that were not known to be
 * committed. They may have been acknowledged, so their values stay. But a later leader among the
 * lost servers may have replaced them, and given the same numbers to other writes.
 *
 * <p>So their keys and tickets get the version of the jump, and their leases get ids just below it.
 * No client has these numbers, so nobody can renew them. But tickets and leases keep their time,
 * because a holder that is cut off relies on it.
 */
final class DoubtfulNumbers {

  private final Engine engine;
  private final long sureVersion;
  private final long newVersion;
  private final LockQueue queue = new LockQueue();
  private @Nullable ColdItems cold;
  private @Nullable PageWalk walk;
  private int workBytes;
  private long ticket = Engine.READY;

  /**
   * @param sureVersion all numbers above it are doubtful
   * @param newVersion that of the jump
   */
  DoubtfulNumbers(Engine engine, long sureVersion, long newVersion) {
    this.engine = engine;
    this.sureVersion = sureVersion;
    this.newVersion = newVersion;
  }

  /** Goes on with the keys, if any may be on disk. {@link #takeBack} has to follow. */
  EntryMachine.Outcome takeBackCold(int budgetBytes, SnapshotRoom snapshot) {
    cold = cold == null ? engine.cold() : cold;
    workBytes = 0;
    ticket = Engine.READY;
    if (cold == null) {
      return EntryMachine.Outcome.READY;
    }
    walk = walk == null ? new PageWalk(cold, KeySpan.OPEN) : walk;
    for (; walk.peek() == Next.ITEM && workBytes < budgetBytes; walk.take()) {
      ValueRef item = walk.item();
      if (isDoubtful(item)) {
        ticket = cold.pin(item.buffer(), item.keyOffset(), item.keyLength());
        if (ticket != Engine.READY || !snapshot.mayChange()) {
          return EntryMachine.Outcome.WAITS;
        }
        change(copyOf(item), item.keyLength());
        cold.unpin();
      }
      workBytes += item.itemBytes() + PageDigest.KEY_WORK_BYTES;
    }
    ticket = walk.peek() == Next.WAIT ? walk.ticket() : Engine.READY;
    if (walk.peek() == Next.FAILED) {
      cold.block();
    }
    return walk.peek() == Next.END ? EntryMachine.Outcome.READY : EntryMachine.Outcome.WAITS;
  }

  /** What the last such call waits for, or {@link Engine#READY}. */
  long ticket() {
    return ticket;
  }

  /** The work of the last such call, in bytes of entries that would take as long. */
  int workBytes() {
    return workBytes;
  }

  /** Whether it has begun to change keys before the jump is applied. */
  boolean hasBegun() {
    return walk != null;
  }

  /** Looks at every key once, unless that is done. No snapshot may be under way. */
  void takeBack() {
    ValueRef item = new ValueRef();
    boolean isFound = !hasBegun() && engine.firstFrom(ByteBuffer.allocate(0), 0, 0, item);
    while (isFound) {
      if (isDoubtful(item)) {
        ByteBuffer copy = copyOf(item);
        int keyLength = item.keyLength();
        change(copy, keyLength);
        engine.firstFrom(copy, Items.HEADER_BYTES, keyLength, item);
      }
      isFound = engine.step(false, item);
    }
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
