package io.apexkv.etcd.link;

import java.util.function.LongSupplier;

/**
 * Lets a poll skip most of its turns while the node in this process is idle. Used by one thread.
 */
public final class IdleThrottle {
  /** A follower writes an entry before it is committed, so polls continue for these turns. */
  static final int ACTIVE_TURNS = 5;

  /** An idle node is still polled in one of these turns, in case its state changes silently. */
  static final int IDLE_TURNS = 10;

  private final LongSupplier activity;
  private long lastActivity;
  private long idleTurns;

  /**
   * @param activity changes whenever the polled state may have changed
   */
  public IdleThrottle(LongSupplier activity) {
    this.activity = activity;
  }

  /** Counts a turn, and returns whether to poll in it. */
  public boolean isDue() {
    long current = activity.getAsLong();
    idleTurns = current == lastActivity ? idleTurns + 1 : 0;
    lastActivity = current;
    return idleTurns <= ACTIVE_TURNS || idleTurns % IDLE_TURNS == 0;
  }
}
