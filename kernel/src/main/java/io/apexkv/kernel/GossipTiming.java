package io.apexkv.kernel;

/**
 * The clocks of gossip, in nanoseconds. See {@code docs/reference/gossip.md}.
 *
 * @param intervalNanos the length of a round, in which a server probes one other server
 * @param timeoutNanos how long it waits for the answer before it asks others to try; at most a
 *     third of the interval, because their answers travel twice as far (SWIM, section 3.1)
 * @param minSuspicionNanos how long a server is suspect before it is dead, if enough others accuse
 *     it; at least two intervals
 * @param maxSuspicionNanos the same if only one server accuses it
 */
public record GossipTiming(
    long intervalNanos, long timeoutNanos, long minSuspicionNanos, long maxSuspicionNanos) {

  /** No gossip: the kernel sends no datagrams, and has no opinions. */
  public static final GossipTiming OFF = new GossipTiming(0, 0, 0, 0);

  /** A probe each second, 200 ms for its answer, and 4 to 24 s of suspicion. */
  public static final GossipTiming DEFAULT = every(1_000_000_000L);

  public GossipTiming {
    if ((intervalNanos | timeoutNanos | minSuspicionNanos | maxSuspicionNanos) != 0) {
      if (timeoutNanos <= 0 || timeoutNanos > intervalNanos / 3) {
        throw invalid(
            "the timeout of gossip is above 0 and at most a third of its interval",
            timeoutNanos,
            intervalNanos);
      }
      if (minSuspicionNanos / 2 < intervalNanos) {
        throw invalid(
            "a suspicion lasts at least two intervals of gossip", minSuspicionNanos, intervalNanos);
      }
      if (maxSuspicionNanos < minSuspicionNanos) {
        throw invalid(
            "the longest suspicion is not shorter than the shortest",
            maxSuspicionNanos,
            minSuspicionNanos);
      }
    }
  }

  /** Times in the default proportions; {@link #OFF} for an interval of 0. */
  public static GossipTiming every(long intervalNanos) {
    return new GossipTiming(
        intervalNanos, intervalNanos / 5, 4 * intervalNanos, 24 * intervalNanos);
  }

  public boolean isOn() {
    return intervalNanos != 0;
  }

  private static IllegalArgumentException invalid(String rule, long first, long second) {
    return new IllegalArgumentException(rule + ", but got " + first + " ns and " + second + " ns");
  }
}
