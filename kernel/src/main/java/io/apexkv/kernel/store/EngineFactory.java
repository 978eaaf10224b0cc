package io.apexkv.kernel.store;

/** Makes a node's engines, one for each group: what a host chooses a kind of storage by. */
@FunctionalInterface
public interface EngineFactory {

  /**
   * Makes an empty engine.
   *
   * @param slabs the memory that all engines of the node share
   * @param maxValueBytes longest value
   * @param hashSeed what its hash table may depend on
   */
  Engine create(long group, Slabs slabs, int maxValueBytes, long hashSeed);

  /**
   * Lets time pass for all engines: those that wait for something complete it here. The kernel
   * calls it in every flush.
   */
  default void time(long nowNanos) {}

  /** When {@link #time} must be called at the latest; {@link Long#MAX_VALUE} if never. */
  default long nextDeadlineNanos() {
    return Long.MAX_VALUE;
  }

  /** Engines in memory. */
  EngineFactory MEMORY =
      (group, slabs, maxValueBytes, hashSeed) -> new MemoryEngine(slabs, maxValueBytes, hashSeed);

  /** The same for a group that is read at any moment, and so must be in memory. */
  default Engine createInMemory(long group, Slabs slabs, int maxValueBytes, long hashSeed) {
    return new MemoryEngine(slabs, maxValueBytes, hashSeed);
  }
}
