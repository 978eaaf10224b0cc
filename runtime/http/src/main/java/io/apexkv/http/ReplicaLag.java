package io.apexkv.http;

import io.apexkv.client.core.ClusterDescription.GroupStatus;
import java.util.concurrent.TimeUnit;

/**
 * Whether one replica has caught up with its leader. Under load a follower is always a little
 * behind. So once it has caught up, it only falls back if it takes long to reach an index.
 */
final class ReplicaLag {

  private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(3);

  private boolean hasCaughtUp;

  /** What the leader had committed at {@link #owedSinceNanos}; 0 if the replica owes nothing. */
  private long owedIndex;

  private long owedSinceNanos;

  boolean hasCaughtUp() {
    return hasCaughtUp;
  }

  /** Compares the replica with what its leader said just before. */
  void compare(long nowNanos, GroupStatus replica, long leaderCommit) {
    boolean isLate = nowNanos - owedSinceNanos > MOST_NANOS;
    if (replica.inDoubt()) {
      hasCaughtUp = false;
    } else if (replica.applied() >= leaderCommit) {
      hasCaughtUp = true;
      owedIndex = 0;
    } else if (replica.applied() >= owedIndex) {
      hasCaughtUp |= owedIndex != 0 && !isLate;
      owedIndex = leaderCommit;
      owedSinceNanos = nowNanos;
    } else if (isLate) {
      hasCaughtUp = false;
    }
  }

  /** It does not count now. When it counts again, it gets time to catch up. */
  void excuse() {
    hasCaughtUp = true;
    owedIndex = 0;
  }

  /** It does not hear its leader, so it must show again that it has caught up. */
  void loseTouch() {
    hasCaughtUp = false;
    owedIndex = 0;
  }
}
