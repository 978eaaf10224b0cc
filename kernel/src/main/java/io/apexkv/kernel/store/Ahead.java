package io.apexkv.kernel.store;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Keys that are used next: a few of them wait for memory together. */
public final class Ahead {

  /** So many that their loads fit between the processor and memory. */
  public static final int KEYS = 16;

  private final Engine engine;
  private final ValueRef unused = new ValueRef();
  private final long[] hashes = new long[KEYS];
  private int count;
  private int addedKeys;
  private @Nullable Object tables;

  public Ahead(Engine engine) {
    this.engine = engine;
  }

  /** Adds a key by its hash. */
  public void add(long hash) {
    if (count == KEYS) {
      touch();
    }
    hashes[count++] = hash;
  }

  /** Adds a key. If it is on disk, its read begins. */
  public void add(ByteBuffer buffer, int key, int keyLength) {
    add(buffer, key, keyLength, true);
  }

  /** Unless the value is needed, only the metadata of a large item is read. */
  public void add(ByteBuffer buffer, int key, int keyLength, boolean needsValue) {
    long hash = engine.hash(buffer, key, keyLength);
    DiskTier cold = engine.diskTier();
    if (cold == null) {
      add(hash);
    } else {
      addedKeys++;
      cold.peek(hash, buffer, key, keyLength, needsValue, unused);
    }
  }

  /** How many keys are worth being added at a time. */
  public int keys(Knobs knobs) {
    return readsDisk() ? knobs.get(Knob.APPLY_AHEAD_KEYS) : KEYS;
  }

  /** Whether adding a key may start a disk read. Only then is it worth adding keys early. */
  public boolean readsDisk() {
    return engine.diskTier() != null;
  }

  /**
   * Whether the tables have changed since the last call. Keys that were added before may now need
   * other blocks, so they should be added again.
   */
  public boolean pollTablesChanged() {
    DiskTier cold = engine.diskTier();
    Object before = tables;
    tables = cold == null ? null : cold.tablesIdentity();
    return !Objects.equals(before, tables);
  }

  /** Whether further disk reads before the next {@link #touch} could evict earlier ones. */
  public boolean isFull(Knobs knobs) {
    return !knobs.allows(Knob.APPLY_AHEAD_KEYS, addedKeys);
  }

  /** Touches what was added since. */
  public void touch() {
    engine.touch(hashes, count);
    count = 0;
    addedKeys = 0;
  }
}
