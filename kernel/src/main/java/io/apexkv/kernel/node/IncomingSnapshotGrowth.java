package io.apexkv.kernel.node;

/**
 * Tracks how much a peer's snapshot will add to the data, while log files occupy the space for it.
 *
 * <p>The log can release files only while the node has space to snapshot its groups, so the fetch
 * waits for the release. It waits only while there is progress, because the log may be waiting for
 * the fetch.
 */
final class IncomingSnapshotGrowth {

  private static final int TIMEOUT_TIMEOUTS = 8;

  private final long timeoutNanos;

  private long bytes;
  private long untilNanos = Long.MIN_VALUE;
  private long fetchAtNanos;

  IncomingSnapshotGrowth(long electionTimeoutNanos) {
    timeoutNanos = TIMEOUT_TIMEOUTS * electionTimeoutNanos;
  }

  /**
   * Records a peer's snapshot offer, which the peer keeps repeating.
   *
   * @param isSaving whether this node writes a snapshot, which may shorten the log
   * @return whether the fetch has waited long enough
   */
  boolean offered(long nowNanos, long growthBytes, boolean isSaving) {
    if (nowNanos >= untilNanos || isSaving) {
      fetchAtNanos = nowNanos + timeoutNanos;
    }
    bytes = Math.max(bytes(nowNanos), growthBytes);
    untilNanos = nowNanos + timeoutNanos;
    return nowNanos >= fetchAtNanos;
  }

  long bytes(long nowNanos) {
    return nowNanos < untilNanos ? bytes : 0;
  }
}
