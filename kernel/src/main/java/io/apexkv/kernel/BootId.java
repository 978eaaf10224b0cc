package io.apexkv.kernel;

import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.wire.Hello;

/**
 * Which start of a node a process is: {@code bootCounter << 40}, and 40 random bits. The bits tell
 * the process apart from one that began with a copy of the same data directory.
 */
public final class BootId {

  private static final int RANDOM_BITS = Hello.BOOT_COUNTER_SHIFT;
  private static final int PURPOSE = 0xB007;

  private BootId() {}

  /**
   * Makes the id of a process.
   *
   * @param bootCounter how often its data directory was booted, this time included
   * @param seed the process's own
   */
  static long of(long bootCounter, long seed) {
    return bootCounter << RANDOM_BITS
        | (Streams.draw(seed, PURPOSE, bootCounter, 0, 0) >>> (Long.SIZE - RANDOM_BITS));
  }

  /** How often the data directory had been booted then. */
  public static long counter(long bootId) {
    return bootId >>> RANDOM_BITS;
  }
}
