package io.apexkv.sim.world;

import io.apexkv.kernel.base.LongQueue;
import io.apexkv.sim.plan.Plan;
import java.util.Arrays;

/**
 * Counts leader stalls that are long enough to reset the TTLs of leases and locks: a leader did not
 * run, commit, apply its log, or accept renewals. It times these conditions itself.
 */
public final class LeaderStalls {

  private static final long MIN_NANOS = 1_000_000_000L;
  private static final long NEVER = Long.MAX_VALUE;

  private final int groups;
  private final long stallNanos;

  // By node and group: the commit index, and the node's time at which it counts as stalled.
  private final long[][] commits;
  private final long[][] stallsAtNanos;

  /** By node and group: when blocked renewals count as a stall. */
  private final long[][] blockedAtNanos;

  /** By node and group: pairs of an unapplied commit index and the time of its commit. */
  private final LongQueue[][] unapplied;

  private long count;

  LeaderStalls(Plan plan) {
    groups = plan.cluster().groups();
    stallNanos = Math.max(MIN_NANOS, plan.cluster().timing().electionTimeoutNanos());
    blockedAtNanos = new long[plan.cluster().nodes() + 1][groups + 1];
    unapplied = new LongQueue[plan.cluster().nodes() + 1][groups + 1];
    for (LongQueue[] ofNode : unapplied) {
      Arrays.setAll(ofNode, group -> new LongQueue());
    }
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
      noteLag(unapplied[node][group], replica, nowNanos);
      count += replica.leads() && nowNanos >= blockedAtNanos[node][group] ? 1 : 0;
      blockedAtNanos[node][group] =
          replica.leads() && replica.blocksRenewals()
              ? Math.min(blockedAtNanos[node][group], nowNanos + stallNanos)
              : NEVER;
    }
  }

  private void noteLag(LongQueue queue, ReplicaView replica, long nowNanos) {
    if (!replica.leads()) {
      queue.clear();
      return;
    }
    count += !queue.isEmpty() && nowNanos - queue.get(1) >= stallNanos ? 1 : 0;
    queue.addLast(replica.commitIndex());
    queue.addLast(nowNanos);
    while (!queue.isEmpty() && queue.first() <= replica.appliedIndex()) {
      queue.removeFirst();
      queue.removeFirst();
    }
  }
}
