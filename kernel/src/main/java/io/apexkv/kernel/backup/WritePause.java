package io.apexkv.kernel.backup;

/**
 * A backup's pause of the client writes to all partitions that a node leads. It expires by itself
 * and cannot be extended. It only helps a {@link CutSearch} to succeed; no guarantee depends on it.
 */
public final class WritePause {
  /** The pause of a backup's first search. */
  public static final int DEFAULT_MILLIS = 150;

  /** The client libraries leave a node that holds their writes for much longer. */
  public static final int MAX_MILLIS = 1_000;

  private long owner;
  private long untilNanos = Long.MIN_VALUE;

  /** The earliest start of the next pause, so that writes run at least half of the time. */
  private long nextAtNanos = Long.MIN_VALUE;

  /** Starts a pause; returns false if the last one is active or too recent. */
  public boolean begin(long nowNanos, long connection, long millis) {
    if (nowNanos < nextAtNanos) {
      return false;
    }
    long nanos = millis * 1_000_000;
    owner = connection;
    untilNanos = nowNanos + nanos;
    nextAtNanos = untilNanos + nanos;
    return true;
  }

  /** Ends the pause early, if this connection started it. */
  public void end(long connection) {
    if (connection == owner) {
      untilNanos = Long.MIN_VALUE;
    }
  }

  public boolean isActive(long nowNanos) {
    return nowNanos < untilNanos;
  }
}
