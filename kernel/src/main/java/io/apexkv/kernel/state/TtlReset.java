package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.PendingTtlReset;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.LockQueue;
import java.nio.ByteBuffer;

/**
 * Resets the TTL of each lease and lock ticket that was alive when an outage began, because nobody
 * could renew them meanwhile. Items in memory change in place, so they need no extra memory.
 *
 * <p>From level 3 on, the reset advances in expiry order, one <i>step</i> per entry, and stays
 * ahead of log time ({@link EntryCodec#RESET_AHEAD_MILLIS}). So no key expires before it is reset,
 * and reads need not know of it. A step never splits an expiry time, and therefore no lease. It
 * counts TTLs from its own log time, or the next reset would find all keys at one expiry time.
 */
public final class TtlReset {

  /** An outage of this length is worth a warning: it may be the error of clocks. */
  private static final long LONG_MILLIS = 600_000;

  /** A step takes this fraction of a tick's batch, because it rewrites its keys. */
  private static final int BATCH_DIVISOR = 4;

  private final Engine engine;
  private final SessionTable sessions;
  private final Knobs knobs;
  private final ValueRef item = new ValueRef();

  private @Nullable LockQueue queue;

  /** The result of the last {@link #resume}. */
  private @Nullable IncrementalKeyTask task;

  // The last long outage in which any key was to expire: the entry that ended it, and its length.
  private long longOutageIndex;
  private long longOutageMillis;

  TtlReset(Engine engine, SessionTable sessions, Knobs knobs) {
    this.sessions = sessions;
    this.knobs = knobs;
    this.engine = engine;
  }

  /** Records an entry that ends an outage, with the log times before and after it. */
  void note(long index, long beforeMillis, long nowMillis) {
    sessions.setPendingTtlReset(sessions.pendingTtlReset().plus(beforeMillis, nowMillis));
    if (engine.firstExpiryMillis() != Items.NEVER && nowMillis - beforeMillis >= LONG_MILLIS) {
      longOutageIndex = index;
      longOutageMillis = nowMillis - beforeMillis;
    }
  }

  public boolean isPending() {
    return !sessions.pendingTtlReset().isEmpty();
  }

  boolean isRunning(@Nullable IncrementalKeyTask rest) {
    return rest != null && rest.equals(task);
  }

  boolean isAhead() {
    return !isPending() || sessions.pendingTtlReset().doneMillis() >= sessions.logTimeMillis();
  }

  /**
   * Continues the pending reset.
   *
   * @param version what a lock gets, because its value changes
   * @param isStep false to complete the reset
   */
  IncrementalKeyTask resume(long version, boolean isStep) {
    Step step = new Step(version, isStep);
    sessions.setPendingTtlReset(
        PendingTtlReset.NONE); // until the step meets a key beyond its batch
    task = new IncrementalKeyTask(engine, _ -> !isPending());
    task.cursor.openRenewable(step.reset.doneMillis());
    return task.begin(step::visit);
  }

  /** Reads all tickets of an item; false if it is no lock. */
  static boolean readLock(ValueRef item, LockQueue queue) {
    return item.lease() == Items.NO_LEASE
        && queue.readStored(item.buffer(), item.offset(), item.length(), item.expiresAtMillis());
  }

  /** The work of one entry. */
  private final class Step {
    private final PendingTtlReset reset = sessions.pendingTtlReset();
    private final long nowMillis = sessions.logTimeMillis();
    private final long version;
    private final long minDoneMillis;
    private final GrowingBuffer lastBytes = new GrowingBuffer();
    private final ValueRef last = new ValueRef();
    private long keys;
    private long bytes;

    Step(long version, boolean isStep) {
      this.version = version;
      minDoneMillis =
          isStep && knobs.allows(Knob.TTL_RESET_OUTAGES, reset.outages().size())
              ? nowMillis + EntryCodec.RESET_AHEAD_MILLIS
              : Items.NEVER;
    }

    void visit(ValueRef key) {
      item.set(key);
      if (minDoneMillis != Items.NEVER && isRevisit()) {
        return;
      }
      if (isFull() && item.expiresAtMillis() > Math.max(minDoneMillis, last.expiresAtMillis())) {
        sessions.setPendingTtlReset(reset.doneUntil(item.expiresAtMillis() - 1));
        return;
      }
      keys++;
      bytes += item.itemBytes();
      lastBytes.clear();
      lastBytes.addWithoutValue(item);
      last.set(lastBytes.buffer(), 0);
      if (item.lease() != Items.NO_LEASE) {
        renewLeased();
      } else {
        queue = queue == null ? new LockQueue() : queue;
        renewLock(queue);
      }
    }

    /**
     * The cursor may restart, or meet a renewed item again. Replicas differ in that, so such visits
     * must not count.
     */
    private boolean isRevisit() {
      boolean isRenewed =
          item.lease() == Items.NO_LEASE
              ? item.changed() == version
              : keptMillis() > 0 && item.expiresAtMillis() == nowMillis + keptMillis();
      return isRenewed || (keys > 0 && item.compareExpiry(last) <= 0);
    }

    private boolean isFull() {
      return !knobs.allows(Knob.EXPIRY_BATCH_KEYS, BATCH_DIVISOR * keys)
          || !knobs.allows(Knob.EXPIRY_BATCH_BYTES, BATCH_DIVISOR * bytes);
    }

    private long keptMillis() {
      return LeaseEnd.timeToLiveMillis(item.expiryField());
    }

    /** A lease that has not kept its time to live gets the time that it had left. */
    private void renewLeased() {
      long leftMillis = item.expiresAtMillis() - reset.outages().getFirst().startMillis();
      long millis = keptMillis() > 0 ? keptMillis() : leftMillis;
      long rounded = LeaseEnd.timeToLiveMillis(LeaseEnd.of(0, millis));
      if (reset.outages().getLast().endMillis() + rounded > item.expiresAtMillis()) {
        long end = LeaseEnd.of(nowMillis + rounded, rounded);
        engine.replaceExpiry(
            engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength(), end);
      }
    }

    private void renewLock(LockQueue tickets) {
      if (!readLock(item, tickets) || !reset.applyTo(tickets)) {
        return;
      }
      tickets.renewAll(nowMillis, nowMillis);
      ByteBuffer renewed =
          ByteBuffer.allocate(Items.bytes(item.keyLength(), item.length()) + Long.BYTES);
      Items.begin(renewed, 0, item.buffer(), item.keyOffset(), item.keyLength(), item.length());
      Items.setHistory(renewed, 0, item.created(), version);
      Items.setExpiry(renewed, 0, tickets.expiresAtMillis());
      tickets.write(renewed, Items.valueOffset(renewed, 0));
      engine.overwrite(engine.hash(item), renewed, 0);
    }
  }

  public long longOutageIndex() {
    return longOutageIndex;
  }

  public long longOutageMillis() {
    return longOutageMillis;
  }
}
