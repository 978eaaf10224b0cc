package io.apexkv.kernel.node;

/**
 * What a peer's snapshot will add to the data, while the log has files that this data will need.
 *
 * <p>The log can give files back only as long as the node has room to save its groups. So the fetch
 * waits for that. It waits only while something moves, because the log may be waiting for it.
 */
final class ExpectedGrowth {

  private static final int PATIENCE_TIMEOUTS = 8;

  private final long patienceNanos;

  private long bytes;
  private long untilNanos = Long.MIN_VALUE;
  private long fetchAtNanos;

  ExpectedGrowth(long electionTimeoutNanos) {
    patienceNanos = PATIENCE_TIMEOUTS * electionTimeoutNanos;
  }

  /**
   * A peer offers such a snapshot; it does so again and again.
   *
   * @param isSaving whether this node writes a snapshot, which may shorten the log
   * @return whether the fetch has waited long enough
   */
  boolean offered(long nowNanos, long growthBytes, boolean isSaving) {
    if (nowNanos >= untilNanos || isSaving) {
      fetchAtNanos = nowNanos + patienceNanos;
    }
    bytes = Math.max(bytes(nowNanos), growthBytes);
    untilNanos = nowNanos + patienceNanos;
    return nowNanos >= fetchAtNanos;
  }

  long bytes(long nowNanos) {
    return nowNanos < untilNanos ? bytes : 0;
  }
}
