package io.apexkv.etcd.link;

import java.util.function.LongSupplier;

/**
 * Lets a poll skip most of its turns while the node in this process is idle. Used by one thread.
 */
public final class IdleThrottle {
  /** A follower writes an entry before it is committed, so polls continue for these turns. */
  private static final int ACTIVE_TURNS = 5;

  private static final int USUAL_PERIOD = 10;

  /** An idle node is still polled once in this many turns, in case its state changes silently. */
  private final int period;

  private final LongSupplier activity;
  private long lastActivity;
  private long idleTurns;

  /**
   * @param activity changes whenever the polled state may have changed
   */
  public IdleThrottle(LongSupplier activity) {
    this(activity, USUAL_PERIOD);
  }

  IdleThrottle(LongSupplier activity, int period) {
    this.activity = activity;
    this.period = period;
  }

  /** Counts a turn, and returns whether to poll in it. */
  public boolean isDue() {
    long current = activity.getAsLong();
    idleTurns = current == lastActivity ? idleTurns + 1 : 0;
    lastActivity = current;
    return idleTurns <= ACTIVE_TURNS || idleTurns % period == 0;
  }
}
