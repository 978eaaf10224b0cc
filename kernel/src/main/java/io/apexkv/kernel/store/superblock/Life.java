package io.apexkv.kernel.store.superblock;

/**
 * Which replica of a group a server has, as one number that only grows. A replica is made, is
 * dropped, and a later one has a higher id. So of two records on disk the higher one is the newer,
 * and no replica is ever made twice.
 *
 * <p>A new life voids all that the log has of the group. Term and vote stay.
 */
public final class Life {

  /** As the directory was formatted: see {@link io.apexkv.kernel.Config#firstReplica}. */
  public static final long FIRST = 0;

  private Life() {}

  /** The server has this replica. */
  public static long of(long replica) {
    return replica << 1;
  }

  /** The server has dropped this replica, and has none. */
  public static long after(long replica) {
    return replica << 1 | 1;
  }

  /** Whether the server has dropped a replica, and has made no other. */
  public static boolean isDropped(long life) {
    return (life & 1) != 0;
  }

  /**
   * The replica that the server has in a life; 0 if it has none.
   *
   * @param firstReplica the one that it has in the {@link #FIRST} life
   */
  public static long replica(long life, long firstReplica) {
    if (life == FIRST) {
      return firstReplica;
    }
    return (life & 1) == 0 ? life >>> 1 : 0;
  }
}
