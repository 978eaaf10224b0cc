package io.apexkv.kernel.store;

import java.util.function.Function;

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
   * Creates the engine of a group whose keys may leave memory. A factory that ignores {@code lsm}
   * can't read a directory that has tables.
   *
   * @param lsm puts the tables under a memory engine
   */
  default Engine create(
      long group,
      Slabs slabs,
      int maxValueBytes,
      long hashSeed,
      Function<MemoryEngine, Engine> lsm) {
    return create(group, slabs, maxValueBytes, hashSeed);
  }

  /**
   * Lets time pass for all engines: those that wait for something complete it here. The kernel
   * calls it in every flush.
   */
  default void time(long nowNanos) {}

  /** When {@link #time} must be called at the latest; {@link Long#MAX_VALUE} if never. */
  default long nextDeadlineNanos() {
    return Long.MAX_VALUE;
  }

  /** Engines in memory, over tables where the kernel wants them. */
  EngineFactory MEMORY =
      new EngineFactory() {
        @Override
        public Engine create(long group, Slabs slabs, int maxValueBytes, long hashSeed) {
          return new MemoryEngine(slabs, maxValueBytes, hashSeed);
        }

        @Override
        public Engine create(
            long group,
            Slabs slabs,
            int maxValueBytes,
            long hashSeed,
            Function<MemoryEngine, Engine> lsm) {
          return lsm.apply(new MemoryEngine(slabs, maxValueBytes, hashSeed));
        }
      };

  /** The same for the local group, whose owner waits for no ticket but those of the tables. */
  default Engine createLocal(
      Slabs slabs, int maxValueBytes, long hashSeed, Function<MemoryEngine, Engine> lsm) {
    return lsm.apply(new MemoryEngine(slabs, maxValueBytes, hashSeed));
  }

  /** The same for a group that is read at any moment, and so must be in memory. */
  default Engine createInMemory(long group, Slabs slabs, int maxValueBytes, long hashSeed) {
    return new MemoryEngine(slabs, maxValueBytes, hashSeed);
  }
}
