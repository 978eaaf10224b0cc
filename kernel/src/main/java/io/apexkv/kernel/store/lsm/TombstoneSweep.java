package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.VersionSet;

/**
 * Evicts the memtable's tombstones whose keys no run holds. It follows a compaction on a disk that
 * was too full to flush them, and shrinks the snapshot that releases the compacted tables.
 */
final class TombstoneSweep implements Engine.ReadCallback {
  private final LsmEngine engine;
  private final MemoryEngine memtable;
  private final VersionSet versions;
  private final ValueRef item = new ValueRef();

  /** The last key that was visited. */
  private final GrowingBuffer key = new GrowingBuffer();

  /** The version in which that key is looked up; null if it is not a tombstone. */
  private @Nullable LsmVersion searched;

  private boolean isWaiting;
  private boolean isAbsent;

  TombstoneSweep(LsmEngine engine) {
    this.engine = engine;
    memtable = engine.memtable();
    versions = engine.versions();
  }

  boolean isWaiting() {
    return isWaiting;
  }

  /** Visits one key; false at the end. No flush may be in flight, because it may hold the key. */
  boolean step(ReadScheduler scheduler) {
    if (isAbsent && versions.current().equals(searched)) {
      long hash = memtable.hash(key.buffer(), 0, key.length());
      if (memtable.get(hash, key.buffer(), 0, key.length(), item) && item.isTombstone()) {
        engine.history().evicted(engine.fingerprint(item), engine.position());
        memtable.delete(hash, key.buffer(), 0, key.length());
      }
    }
    searched = null;
    if (!memtable.firstFrom(key.buffer(), 0, key.length(), item)
        || (item.compareKey(key.buffer(), 0, key.length()) == 0 && !memtable.step(false, item))) {
      return false;
    }
    key.set(item.buffer(), item.keyOffset(), item.keyLength());
    if (item.isTombstone()) {
      searched = versions.current();
      isWaiting = true;
      scheduler
          .lookup(key.buffer(), 0, key.length())
          .withValue(false)
          .begin(versions.current(), PointLookup.Mode.REQUIRED, this, 0);
    }
    return true;
  }

  @Override
  public void found(int cookie, @Nullable ValueRef stored) {
    isWaiting = false;
    isAbsent = stored == null;
  }

  @Override
  public void failed(int cookie) {
    isWaiting = false;
    isAbsent = false;
  }
}
