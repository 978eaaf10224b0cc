package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.LongQueue;

/**
 * Fences a node that has missed a change of the users, because it was down, paused or partitioned.
 *
 * <p>Each frame between servers carries its sender's <i>minimum index</i>: that of a user table in
 * group 0's log. A receiver that has not applied it serves no client, so it reveals no newer data.
 * A forwarded request carries its sender's applied index instead, and the leader refuses it if that
 * is below the minimum.
 *
 * <p>A table becomes the minimum only after a grace period, in which all healthy nodes apply it. A
 * node does not pass on a peer's minimum, so one that a refound has lost does not live on.
 */
public final class UserFence {

  private final KernelClock clock;
  private final long graceNanos;

  /** The tables in their grace period, oldest first: its end, then the table's index. */
  private final LongQueue pending = new LongQueue();

  private boolean isEnabled;
  private long tableIndex;
  private long ownMinIndex;

  /** The highest index of group 0 that this node has applied. */
  private long reachedIndex;

  /** Whether this node's replica has lost the table, which the cluster may have lost too. */
  private boolean hasLostTable;

  /** The highest minimum of a peer, and when a frame last had it. */
  private long peerMinIndex;

  private long peerMinNanos;

  UserFence(KernelClock clock, Timing timing) {
    this.clock = clock;
    graceNanos = Timing.userGraceNanos(timing.electionTimeoutNanos());
  }

  /** The cluster's level allows indexes in frames. */
  public void enable() {
    isEnabled = true;
  }

  /** Until the table is read again, an index that covers it is the minimum. */
  void restarted(long savedIndex) {
    ownMinIndex = isEnabled ? savedIndex : 0;
  }

  /** The node has applied group 0 up to an index, and its newest table has that version. */
  void applied(long index, long version) {
    reachedIndex = Math.max(reachedIndex, index);
    hasLostTable = index < version;
    ownMinIndex = Math.min(ownMinIndex, version);
    if (isEnabled && version > tableIndex) {
      tableIndex = version;
      pending.addLast(clock.nowNanos() + graceNanos);
      pending.addLast(version);
    }
  }

  /** The node has all that group 0's leader has committed. */
  void caughtUp() {
    if (clock.nowNanos() - peerMinNanos >= graceNanos) {
      peerMinIndex = 0;
    }
  }

  /** Takes the minimum of a peer's frame. Returns whether it is higher than the earlier ones. */
  public boolean heard(long minIndex) {
    boolean isHigher = minIndex > peerMinIndex;
    if (minIndex >= peerMinIndex) {
      peerMinIndex = minIndex;
      peerMinNanos = clock.nowNanos();
    }
    return isHigher;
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
    return Math.max(isEnabled ? reachedIndex : 0, peerMinIndex);
  }

  /** Whether a request with this {@link #forwardIndex} was authorized by an outdated table. */
  public boolean rejects(long forwardIndex) {
    return forwardIndex < Math.max(minIndex(), peerMinIndex);
  }

  boolean isFenced() {
    return peerMinIndex > reachedIndex;
  }
}
