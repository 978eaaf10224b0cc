package io.apexkv.http;

import io.apexkv.client.core.ClusterDescription.GroupStatus;
import java.util.concurrent.TimeUnit;

/**
 * Whether one replica has caught up with its leader. Under load a follower is always a little
 * behind. So once it has caught up, it only falls back if it takes long to reach an index.
 */
final class ReplicaLag {

  /** A follower learns of a commit only with its leader's next message. */
  static final long SECOND_LOOK_NANOS = 200_000_000;

  private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A replica with a larger gap has caught up only if it trails by less than half a second. */
  private static final long SMALL_GAP_ENTRIES = 1000;

  private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private boolean hasCaughtUp;

  /** What the leader had committed at {@link #owedSinceNanos}; 0 if the replica owes nothing. */
  private long owedIndex;

  private long owedSinceNanos;

  /** The leader's commit index at {@link #owedSinceNanos}, whether or not the replica had it. */
  private long sampledCommit;

  boolean hasCaughtUp() {
    return hasCaughtUp;
  }

  /** Compares the replica with what its leader said just before. */
  void compare(long nowNanos, GroupStatus replica, long leaderCommit) {
    long elapsedNanos = nowNanos - owedSinceNanos;
    boolean isLate = elapsedNanos > MOST_NANOS;
    long gap = leaderCommit - replica.applied();
    if (replica.inDoubt()) {
      hasCaughtUp = false;
    } else if (gap <= 0 || replica.applied() >= owedIndex) {
      if (gap <= SMALL_GAP_ENTRIES) {
        hasCaughtUp |= gap <= 0 || (owedIndex != 0 && !isLate);
      } else if (sampledCommit != 0) {
        // Probes may be minutes apart, so estimate the lag from the write rate between two of them.
        double lagNanos = (double) elapsedNanos * gap / Math.max(gap, leaderCommit - sampledCommit);
        hasCaughtUp = lagNanos <= (hasCaughtUp ? MOST_NANOS : CATCH_UP_NANOS);
      }
      owedIndex = gap <= 0 ? 0 : leaderCommit;
      sampledCommit = leaderCommit;
      owedSinceNanos = nowNanos;
    } else if (isLate) {
      hasCaughtUp = false;
    }
  }

  /** It does not count now. When it counts again, it gets time to catch up. */
  void excuse() {
    sampledCommit = 0;
    hasCaughtUp = true;
    owedIndex = 0;
  }

  /** It does not hear its leader, so it must show again that it has caught up. */
  void loseTouch() {
    sampledCommit = 0;
    hasCaughtUp = false;
    owedIndex = 0;
  }
}
