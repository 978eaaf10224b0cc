package io.apexkv.kernel.raft;

/** The node-wide clock state that the {@link LogTimeSync} of every group shares. */
public final class NodeClock {

  /** Means that no offset between log time and the wall clock is known. */
  public static final long NO_OFFSET = Long.MIN_VALUE;

  private boolean isRealTime;
  private boolean hasTickHorizons;
  private boolean hasNewLeader;
  private long wallMillis;

  NodeClock() {}

  /** Whether log time tracks real time, as it does from cluster level 2 on. */
  public boolean isRealTime() {
    return isRealTime;
  }

  /** Records that the cluster has reached level 2. */
  public void beginRealTime() {
    hasNewLeader |= !isRealTime;
    isRealTime = true;
  }

  /** Records that the cluster has reached level 3. */
  public void enableTickHorizons() {
    hasTickHorizons = true;
  }

  boolean hasTickHorizons() {
    return hasTickHorizons;
  }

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
    beginRealTime(); // a leader may know the level before this node does
    hasNewLeader = true;
  }
}
