package io.apexkv.kernel.raft;

/** What the {@link RealTime} of all groups of a node shares. */
public final class NodeClock {

  /** In the place of an offset between log time and the wall clock: there is none. */
  public static final long NO_OFFSET = Long.MIN_VALUE;

  private boolean isRealTime;
  private boolean hasNews;
  private long wallMillis;

  NodeClock() {}

  /** Whether log time is real time. It is from level 2 of the cluster on. */
  public boolean isRealTime() {
    return isRealTime;
  }

  /** The cluster has reached that level. */
  public void beginRealTime() {
    hasNews |= !isRealTime;
    isRealTime = true;
  }

  /** Sets the wall clock for what follows. */
  public void setWallMillis(long millis) {
    wallMillis = Math.clamp(millis, 1, LogClock.LATEST_MILLIS);
  }

  public long wallMillis() {
    return wallMillis;
  }

  /** Whether a group has taken up the time of a new leader since this was last asked. */
  public boolean takeNews() {
    boolean had = hasNews;
    hasNews = false;
    return had;
  }

  void heardNewLeader() {
    beginRealTime(); // a leader may know the level before this node does
    hasNews = true;
  }
}
