package io.apexkv.kernel.swim;

import io.apexkv.kernel.GossipTiming;

/** How long a suspect has to refute: the more accusers, the shorter (Lifeguard, section IV-B). */
final class Suspicion {

  /** With so many accusers the time is shortest. More are not recorded. */
  static final int ENOUGH_ACCUSERS = 3;

  /** log 2 / log 3, in thousandths. */
  private static final int TWO_OF_THREE = 631;

  private Suspicion() {}

  /**
   * Returns {@code max - (max - min) * log(accusers) / log(enough)}. In a cluster of two or three,
   * all the other servers are enough.
   *
   * @param servers of the cluster, the suspect included
   */
  static long nanos(GossipTiming timing, int accusers, int servers) {
    long min = timing.minSuspicionNanos();
    long max = timing.maxSuspicionNanos();
    if (accusers >= Math.min(ENOUGH_ACCUSERS, servers - 1)) {
      return min;
    }
    return accusers < 2 ? max : max - (max - min) / 1000 * TWO_OF_THREE;
  }
}
