package io.apexkv.kernel.raft;

/** The node-wide clock state that the {@link LogTimeSync} of every group shares. */
public final class NodeClock {

  /** Means that no offset between log time and the wall clock is known. */
  public static final long NO_OFFSET = Long.MIN_VALUE;

  private boolean hasNewLeader = true;
  private long wallMillis;

  NodeClock() {}

  /** Sets the wall clock for what follows. */
  public void setWallMillis(long millis) {
    wallMillis = Math.clamp(millis, 1, LogClock.LATEST_MILLIS);
  }

  public long wallMillis() {
    return wallMillis;
  }

  /** Whether a group has adopted a new leader's time since the last call. */
  public boolean takeNewLeader() {
    boolean had = hasNewLeader;
    hasNewLeader = false;
    return had;
  }

  void heardNewLeader() {
    hasNewLeader = true;
  }
}
