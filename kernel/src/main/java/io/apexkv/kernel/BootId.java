package io.apexkv.kernel;

import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.wire.Hello;

/**
 * Which start of a node a process is: {@code bootCounter << 40}, and 40 random bits. The upper 20
 * are drawn once for the data directory, and tell it from other directories of the same node id.
 * The lower 20 tell the process apart from one that began with a copy of the same directory.
 */
public final class BootId {

  /** A readmitted directory leaves out so many boot counters, from that of the refused boot on. */
  public static final int SKIPPED_BOOTS = 1024;

  private static final int RANDOM_BITS = Hello.BOOT_COUNTER_SHIFT;
  private static final long RANDOM_MASK = (1L << RANDOM_BITS) - 1;
  private static final long DIRECTORY_MASK = RANDOM_MASK >>> 20 << 20;
  private static final int PURPOSE = 0xB007;

  private BootId() {}

  /**
   * Makes the id of the first process on a directory, with new bits for the directory.
   *
   * @param bootCounter how often its data directory was booted, this time included
   * @param seed the process's own
   */
  public static long first(long bootCounter, long seed) {
    return withoutBits(bootCounter)
        | (Streams.draw(seed, PURPOSE, bootCounter, 0, 0) >>> (Long.SIZE - RANDOM_BITS));
  }

  /** Makes the id of any process on the directory that had a {@link #first} one. */
  public static long of(long bootCounter, long seed, long firstBootId) {
    return (first(bootCounter, seed) & ~DIRECTORY_MASK) | (firstBootId & DIRECTORY_MASK);
  }

  /** Stands for a boot whose random bits are not known. */
  public static long withoutBits(long bootCounter) {
    return bootCounter << RANDOM_BITS;
  }

  /** How often the data directory had been booted then. */
  public static long counter(long bootId) {
    return bootId >>> RANDOM_BITS;
  }

  /** Whether both are boots of one directory or of its copies. 0 is no boot. */
  static boolean isOfSameDirectory(long one, long other) {
    return one != 0 && other != 0 && ((one ^ other) & DIRECTORY_MASK) == 0;
  }

  /** Whether a directory that was refused in some boot, and then readmitted, never had a boot. */
  static boolean isSkipped(long bootId, long refusedBootId) {
    long later = counter(bootId) - counter(refusedBootId);
    return later == 0
        ? bootId != refusedBootId && (refusedBootId & RANDOM_MASK) != 0
        : later > 0 && later < SKIPPED_BOOTS;
  }
}
