package io.apexkv.kernel.raft;

/**
 * Whether a replica should leave leading to others. It votes and follows as always, but it would
 * serve clients badly or not at all:
 *
 * <ul>
 *   <li>its node's memory overflows, so it refuses values;
 *   <li>its state is still being <em>loaded</em>;
 *   <li>its next entry is <em>blocked</em> by a corrupt table;
 *   <li>the disk is full, so it refuses writes;
 *   <li>the disk hangs, so its log takes nothing more.
 * </ul>
 *
 * <p>It campaigns only after a silence in which any other replica would have been elected. If it
 * leads, it hands over when a follower could do better ({@link LeadershipTransfer}). So does the
 * leader on a node that stops.
 */
final class Reluctance {

  /** How many election timeouts longer than others it waits: it campaigns after eight. */
  private static final int MORE_TIMEOUTS = 7;

  private static final long FIRST_SLOW_NANOS = 60_000_000_000L;

  private final DiskRoom disk;
  private final NodeMemory memory;
  private boolean loading;
  private boolean stopping;
  private boolean stateLost;
  private boolean blocked;

  // After leading on slow links, it takes over no group for 1, 2, 4 and then 8 minutes.
  private boolean wasSlow;
  private long slowUntilNanos = Long.MIN_VALUE;
  private long nextSlowNanos = FIRST_SLOW_NANOS;

  Reluctance(DiskRoom disk, NodeMemory memory) {
    this.memory = memory;
    this.disk = disk;
  }

  boolean isLoading() {
    return loading;
  }

  void setLoading(boolean isLoading) {
    loading = isLoading;
  }

  /** See {@link StateLoss}. Such a replica counts as loading too, and never campaigns. */
  boolean isStateLost() {
    return stateLost;
  }

  void setStateLost(boolean isLost) {
    stateLost = isLost;
  }

  boolean isBlocked() {
    return blocked;
  }

  void setBlocked(boolean isBlocked) {
    blocked = isBlocked;
  }

  /** The node was told to stop. */
  void setStopping() {
    stopping = true;
  }

  /** It hands over, because its links are slow. */
  void setSlow(long nowNanos) {
    wasSlow = true;
    if (nowNanos >= slowUntilNanos) {
      slowUntilNanos = nowNanos + nextSlowNanos;
      nextSlowNanos = Math.min(2 * nextSlowNanos, 8 * FIRST_SLOW_NANOS);
    }
  }

  void heardLeader(long nowNanos) {
    wasSlow &= nowNanos < slowUntilNanos;
  }

  boolean diskHangs() {
    return disk.hangs();
  }

  boolean isReluctant() {
    return memory.overflows
        || loading
        || blocked
        || disk.level() != RoomLevel.ENOUGH
        || disk.hangs();
  }

  boolean isStopping() {
    return stopping;
  }

  /** How much longer than others it waits for a leader before it campaigns. */
  long moreNanos(long electionTimeoutNanos) {
    return isReluctant() ? MORE_TIMEOUTS * electionTimeoutNanos : 0;
  }

  boolean wasSlow() {
    return wasSlow;
  }

  /** Whether it could lead. With a full disk it may still be the better one. */
  boolean works() {
    return !memory.overflows && !loading && !blocked && !stopping && !disk.hangs();
  }

  /**
   * A follower that can take over leads better if the {@link RoomLevel} of its disk is below this.
   */
  int betterBelow() {
    if (stopping || blocked || disk.hangs()) {
      return RoomLevel.NONE + 1;
    }
    return Math.max(disk.level(), memory.overflows ? RoomLevel.SHORT : RoomLevel.ENOUGH);
  }
}
