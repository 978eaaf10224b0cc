package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.LockQueue;
import java.nio.ByteBuffer;

/**
 * Applies an entry that ends an outage: resets the TTL of each lease and lock ticket that was alive
 * at the previous entry, because nobody could renew them meanwhile.
 *
 * <p>Items in memory change in place, so they need no extra memory. A renewed item moves later in
 * the expiry order and is visited again, without effect.
 */
public final class TtlReset {

  /** An outage of this length is worth a warning: it may be the error of clocks. */
  private static final long LONG_MILLIS = 600_000;

  private final Engine engine;
  private final ValueRef item = new ValueRef();

  private @Nullable LockQueue queue;

  // The last long outage in which any key was to expire: the entry that ended it, and its length.
  private long longOutageIndex;
  private long longOutageMillis;

  TtlReset(Engine engine) {
    this.engine = engine;
  }

  /** Records an entry that ends an outage, with the log times before and after it. */
  void note(long index, long beforeMillis, long nowMillis) {
    if (engine.firstExpiryMillis() != Items.NEVER && nowMillis - beforeMillis >= LONG_MILLIS) {
      longOutageIndex = index;
      longOutageMillis = nowMillis - beforeMillis;
    }
  }

  /**
   * Applies it.
   *
   * @param version what a lock gets, because its value changes
   * @param beforeMillis the log time of the entry before
   * @param horizonMillis leases that expire later are left as they are. Locks are not, because a
   *     ticket may expire before its key.
   */
  IncrementalKeyTask apply(long version, long beforeMillis, long nowMillis, long horizonMillis) {
    IncrementalKeyTask steps = new IncrementalKeyTask(engine);
    // Earlier keys had expired, and wait to be removed.
    steps.cursor.openRenewable(beforeMillis, horizonMillis);
    return steps.begin(
        key -> {
          item.set(key);
          if (item.lease() == Items.NO_LEASE || item.expiresAtMillis() <= horizonMillis) {
            renew(version, beforeMillis, nowMillis);
          }
        });
  }

  private void renew(long version, long beforeMillis, long nowMillis) {
    if (item.lease() != Items.NO_LEASE) {
      renewLeased(beforeMillis, nowMillis);
    } else {
      queue = queue == null ? new LockQueue() : queue;
      renewLock(queue, version, beforeMillis, nowMillis);
    }
  }

  /** A lease that has not kept its time to live gets the time that it had left. */
  private void renewLeased(long beforeMillis, long nowMillis) {
    long keptMillis = LeaseEnd.timeToLiveMillis(item.expiryField());
    long millis = keptMillis > 0 ? keptMillis : item.expiresAtMillis() - beforeMillis;
    long rounded = LeaseEnd.timeToLiveMillis(LeaseEnd.of(0, millis));
    if (nowMillis + rounded > item.expiresAtMillis()) {
      long end = LeaseEnd.of(nowMillis + rounded, rounded);
      engine.replaceExpiry(
          engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength(), end);
    }
  }

  private void renewLock(LockQueue queue, long version, long beforeMillis, long nowMillis) {
    boolean isLock =
        queue.readStored(item.buffer(), item.offset(), item.length(), item.expiresAtMillis());
    if (!isLock || !queue.renewAll(beforeMillis, nowMillis)) {
      return;
    }
    ByteBuffer renewed =
        ByteBuffer.allocate(Items.bytes(item.keyLength(), item.length()) + Long.BYTES);
    Items.begin(renewed, 0, item.buffer(), item.keyOffset(), item.keyLength(), item.length());
    Items.setHistory(renewed, 0, item.created(), version);
    Items.setExpiry(renewed, 0, queue.expiresAtMillis());
    queue.write(renewed, Items.valueOffset(renewed, 0));
    engine.overwrite(engine.hash(item), renewed, 0);
  }

  public long longOutageIndex() {
    return longOutageIndex;
  }

  public long longOutageMillis() {
    return longOutageMillis;
  }
}
