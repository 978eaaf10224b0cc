package io.apexkv.sim.world;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Host;

/** Makes the kernels of a world. */
public interface SubjectFactory {

  /** Makes the content of a fresh data directory's superblock, as formatting does. */
  byte[] format(Config config, int level);

  /**
   * Makes a kernel.
   *
   * @param level the level of its program
   * @param seed the seed of its own luck
   * @param lateness what its engines ask whether to answer late
   */
  Subject boot(Config config, int level, long seed, Host host, Lateness lateness);

  /** The factory for one world, whose kernels may share the state of observers. */
  default SubjectFactory forWorld() {
    return this;
  }
}
