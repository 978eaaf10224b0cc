package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Removes keys that are <i>due</i>: log time has reached their expiry time. Such a key counts as
 * absent at once, and only its memory waits for this. Empty entries remove them, a fixed number
 * each and in the engine's order of expiry, so replicas stay equal.
 *
 * <p>From level 3 on, a tick may have a <i>horizon</i> as its payload. It then removes only keys
 * that were due by that time, and a bounded number of bytes. With the horizon, a leader bounds the
 * stale index entries that a tick skips. The tick cannot count these, because replicas differ in
 * them. A key limit may follow the horizon.
 */
public final class DueKeys {
  /** The horizon of a tick that only advances log time. */
  public static final long NO_UPKEEP = 0;

  private static final long MIN_WINDOW_MILLIS = 10;

  /** Deleting a key on disk takes about so many times as long as deleting one in memory. */
  private static final int COLD_KEY_COST = 8;

  private final Knobs knobs;
  private final Consumer<ValueRef> delete;

  private final IncrementalKeyTask steps;
  private final Engine engine;
  private final TxnRecords records;
  private final ValueRef item = new ValueRef();

  // The last tick that removed keys, and the expiry times that it covered.
  private long leftBytes;
  private long fromMillis;
  private long toMillis;
  private int maxKeys;
  private long sizeBefore;

  /** The keys that were created between the last two such ticks, if due keys were left. */
  private long createdKeys;

  DueKeys(Engine engine, TxnRecords records, Knobs knobs) {
    this.records = records;
    steps =
        new IncrementalKeyTask(
            engine,
            keys -> isWithinBatch(keys) && knobs.hasLeft(Knob.EXPIRY_BATCH_BYTES, leftBytes));
    this.engine = engine;
    this.knobs = knobs;
    delete =
        due -> {
          Check.that(due.expiresAtMillis() <= toMillis, "a tick removes only due keys", toMillis);
          long balance = leftBytes - storedBytes();
          leftBytes -= due.fullItemBytes();
          steps.delete.accept(due);
          // Replicas agree on the stored bytes, but not on what they have read of an item.
          Check.that(leftBytes - storedBytes() == balance, "a tick pays for the bytes it frees");
        };
  }

  private long storedBytes() {
    return engine.bytes() + engine.size() * Items.HEADER_BYTES;
  }

  private boolean isWithinBatch(int keys) {
    return knobs.allows(Knob.EXPIRY_BATCH_KEYS, keys) && keys < maxKeys;
  }

  static boolean hasHorizon(ByteBuffer buffer, int entry) {
    return EntryCodec.kind(buffer, entry) == EntryCodec.NOOP
        && EntryCodec.payloadBytes(buffer, entry) >= Long.BYTES;
  }

  /** The horizon of a NOOP; {@link Items#NEVER} if it has none. */
  static long horizonMillis(ByteBuffer buffer, int entry) {
    return hasHorizon(buffer, entry)
        ? buffer.getLong(entry + EntryCodec.HEADER_BYTES)
        : Items.NEVER;
  }

  static boolean isUpkeep(ByteBuffer buffer, int entry) {
    return horizonMillis(buffer, entry) > NO_UPKEEP;
  }

  static boolean isResetStep(ByteBuffer buffer, int entry) {
    return horizonMillis(buffer, entry) == EntryCodec.RESET_STEP;
  }

  /** What a NOOP does; null if nothing. */
  @Nullable
  IncrementalKeyTask removeSome(ByteBuffer buffer, int entry) {
    if (!isUpkeep(buffer, entry)) {
      return null;
    }
    createdKeys = maxKeys > 0 && steps.keys() == maxKeys ? engine.size() + maxKeys - sizeBefore : 0;
    sizeBefore = engine.size();
    maxKeys =
        EntryCodec.payloadBytes(buffer, entry) > Long.BYTES
            ? buffer.getInt(entry + EntryCodec.HEADER_BYTES + Long.BYTES)
            : Integer.MAX_VALUE;
    leftBytes = hasHorizon(buffer, entry) ? knobs.get(Knob.EXPIRY_BATCH_BYTES) : Long.MAX_VALUE;
    toMillis = Math.min(horizonMillis(buffer, entry), EntryCodec.logTimeMillis(buffer, entry));
    toMillis = Math.min(toMillis, records.firstExpiryMillis() - 1); // a locked key must stay
    fromMillis = Math.min(engine.firstExpiryMillis(), toMillis);
    steps.cursor.openDue(toMillis);
    return steps.begin(delete);
  }

  /**
   * The horizon for a leader's next tick. It covers twice the time of the last tick, and
   * proportionally less if that skipped more than a batch of stale entries.
   */
  public long nextHorizonMillis(long nowMillis) {
    if (!engine.mayWait()) {
      return nowMillis;
    }
    long firstMillis = Math.min(engine.firstExpiryMillis(), nowMillis);
    long coveredMillis = Math.min(toMillis, firstMillis) - fromMillis;
    int batch = knobs.get(Knob.EXPIRY_BATCH_KEYS);
    long windowMillis = 2 * coveredMillis * batch / Math.max(batch, steps.cursor.staleEntries());
    return Math.min(nowMillis, firstMillis + Math.max(MIN_WINDOW_MILLIS, windowMillis));
  }

  /**
   * The key limit for a leader's next tick. Writes wait for a tick, so with tables it is small. It
   * grows with the rate of new keys, so that expiry keeps up.
   */
  public int nextMaxKeys() {
    int batch = knobs.get(Knob.EXPIRY_BATCH_KEYS);
    int minKeys = engine.mayWait() ? Math.ceilDiv(batch, COLD_KEY_COST) : batch;
    return Math.clamp(minKeys + 2 * createdKeys, minKeys, batch);
  }

  /** Removes one key if it is due, so that a plain write finds it absent. */
  void remove(long logTimeMillis, long hash, ByteBuffer key, int keyOffset, int keyLength) {
    if (engine.firstExpiryMillis() <= logTimeMillis
        && engine.get(hash, key, keyOffset, keyLength, item)
        && item.expiresAtMillis() <= logTimeMillis) {
      engine.delete(hash, key, keyOffset, keyLength);
    }
  }
}
