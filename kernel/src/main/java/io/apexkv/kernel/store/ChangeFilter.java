package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Mix;

/**
 * A Bloom filter of the on-disk keys that have changed since it was opened. It validates items that
 * were read ahead of a log entry: a key on disk can change only by entering the memtable.
 */
public final class ChangeFilter {
  private static final int MIN_WORDS = 1024;

  private final MemoryEngine memtable;
  private final long[] words;
  private boolean isEngineCleared;

  /** Opens a filter with 64 bits for each key that will be tested. */
  public ChangeFilter(Engine engine, int keys) {
    memtable = engine.memtable();
    words = new long[Math.max(MIN_WORDS, keys)];
    memtable.changeFilters.add(this);
  }

  void add(long hash) {
    words[word(hash)] |= bit(hash);
  }

  void engineCleared() {
    isEngineCleared = true;
  }

  /** Whether the whole state was discarded. */
  public boolean isEngineCleared() {
    return isEngineCleared;
  }

  /** False only if the key with this {@link Engine#hash} is unchanged. */
  public boolean mayHaveChanged(long hash) {
    return isEngineCleared || (words[word(hash)] & bit(hash)) != 0;
  }

  /** Stops recording changes. */
  public void close() {
    memtable.changeFilters.remove(this);
  }

  private int word(long hash) {
    return (int) ((hash >>> Integer.SIZE) % words.length);
  }

  private static long bit(long hash) {
    return 1L << Mix.mix64(hash);
  }
}
