package io.apexkv.kernel.backup;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;

/**
 * One attempt to find a consistent cut, by a double collect. A <i>collect</i> sends PAUSE_WRITES to
 * all leaders and waits for all answers. If two collects in a row show the same writes, all
 * applied, then the leaders had those states together between the two. Writes then resume, and each
 * leader must prove by a later ReadIndex round that it had not been deposed.
 *
 * <p>Ticks do not count as writes, so a cut may include expiries up to the second collect. Time
 * only decides when to give up.
 */
public final class CutSearch {
  private static final long CONFIRM_TIMEOUT_NANOS = 3_000_000_000L;

  private enum Phase {
    /** Checks that every group has a leader, before any write waits. */
    PROBING,
    PAUSING,
    CONFIRMING,
    /** The attempt has failed, and one more collect resumes the writes. */
    ABORTING,
    FOUND,
    FAILED
  }

  private final int groups;
  private final int maxPauseMillis;
  private Phase phase = Phase.PROBING;
  private long sinceNanos;
  private int pausedCollects;
  private String problem = "";

  /** The previous collect; from {@link Phase#CONFIRMING} on, the cut. */
  private List<LeaderPosition> candidate = List.of();

  public CutSearch(int groups, int maxPauseMillis) {
    this.groups = groups;
    this.maxPauseMillis = maxPauseMillis;
  }

  public boolean needsCollect() {
    return phase != Phase.FOUND && phase != Phase.FAILED;
  }

  /** The payload of the next collect's requests. */
  public int pauseMillis() {
    return phase == Phase.PAUSING ? maxPauseMillis : 0;
  }

  /** The positions of the cut in group order; null unless the attempt has succeeded. */
  public @Nullable List<LeaderPosition> cut() {
    return phase == Phase.FOUND ? candidate : null;
  }

  /** Why the attempt has failed. */
  public String problem() {
    return problem;
  }

  /** Takes the rows of all nodes that answered a collect. */
  public void collected(long nowNanos, List<LeaderPosition> rows) {
    List<LeaderPosition> leaders = phase == Phase.ABORTING ? null : newestLeaders(rows);
    if (leaders == null) {
      phase = phase == Phase.PAUSING ? Phase.ABORTING : Phase.FAILED;
    } else if (phase == Phase.PROBING) {
      phase = Phase.PAUSING;
      sinceNanos = nowNanos;
      candidate = leaders;
    } else if (phase == Phase.PAUSING) {
      compare(nowNanos, leaders);
    } else {
      confirm(nowNanos, leaders);
    }
  }

  /** One row for each group, or null. */
  private @Nullable List<LeaderPosition> newestLeaders(List<LeaderPosition> rows) {
    LongMap<LeaderPosition> newest = new LongMap<>();
    for (LeaderPosition row : rows) {
      LeaderPosition rival = newest.get(row.group());
      if (rival == null || rival.term() < row.term()) {
        newest.put(row.group(), row);
      }
    }
    List<LeaderPosition> leaders = new ArrayList<>();
    for (int group = 1; group <= groups; group++) {
      LeaderPosition leader = newest.get(group);
      if (leader == null) {
        problem = "no leader of group " + group + " answered";
        return null;
      }
      leaders.add(leader);
    }
    return leaders;
  }

  private void compare(long nowNanos, List<LeaderPosition> leaders) {
    int stable = 0;
    while (stable < groups && isStable(candidate.get(stable), leaders.get(stable))) {
      stable++;
    }
    candidate = leaders;
    if (stable == groups) {
      phase = Phase.CONFIRMING;
      sinceNanos = nowNanos;
    } else if (++pausedCollects > 1 && nowNanos - sinceNanos > maxPauseMillis * 1_000_000L) {
      phase = Phase.ABORTING;
      problem =
          "the writes of group " + (stable + 1) + " did not drain in " + maxPauseMillis + " ms";
    }
  }

  private static boolean isStable(LeaderPosition first, LeaderPosition second) {
    return second.lastWriteIndex() != LeaderPosition.BUSY
        && first.term() == second.term()
        && first.lastWriteIndex() == second.lastWriteIndex();
  }

  private void confirm(long nowNanos, List<LeaderPosition> leaders) {
    for (int i = 0; i < groups; i++) {
      LeaderPosition then = candidate.get(i);
      LeaderPosition now = leaders.get(i);
      boolean isDeposed = now.term() != then.term();
      if (isDeposed
          || now.confirmedRound() <= then.sentRound()
          || now.appliedVersion() < then.version()) {
        if (isDeposed || nowNanos - sinceNanos > CONFIRM_TIMEOUT_NANOS) {
          phase = Phase.FAILED;
          problem = "no quorum confirmed the leader of group " + then.group();
        }
        return;
      }
      Check.that(
          now.confirmedRound() > then.confirmedRound(), "a quorum has answered since the cut");
    }
    phase = Phase.FOUND;
  }
}
