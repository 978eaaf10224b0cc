package io.apexkv.kernel;

/**
 * When a node flushes memtables to SSTables to free memory. In every mode, a node reads the
 * SSTables that it has or receives from a peer.
 *
 * @param memtableBytes also flush when this many bytes in memory are flushable. Simulations use a
 *     small value, so that even small data sets reach the disk
 */
public record MemtableFlushPolicy(Mode mode, long memtableBytes) {
  /** What may trigger a memtable flush. */
  public enum Mode {
    /** Never flush. Data that does not fit exceeds the memory budget. */
    NEVER,
    /** Flush only for committed entries and to defragment. Leaders reject what would not fit. */
    MEMORY_ONLY,
    /** Flush whenever needed, so that only the disk limits the data size. */
    ALWAYS
  }

  public static final MemtableFlushPolicy NEVER =
      new MemtableFlushPolicy(Mode.NEVER, Long.MAX_VALUE);
  public static final MemtableFlushPolicy MEMORY_ONLY =
      new MemtableFlushPolicy(Mode.MEMORY_ONLY, Long.MAX_VALUE);
  public static final MemtableFlushPolicy ALWAYS =
      new MemtableFlushPolicy(Mode.ALWAYS, Long.MAX_VALUE);

  public MemtableFlushPolicy {
    if (memtableBytes < 1) {
      throw new IllegalArgumentException("a memtable has 1 byte or more, but got " + memtableBytes);
    }
  }
}
