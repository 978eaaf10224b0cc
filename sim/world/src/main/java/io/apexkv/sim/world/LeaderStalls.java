package io.apexkv.sim.world;

import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;

/**
 * Counts leader stalls that are long enough to reset the TTLs of leases and locks: a leader did not
 * run, commit, or finish an MVCC entry. It observes leaders from outside, ignoring their own
 * reports.
 */
public final class LeaderStalls {

  private static final long MIN_NANOS = 1_000_000_000L;
  private static final long NEVER = Long.MAX_VALUE;

  /** The number of partitions that reset TTLs after a stall: none below level 2. */
  private final int groups;

  private final long stallNanos;
  private final boolean hasHistory;

  // By node and group: the commit index, and the node's time at which it counts as stalled.
  private final long[][] commits;
  private final long[][] stallsAtNanos;

  // By node: the applied index of group 1, and when the node began to apply the next entry.
  private final long[] applied;
  private final long[] insideSinceNanos;

  private long count;

  LeaderStalls(Plan plan) {
    groups = plan.level() >= ClusterLevel.TWO ? plan.cluster().groups() : 0;
    stallNanos = Math.max(MIN_NANOS, plan.cluster().timing().electionTimeoutNanos());
    applied = new long[plan.cluster().nodes() + 1];
    insideSinceNanos = new long[applied.length];
    hasHistory = groups > 0 && plan.workload().activities().contains(ExtraWorkload.HISTORY);
    commits = new long[plan.cluster().nodes() + 1][groups + 1];
    stallsAtNanos = new long[plan.cluster().nodes() + 1][groups + 1];
  }

  /** A counter that increases during each stall, and at its end. */
  public long count() {
    return count;
  }

  /** Records that a process did not run for {@code missedNanos}. */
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
