package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/** Keys that are used next: a few of them wait for memory together. */
public final class Ahead {

  /** So many that their loads fit between the processor and memory. */
  public static final int KEYS = 16;

  /** So many reads keep a disk busy. */
  private static final int COLD_KEYS = 256;

  private final Engine engine;
  private final ValueRef unused = new ValueRef();
  private final long[] hashes = new long[KEYS];
  private int count;
  private int addedKeys;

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
  public int keys() {
    return engine.diskTier() == null ? KEYS : COLD_KEYS;
  }

  /** Whether further disk reads before the next {@link #touch} could evict earlier ones. */
  public boolean isFull() {
    return addedKeys >= COLD_KEYS;
  }

  /** Touches what was added since. */
  public void touch() {
    engine.touch(hashes, count);
    count = 0;
    addedKeys = 0;
  }
}
