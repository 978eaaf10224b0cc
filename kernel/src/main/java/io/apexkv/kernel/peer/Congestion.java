package io.apexkv.kernel.peer;

/**
 * Tells a slow connection from a silent one. A connection is <em>congested</em> while frames are
 * arriving for more than half of the time, in either direction. Later frames wait behind them, so a
 * timeout for the peer counts from the last congestion.
 *
 * <p>Three bounds keep a useless peer from postponing a timeout for ever:
 *
 * <ul>
 *   <li>A trickle of less than 16 KiB a second is no congestion.
 *   <li>PINGs pass through the same queues. Once one that was sent after a timeout has returned,
 *       the awaited frame is not in a queue.
 *   <li>No wait is postponed beyond {@link #MAX_WAIT_NANOS}.
 * </ul>
 */
final class Congestion {

  static final long MAX_WAIT_NANOS = 60_000_000_000L;
  static final long NEVER = Long.MIN_VALUE;

  /** The most time that one byte accounts for. */
  private static final long NANOS_PER_BYTE = 1_000_000_000L / (32 << 10);

  /** A link that carries this much in an election timeout empties any queue in time. */
  private static final int FAST_BYTES_IN_TIMEOUT = 32 << 20;

  private static final int REPORTS_IN_TIMEOUT = 8;

  /** When congestion was last seen here, or reported by the peer. A PING left then. */
  long congestedNanos = NEVER;

  /** When the peer last reported congestion on another connection, for which it is a relay. */
  long relayedNanos = NEVER;

  // The first and the last of the peer's latest reports in a row.
  private long firstReportNanos;
  private long lastReportNanos = NEVER;

  /** By how much the busy time exceeds the idle time, as of {@link #receivedNanos}. */
  private long excessNanos;

  private long receivedNanos;

  /** When a PING left that returned over an election timeout ago. The peer has had time to act. */
  private long echoedNanos = NEVER;

  // The next such PING, and when it will count.
  private long nextEchoedNanos = NEVER;
  private long nextCountsNanos = NEVER;

  /** Takes {@link io.apexkv.kernel.Inputs#receiving}. Returns whether a report is due. */
  boolean received(long nowNanos, int bytes, long nanos, long electionTimeoutNanos) {
    boolean isFast = nanos < bytes * electionTimeoutNanos / FAST_BYTES_IN_TIMEOUT;
    long busyNanos = isFast ? 0 : Math.min(nanos, bytes * NANOS_PER_BYTE);
    excessNanos -= Math.clamp(nowNanos - nanos - receivedNanos, 0, excessNanos);
    excessNanos = Math.max(0, excessNanos + busyNanos - (nanos - busyNanos));
    receivedNanos = nowNanos;
    boolean isDue = excessNanos >= electionTimeoutNanos / REPORTS_IN_TIMEOUT;
    excessNanos = isDue ? 0 : excessNanos;
    return isDue;
  }

  /** The peer has reported that this node's frames arrive slowly. */
  void reported(long nowNanos, long electionTimeoutNanos) {
    if (backlogNanos(nowNanos, electionTimeoutNanos) < 0) {
      firstReportNanos = nowNanos;
    }
    lastReportNanos = nowNanos;
  }

  /** For how long the peer has been reporting that; negative if it has stopped. */
  long backlogNanos(long nowNanos, long electionTimeoutNanos) {
    return nowNanos < lastReportNanos + electionTimeoutNanos / 2
        ? lastReportNanos - firstReportNanos
        : -1;
  }

  /** Takes the token of a PONG, which is the time of its PING unless a tunnel has sent that. */
  void echoed(long nowNanos, long token, long electionTimeoutNanos) {
    boolean isTime = token <= congestedNanos && token >= nowNanos - MAX_WAIT_NANOS;
    if (isTime && nowNanos >= nextCountsNanos) {
      echoedNanos = nextEchoedNanos;
      nextEchoedNanos = token;
      nextCountsNanos = nowNanos + electionTimeoutNanos;
    }
  }

  /**
   * The postponed end of a wait; {@link #NEVER} if it is not postponed.
   *
   * @param isRelayed whether the wait is for a server behind this peer
   * @param isOneTrip whether a PING's round trip covers all that is awaited
   */
  long postpone(long sinceNanos, long timeoutNanos, boolean isRelayed, boolean isOneTrip) {
    long startNanos = isRelayed ? Math.max(sinceNanos, relayedNanos) : sinceNanos;
    if (!isOneTrip || echoedNanos < startNanos + timeoutNanos) {
      startNanos = Math.max(startNanos, congestedNanos);
    }
    return startNanos == sinceNanos
        ? NEVER
        : Math.min(startNanos + timeoutNanos, sinceNanos + MAX_WAIT_NANOS);
  }
}
