package io.apexkv.kernel.store;

/** Reclaims memory for {@link Slabs} by flushing memtables to disk, and decides on write stalls. */
public interface MemoryReclaimer {
  /** Nothing ever leaves memory. */
  MemoryReclaimer NONE = new MemoryReclaimer() {};

  /** Requests memory for a committed entry or a snapshot. Returns whether waiting will help. */
  default boolean requestMemory() {
    return false;
  }

  /** Whether a client's write of this many bytes should wait for memory that is being freed. */
  default boolean stallsWrite(int bytes) {
    return false;
  }

  /** Estimates the memory that would be freed for clients, if they needed it. */
  default long freeableBytes() {
    return 0;
  }

  /** Whether any keys have left memory, on this node and so probably on others. */
  default boolean hasTables() {
    return false;
  }

  /** Whether the data has reached the size of the memory, and the operator wants no more. */
  default boolean refusesValues() {
    return false;
  }
}
