package io.apexkv.kernel;

/**
 * When a node writes keys into tables to free their memory. Any node reads tables that it has, or
 * gets from a peer.
 *
 * @param memtableBytes it also spills when its memory has so many bytes of keys that can leave it.
 *     Simulations make this small, so that little data reaches the disk
 */
public record Spilling(Mode mode, long memtableBytes) {
  /** For whom a node frees memory. */
  public enum Mode {
    /** For nobody. What does not fit overflows. */
    NEVER,
    /** For committed entries, and to join scattered memory. Leaders refuse what would not fit. */
    MEMORY_ONLY,
    /** For all, so that only the disk limits the data. */
    ALWAYS
  }

  public static final Spilling NEVER = new Spilling(Mode.NEVER, Long.MAX_VALUE);
  public static final Spilling MEMORY_ONLY = new Spilling(Mode.MEMORY_ONLY, Long.MAX_VALUE);
  public static final Spilling ALWAYS = new Spilling(Mode.ALWAYS, Long.MAX_VALUE);

  public Spilling {
    if (memtableBytes < 1) {
      throw new IllegalArgumentException("a memtable has 1 byte or more, but got " + memtableBytes);
    }
  }
}
