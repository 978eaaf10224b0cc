package io.apexkv.sim.world;

import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.sim.plan.ExtraWork;
import io.apexkv.sim.plan.Plan;

/**
 * Counts when a leader did not run, commit, or end an entry with history for so long that leases
 * and locks get fresh time. It looks at the leaders from outside, and does not take their word for
 * it.
 */
public final class LeaderStalls {

  private static final long LEAST_NANOS = 1_000_000_000L;
  private static final long NEVER = Long.MAX_VALUE;

  /** The partitions that give fresh time: none below level 2. */
  private final int groups;

  private final long stallNanos;
  private final boolean hasHistory;

  // By node and group: the commit index, and the node's time at which it has stood for too long.
  private final long[][] commits;
  private final long[][] stallsAtNanos;

  // By node: the last entry of group 1 that it has applied, and since when it is inside the next.
  private final long[] applied;
  private final long[] insideSinceNanos;

  private long count;

  LeaderStalls(Plan plan) {
    groups = plan.level() >= ClusterLevel.TWO ? plan.cluster().groups() : 0;
    stallNanos = Math.max(LEAST_NANOS, plan.cluster().timing().electionTimeoutNanos());
    applied = new long[plan.cluster().nodes() + 1];
    insideSinceNanos = new long[applied.length];
    hasHistory = groups > 0 && plan.workload().activities().contains(ExtraWork.HISTORY);
    commits = new long[plan.cluster().nodes() + 1][groups + 1];
    stallsAtNanos = new long[plan.cluster().nodes() + 1][groups + 1];
  }

  /** It grows with each stall, also at its end. */
  public long count() {
    return count;
  }

  /** A process has not run for so long. */
  void missed(Subject subject, long missedNanos) {
    for (int group = 1; group <= groups; group++) {
      count += missedNanos >= stallNanos && subject.replica(group).leads() ? 1 : 0;
    }
  }

  /** A process has ended a batch, at this time of its own clock. */
  void flushed(int node, Subject subject, long nowNanos) {
    for (int group = 1; group <= groups; group++) {
      ReplicaView replica = subject.replica(group);
      long commit = replica.commitIndex();
      long atNanos = stallsAtNanos[node][group];
      count += replica.leads() && nowNanos >= atNanos ? 1 : 0;
      if (!replica.leads() || commit == replica.lastIndex()) {
        atNanos = NEVER;
      } else if (atNanos == NEVER || commit != commits[node][group]) {
        atNanos = nowNanos + stallNanos;
      }
      stallsAtNanos[node][group] = atNanos;
      commits[node][group] = commit;
    }
    if (hasHistory) {
      noteLongEntry(node, subject.replica(1), nowNanos);
    }
  }

  private void noteLongEntry(int node, ReplicaView replica, long nowNanos) {
    if (!replica.isInsideEntry()) {
      applied[node] = -1;
    } else if (applied[node] != replica.appliedIndex()) {
      applied[node] = replica.appliedIndex();
      insideSinceNanos[node] = nowNanos;
    } else if (replica.leads() && nowNanos - insideSinceNanos[node] >= stallNanos) {
      count++;
    }
  }
}
