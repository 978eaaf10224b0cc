package io.apexkv.admin.health;

import io.apexkv.client.core.ClusterDescription.GroupStatus;
import java.util.concurrent.TimeUnit;

/**
 * Whether one replica has caught up with its leader. Under load a follower is always a little
 * behind. So once it has caught up, it only falls back if it takes long to reach an index.
 */
public final class ReplicaLag {

  /** A follower learns of a commit only with its leader's next message. */
  public static final long SECOND_LOOK_NANOS = 200_000_000;

  private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A replica with a larger gap has caught up only if it trails by less than half a second. */
  private static final long SMALL_GAP_ENTRIES = 1000;

  private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private boolean hasCaughtUp;

  /** The leader's commit index at {@link #targetSetNanos}; 0 if there is no target. */
  private long targetIndex;

  private long targetSetNanos;

  /** The leader's commit index at {@link #targetSetNanos}, whether or not the replica had it. */
  private long sampledCommit;

  public boolean hasCaughtUp() {
    return hasCaughtUp;
  }

  /** Compares the replica's applied index with the leader's freshly reported commit index. */
  public void compare(long nowNanos, GroupStatus replica, long leaderCommit) {
    long elapsedNanos = nowNanos - targetSetNanos;
    boolean isLate = elapsedNanos > MAX_LAG_NANOS;
    long gap = leaderCommit - replica.applied();
    if (replica.inDoubt()) {
      hasCaughtUp = false;
    } else if (gap <= 0 || replica.applied() >= targetIndex) {
      if (gap <= SMALL_GAP_ENTRIES) {
        hasCaughtUp |= gap <= 0 || (targetIndex != 0 && !isLate);
      } else if (sampledCommit != 0) {
        // Probes may be minutes apart, so estimate the lag from the write rate between two of them.
        double lagNanos = (double) elapsedNanos * gap / Math.max(gap, leaderCommit - sampledCommit);
        hasCaughtUp = lagNanos <= (hasCaughtUp ? MAX_LAG_NANOS : CATCH_UP_NANOS);
      }
      targetIndex = gap <= 0 ? 0 : leaderCommit;
      sampledCommit = leaderCommit;
      targetSetNanos = nowNanos;
    } else if (isLate) {
      hasCaughtUp = false;
    }
  }

  /** Exempts the replica for now. When it is checked again, it gets time to catch up. */
  void exempt() {
    sampledCommit = 0;
    hasCaughtUp = true;
    targetIndex = 0;
  }

  /** The replica has lost its leader, so it must prove again that it has caught up. */
  void leaderLost() {
    sampledCommit = 0;
    hasCaughtUp = false;
    targetIndex = 0;
  }
}
