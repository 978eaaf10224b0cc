package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ColdItems;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.SnapshotRoom;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * Removes keys that are <i>due</i>: log time has reached their expiry time. Such a key counts as
 * absent at once, and only its memory waits for this. Empty entries remove them, a fixed number
 * each and in the engine's order of expiry, so replicas stay equal.
 */
final class DueKeys {

  /** To remove a key takes about as long as to apply an entry of this size. */
  private static final int REMOVAL_BYTES = 256;

  private final Knobs knobs;
  private final Engine engine;
  private final ValueRef item = new ValueRef();

  DueKeys(Engine engine, Knobs knobs) {
    this.knobs = knobs;
    this.engine = engine;
  }

  /** Gives a snapshot what {@link #removeSome} will remove; false if it has no room for all yet. */
  boolean giveToSnapshot(long logTimeMillis, SnapshotRoom snapshot) {
    boolean isFound = engine.isSweeping() && engine.firstToExpire(item);
    for (int i = 0;
        knobs.allows(Knob.EXPIRY_BATCH_KEYS, i)
            && isFound
            && item.expiresAtMillis() <= logTimeMillis;
        i++) {
      if (!snapshot.mayChange()) {
        return false;
      }
      engine.giveToSweep(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength());
      isFound = engine.nextToExpire(item);
    }
    return true;
  }

  /** What an empty entry does. Returns the work, in bytes of entries that would take as long. */
  int removeSome(long logTimeMillis) {
    int workBytes = 0;
    for (int i = 0;
        knobs.allows(Knob.EXPIRY_BATCH_KEYS, i) && engine.firstExpiryMillis() <= logTimeMillis;
        i++) {
      engine.firstToExpire(item);
      workBytes += REMOVAL_BYTES + item.keyLength();
      engine.delete(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength());
    }
    return workBytes;
  }

  /** The same as {@link #removeSome}, if a key on disk may be due; else null. */
  @Nullable
  KeySteps coldRemovals(long logTimeMillis) {
    ColdItems cold = engine.cold();
    return cold == null || cold.firstExpiryMillis() > logTimeMillis
        ? null
        : KeySteps.removing(engine, cold.dueKeys(logTimeMillis), knobs.get(Knob.EXPIRY_BATCH_KEYS));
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
