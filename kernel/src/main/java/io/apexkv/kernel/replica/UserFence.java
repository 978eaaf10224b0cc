package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;

/**
 * Fences a node that has missed a change of the users, because it was down, paused or partitioned.
 *
 * <p>Each frame between servers carries its sender's <i>minimum index</i>: that of a user table in
 * group 0's log. A receiver that has not applied it serves no client, so it reveals no newer data.
 * A forwarded request carries the index of its sender's users instead, and the leader refuses it if
 * that is below the minimum.
 *
 * <p>A table becomes the minimum only after a grace period, in which all healthy nodes apply it. A
 * refound may lose it. So a node does not pass on a peer's minimum, and forgets it once group 0's
 * leader has sent a lower one for a grace period.
 */
public final class UserFence {

  private final KernelClock clock;
  private final long graceNanos;

  /** The tables in their grace period, oldest first: its end, then the table's index. */
  private final LongQueue pending = new LongQueue();

  private long tableIndex;
  private long ownMinIndex;

  /** The highest index of group 0 that this node has applied. */
  private long reachedIndex;

  /** Whether this node's replica has lost the table, which the cluster may have lost too. */
  private boolean hasLostTable;

  /** The highest minimum of a peer. */
  private long peerMinIndex;

  private int leader;
  private long ledTerm;

  /** Since when group 0's leader has sent a lower minimum, and nobody this one. */
  private long withdrawnNanos = Long.MAX_VALUE;

  UserFence(KernelClock clock, Timing timing) {
    this.clock = clock;
    graceNanos = Timing.userGraceNanos(timing.electionTimeoutNanos());
  }

  /** Takes the {@link #peerMinIndex} from before a restart. */
  public void restore(long savedIndex) {
    peerMinIndex = Math.max(peerMinIndex, savedIndex);
  }

  /** Must be durable before the data that came with it. */
  public long peerMinIndex() {
    return peerMinIndex;
  }

  /** Until the table is read again, an index that covers it is the minimum. */
  void restarted(long savedIndex) {
    ownMinIndex = savedIndex;
  }

  /** The node has applied group 0 up to an index, and its newest table has that version. */
  void applied(long index, long version) {
    reachedIndex = Math.max(reachedIndex, index);
    hasLostTable = index < version;
    ownMinIndex = Math.min(ownMinIndex, version);
    if (version > tableIndex) {
      tableIndex = version;
      pending.addLast(clock.nowNanos() + graceNanos);
      pending.addLast(version);
    }
  }

  /** Sets the node that leads group 0; 0 if none is known. */
  void setLeader(int node) {
    leader = node;
  }

  /** This node leads group 0 up to date. When that begins, it has every table that was not lost. */
  void leads(long term) {
    if (term > ledTerm) {
      ledTerm = term;
      peerMinIndex = 0;
    }
  }

  /** Takes the minimum of a peer's frame. Returns whether the peers' minimum has changed. */
  public boolean heard(int peer, long minIndex) {
    if (minIndex < peerMinIndex) {
      if (peer != leader) {
        return false;
      }
      withdrawnNanos = Math.min(withdrawnNanos, clock.nowNanos());
      if (clock.nowNanos() - withdrawnNanos < graceNanos) {
        return false;
      }
    }
    boolean hasChanged = minIndex != peerMinIndex;
    peerMinIndex = minIndex;
    withdrawnNanos = Long.MAX_VALUE;
    return hasChanged;
  }

  /** The minimum for this node's frames. */
  public long minIndex() {
    while (!pending.isEmpty() && pending.first() <= clock.nowNanos()) {
      pending.removeFirst();
      ownMinIndex = pending.removeFirst();
    }
    return hasLostTable ? 0 : ownMinIndex;
  }

  /** The index for forwarded requests. Those of a fenced node all come from servers. */
  public long forwardIndex() {
    return Math.max(reachedIndex, peerMinIndex);
  }

  /** Whether a request with this {@link #forwardIndex} was authorized by an outdated table. */
  public boolean rejects(long forwardIndex) {
    return forwardIndex < Math.max(minIndex(), peerMinIndex);
  }

  boolean isFenced() {
    return peerMinIndex > reachedIndex;
  }

  public void audit() {
    for (int i = 2; i < pending.size(); i++) {
      Check.that(pending.get(i - 2) <= pending.get(i), "tables leave their grace period in order");
    }
    Check.that(
        pending.isEmpty() || pending.last() == tableIndex,
        "the newest table is the last to become the minimum");
  }
}
