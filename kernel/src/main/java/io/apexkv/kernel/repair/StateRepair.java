package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.StateWanted;
import java.nio.ByteBuffer;

/**
 * The entry point for repairs that replace a group's whole state. Any component that finds
 * corruption may call it, once the log is read.
 *
 * <pre>
 *   memory has the state           cover                 Snapshots
 *   only other replicas have it    cover, discardState   LostStateRecovery
 *   only other quorum copies do    refill                QuorumRebuild
 * </pre>
 */
public final class StateRepair implements PeerReceiver {

  /** Where a snapshot comes from. */
  enum Source {
    MEMORY,
    PEER
  }

  private final KernelClock clock;
  private final Groups groups;
  private final Wal wal;
  private final Snapshots snapshots;
  private final LostStateRecovery states;
  private final QuorumRebuild refill;
  private final LogHoleMonitor holes;

  public StateRepair(
      KernelClock clock,
      Groups groups,
      Wal wal,
      Snapshots snapshots,
      LostStateRecovery states,
      QuorumRebuild refill,
      LogHoleMonitor holes) {
    this.clock = clock;
    this.groups = groups;
    this.wal = wal;
    this.snapshots = snapshots;
    this.states = states;
    this.refill = refill;
    this.holes = holes;
  }

  public LogHoleMonitor holes() {
    return holes;
  }

  /** Called once the log is read. Restarts a refill that the last boot did not finish. */
  public void recovered() {
    if (wal.notes().hasLostCopies()) {
      refill();
    }
  }

  /**
   * Gets a snapshot that covers damaged entries, up to an index: from memory if they are applied.
   *
   * @param part as for {@link #discardState}
   */
  public Source cover(DamagedPart part, long group, long index) {
    GroupView view = groups.group(group).view();
    if (index <= view.appliedIndex() && !view.isStateLost()) {
      snapshots.want(group, index);
      return Source.MEMORY;
    }
    discardState(part, group, index);
    return Source.PEER;
  }

  /**
   * Discards the local replica's state, and fetches a peer's. The local group is refilled instead.
   * None of this is persisted, so a later boot has to find the corruption again.
   *
   * @param part is reported as stuck or repaired; the caller reports what it has found
   * @param index the last unreadable log entry; 0 if all are readable
   */
  public void discardState(DamagedPart part, long group, long index) {
    Group replica = groups.group(group);
    if (replica.view().replica() == 0) {
      return;
    }
    SnapshotHeader newest = snapshots.newest(group);
    if (group == Config.LOCAL_GROUP) {
      refill.begin(replica, newest == null ? 0 : newest.index());
    }
    states.add(part, replica);
    replica.stateLoss().begin(clock.nowNanos(), index);
    snapshots.lose(group, replica.view().firstIndex());
  }

  /** Asks the peers for a snapshot that covers a replica's next entry, which is committed. */
  void requestSnapshotPastNextEntry(GroupView view) {
    long index = view.appliedIndex() + 1;
    boolean isCommitted = index <= Math.min(view.commitIndex(), view.durableIndex());
    states.ask(view, new StateWanted(view.group(), index, view.termAt(index), isCommitted));
  }

  /** Asks which peers have a snapshot that covers an entry that this replica has applied. */
  void requestOffers(GroupView view, long index) {
    states.ask(view, new StateWanted(view.group(), index, view.termAt(index), false));
  }

  /** Asks the peers for a snapshot that supersedes a replica's whole log. */
  public void requestSnapshotPastLog(GroupView view) {
    long index = view.lastIndex();
    states.ask(view, new StateWanted(view.group(), index, view.termAt(index), false));
  }

  /** See {@link QuorumRebuild#prepareLogTruncation}. */
  boolean prepareLogTruncation(boolean isMapCurrent) {
    return refill.prepareLogTruncation(isMapCurrent);
  }

  /** Rebuilds the local group after it lost writes, which a later boot might not detect. */
  public void refill() {
    // Its first term is in the superblock before it takes a write.
    boolean exists = groups.find(Config.LOCAL_GROUP) != null;
    wal.notes().saveLostCopies(exists);
    if (exists) {
      discardState(DamagedPart.LOCAL_GROUP, Config.LOCAL_GROUP, 0);
    }
  }

  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    if (groups.isDrained()) {
      return null;
    }
    int kind = PeerFrame.kind(buffer, offset);
    boolean isOfState = kind == PeerFrame.STATE_WANTED || kind == PeerFrame.STATE_OFFER;
    return (isOfState ? states : refill).accept(nowNanos, peer, buffer, offset, length);
  }

  /** Runs after entries are applied and before the log is staged, except during shutdown. */
  public void flush(long nowNanos) {
    refill.flush(nowNanos);
    states.flush(nowNanos);
    holes.flush(nowNanos);
  }

  public long nextDeadlineNanos() {
    return groups.isDrained()
        ? Long.MAX_VALUE
        : Math.min(states.nextDeadlineNanos(), refill.nextDeadlineNanos());
  }
}
