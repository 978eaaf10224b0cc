package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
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

  /**
   * @param sureVersion all numbers above it are doubtful
   * @param newVersion that of the jump
   */
  DoubtfulNumbers(Engine engine, long sureVersion, long newVersion) {
    this.engine = engine;
    this.sureVersion = sureVersion;
    this.newVersion = newVersion;
  }

  /** Looks at every key once. It needs no memory of the store, and no snapshot may be under way. */
  void takeBack() {
    ValueRef item = new ValueRef();
    boolean isFound = engine.firstFrom(ByteBuffer.allocate(0), 0, 0, item);
    while (isFound) {
      if (item.lease() > sureVersion || isDoubtful(item.changed())) {
        ByteBuffer copy = copyOf(item);
        int keyLength = item.keyLength();
        change(copy, keyLength);
        engine.firstFrom(copy, Items.HEADER_BYTES, keyLength, item);
      }
      isFound = engine.step(false, item);
    }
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
