package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * Removes keys that are <i>due</i>: log time has reached their expiry time. Such a key counts as
 * absent at once, and only its memory waits for this. Empty entries remove them, a fixed number
 * each and in the engine's order of expiry, so replicas stay equal.
 */
final class DueKeys {

  private final IncrementalKeyTask steps;
  private final Engine engine;
  private final ValueRef item = new ValueRef();

  DueKeys(Engine engine, Knobs knobs) {
    steps = new IncrementalKeyTask(engine, keys -> knobs.allows(Knob.EXPIRY_BATCH_KEYS, keys));
    this.engine = engine;
  }

  /** What an empty entry does. */
  IncrementalKeyTask removeSome(long logTimeMillis) {
    steps.cursor.openDue(logTimeMillis);
    return steps.begin(steps.delete);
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
