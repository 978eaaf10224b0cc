package io.apexkv.kernel.service;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Group;

/**
 * Whether a leader lacks room for a write that it will soon have: when disks and followers have
 * caught up, or when a snapshot is written. Such a write waits among the {@link HeldRequests}.
 *
 * <p>Full memory and full disks are no congestion. Waiting does not end them, so the leader refuses
 * at once. It does the same when room has been lacking for as long as a write may wait.
 */
final class Congestion {

  /** An entry has at most so many bytes more than its request, unless it is a transaction. */
  private static final int ENTRY_BYTES = 128;

  private static final long HAS_ROOM = Long.MAX_VALUE;

  private final Group raft;
  private final ServiceContext context;

  /** Shorter than the time for which a peer waits for an answer, so that it hears of a refusal. */
  final long patienceNanos;

  /** Until when writes wait for the room that is lacking now. */
  private long untilNanos = HAS_ROOM;

  Congestion(Group raft, ServiceContext context) {
    this.raft = raft;
    this.context = context;
    patienceNanos = context.config.timing().patienceNanos() / 4 * 3;
  }

  /**
   * Whether a write should wait whose request has so many bytes.
   *
   * @param isPaced false if it waits only for room, and no longer for the {@link LogPace}
   */
  boolean holds(int bytes, boolean isPaced) {
    if (!raft.leadsUpToDate()
        || raft.view().group() == ClusterMap.GROUP
        || context.state != NodeState.SERVING) {
      untilNanos = HAS_ROOM;
      return false;
    }
    if (hasRoom(bytes)) {
      untilNanos = HAS_ROOM;
      return isPaced && context.pace.isAhead(context.nowNanos);
    }
    untilNanos = Math.min(untilNanos, context.nowNanos + patienceNanos);
    return context.nowNanos < untilNanos
        && !raft.view().isStalled()
        && !context.snapshots.waitsForRoom();
  }

  private boolean hasRoom(int bytes) {
    return !context.logFull(raft.view().group(), true)
        && context.admission.mayAcceptAny(bytes)
        && raft.hasRoom(bytes + ENTRY_BYTES);
  }
}
