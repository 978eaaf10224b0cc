package io.apexkv.kernel.store;

import java.nio.ByteBuffer;

/** Keys that are used next: a few of them wait for memory together. */
public final class Ahead {

  /** So many that their loads fit between the processor and memory. */
  public static final int KEYS = 16;

  private final Engine engine;
  private final long[] hashes = new long[KEYS];
  private int count;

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

  /** Adds a key. */
  public void add(ByteBuffer buffer, int key, int keyLength) {
    add(engine.hash(buffer, key, keyLength));
  }

  /** Touches what was added since. */
  public void touch() {
    engine.touch(hashes, count);
    count = 0;
  }
}
