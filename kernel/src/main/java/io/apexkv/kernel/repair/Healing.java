package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Repairs;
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
 * The repairs that replace a group's whole state, for all parts that find damage. They may be asked
 * for once the log is read.
 *
 * <pre>
 *   memory has the state           cover         Snapshots
 *   only other replicas have it    cover, lose   LostStates
 *   only other quorum copies do    refill        Refill
 * </pre>
 */
public final class Healing implements PeerReceiver {

  /** Where a snapshot comes from. */
  enum Source {
    MEMORY,
    PEER,
    /** Below level 2 no peer helps, and the caller has to halt. */
    NONE
  }

  private final KernelClock clock;
  private final Groups groups;
  private final Wal wal;
  private final Snapshots snapshots;
  private final LostStates states;
  private final Refill refill;
  private final HoleWatch holes;
  private final Repairs repairs;

  public Healing(
      KernelClock clock,
      Groups groups,
      Wal wal,
      Snapshots snapshots,
      LostStates states,
      Refill refill,
      HoleWatch holes,
      Repairs repairs) {
    this.repairs = repairs;
    this.clock = clock;
    this.groups = groups;
    this.wal = wal;
    this.snapshots = snapshots;
    this.states = states;
    this.refill = refill;
    this.holes = holes;
  }

  public HoleWatch holes() {
    return holes;
  }

  /** The log is read. A refill that the last boot has not ended begins again. */
  public void recovered() {
    if (wal.notes().hasLostCopies()) {
      refill();
    }
  }

  /**
   * Gets a snapshot that covers damaged entries, up to an index: from memory if they are applied.
   *
   * @param part as for {@link #lose}
   */
  public Source cover(DamagedPart part, long group, long index) {
    GroupView view = groups.group(group).view();
    if (index <= view.appliedIndex() && !view.isStateLost()) {
      snapshots.want(group, index);
      return Source.MEMORY;
    }
    return lose(part, group, index) ? Source.PEER : Source.NONE;
  }

  /**
   * Gives up the state of this node's replica, and gets another one from a peer. The local group is
   * refilled. Nothing of this is saved, so a later boot has to find the damage again.
   *
   * @param part is reported as stuck or repaired; the caller reports what it has found
   * @param index the last entry that the log cannot give; 0 if it can give all
   * @return false below level 2, where the caller has to halt
   */
  public boolean lose(DamagedPart part, long group, long index) {
    if (!wal.notes().isAtLevel2()) {
      return false;
    }
    Group replica = groups.group(group);
    if (replica.view().replica() == 0) {
      return true;
    }
    SnapshotHeader newest = snapshots.newest(group);
    if (group == Config.LOCAL_GROUP) {
      refill.begin(replica, newest == null ? 0 : newest.index());
    }
    states.add(part, replica);
    replica.stateLoss().begin(clock.nowNanos(), index);
    snapshots.lose(group, replica.view().firstIndex());
    return true;
  }

  /** A replica needs a damaged table. If it is the only one, it serves all other keys meanwhile. */
  public void tableDamaged(long group) {
    if (group != Config.LOCAL_GROUP
        && groups.group(group).view().configuration().rows().size() == 1) {
      repairs.stuck(DamagedPart.TABLE, group);
    } else {
      lose(DamagedPart.TABLE, group, 0);
    }
  }

  /** Asks the peers for a snapshot that makes all entries of a replica needless. */
  public void askPast(GroupView view) {
    long index = view.lastIndex();
    states.ask(view, new StateWanted(view.group(), index, view.termAt(index), false));
  }

  /**
   * The local group has lost writes, and a later boot may not be able to tell.
   *
   * @return as {@link #lose}
   */
  public boolean refill() {
    if (!wal.notes().isAtLevel2()) {
      return false;
    }
    // Its first term is in the superblock before it takes a write.
    boolean exists = groups.find(Config.LOCAL_GROUP) != null;
    wal.notes().saveLostCopies(exists);
    return !exists || lose(DamagedPart.LOCAL_GROUP, Config.LOCAL_GROUP, 0);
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

  /** Entries were applied, and the log is neither staged yet nor ending. */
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
