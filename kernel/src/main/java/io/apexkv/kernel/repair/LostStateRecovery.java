package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.StallDetector;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.StateLoss;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import io.apexkv.kernel.wire.StateWanted;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Requests snapshots for local replicas whose {@linkplain StateLoss state is lost}, and offers
 * snapshots to peers that have lost theirs. The first offer is fetched like a leader's.
 *
 * <p>Requests go to all connected servers, repeatedly. Neither the group's configuration nor the
 * map can be used, because either may be what was lost.
 */
public final class LostStateRecovery implements PeerReceiver {

  private static final int ROUNDS_IN_TIMEOUT = 4;

  /** Corruption that is repaired once its replica has loaded a peer's snapshot. */
  private record Loss(DamagedPart part, Group group, StallDetector stallDetector) {}

  /** Learns the progress of other replicas from their messages in the current term. */
  public interface Observer {
    /** The peer has a durable snapshot with exactly this index. */
    default void peerHas(long group, int peer, long index) {}

    /** The peer needs a snapshot to get past this committed entry. */
    default void peerLacks(long group, int peer, long index) {}
  }

  private final List<Observer> observers = new ArrayList<>();
  private final Knobs knobs;
  private final int node;
  private final Timing timing;
  private final KernelClock clock;
  private final Groups groups;
  private final Snapshots snapshots;
  private final Transfers transfers;
  private final Outbox outbox;
  private final RepairTracker repairs;

  /** In the order in which they are asked for. */
  private final ArrayDeque<Loss> losses = new ArrayDeque<>();

  private long roundAtNanos = TimerQueue.NONE;
  private boolean wasFetching;

  public LostStateRecovery(
      Config config,
      KernelClock clock,
      Groups groups,
      Snapshots snapshots,
      Transfers transfers,
      Outbox outbox,
      RepairTracker repairs) {
    knobs = config.knobs();
    node = config.node();
    timing = config.timing();
    this.clock = clock;
    this.groups = groups;
    this.snapshots = snapshots;
    this.transfers = transfers;
    this.outbox = outbox;
    this.repairs = repairs;
  }

  public void observe(Observer observer) {
    observers.add(observer);
  }

  // The requesting side.

  /** Each scrub finds the same corruption again, which must not reset the stall detector. */
  void add(DamagedPart part, Group group) {
    boolean isKnown = false;
    for (Loss loss : losses) {
      isKnown |= loss.part == part && loss.group == group;
    }
    if (!isKnown) {
      StallDetector stallDetector = new StallDetector(timing);
      stallDetector.reset(clock.nowNanos());
      losses.add(new Loss(part, group, stallDetector));
    }
    roundAtNanos = clock.nowNanos();
  }

  void flush(long nowNanos) {
    if (losses.isEmpty()) {
      return;
    }
    Check.that(roundAtNanos != TimerQueue.NONE, "a lost state is asked for again");
    boolean isFetching = transfers.isFetching(nowNanos);
    if (nowNanos >= roundAtNanos || (wasFetching && !isFetching)) {
      round(nowNanos, isFetching);
    }
    wasFetching = isFetching;
  }

  private void round(long nowNanos, boolean isFetching) {
    losses.removeIf(this::reportIfOver);
    for (Loss loss : losses) {
      boolean canProgress =
          isFetching || !loss.group.stateLoss().isLost() || loss.group.leaderNode() != 0;
      boolean isStuck = loss.stallDetector.isStuck(nowNanos, canProgress);
      loss.group.stateLoss().setStuck(isStuck);
      if (isStuck && !isLocal(loss)) {
        repairs.stuck(loss.part, loss.group.view().group());
      }
    }
    for (int i = 0; i < losses.size() && knobs.allows(Knob.REPAIR_ROUND_GROUPS, i); i++) {
      Loss loss = losses.removeFirst();
      losses.addLast(loss);
      if (loss.group.stateLoss().isLost() && !isLocal(loss)) {
        ask(loss.group);
      }
    }
    long pauseNanos = timing.electionTimeoutNanos() / ROUNDS_IN_TIMEOUT;
    roundAtNanos = losses.isEmpty() ? TimerQueue.NONE : nowNanos + pauseNanos;
  }

  /** The local group gets its next state from {@link QuorumRebuild}. */
  private static boolean isLocal(Loss loss) {
    return loss.group.view().group() == Config.LOCAL_GROUP;
  }

  private boolean reportIfOver(Loss loss) {
    boolean isOver = groups.isDropped(loss.group) || !loss.group.view().isLoading();
    // These two are repaired later, and report that themselves.
    if (isOver && loss.part != DamagedPart.SNAPSHOT && loss.part != DamagedPart.LOCAL_GROUP) {
      repairs.repaired(loss.part, loss.group.view().group());
    }
    return isOver;
  }

  private void ask(Group group) {
    GroupView view = group.view();
    long index = group.stateLoss().wantedIndex();
    StateWanted wanted =
        new StateWanted(
            view.group(), index, view.termAt(index), group.stateLoss().isWantedCommitted());
    ask(view, wanted);
  }

  /** Asks all connected servers once. */
  void ask(GroupView view, StateWanted wanted) {
    for (int peer : outbox.peers()) {
      int body = begin(peer, PeerFrame.STATE_WANTED, view, StateWanted.BYTES);
      if (body >= 0) {
        wanted.encode(outbox.buffer(), body);
        outbox.end(StateWanted.BYTES);
      }
    }
  }

  /** Begins a frame only if its term is durable. */
  private int begin(int peer, int kind, GroupView view, int bodyBytes) {
    return view.durableTerm() == view.term()
        ? outbox.begin(peer, kind, 0, node, peer, view.term(), bodyBytes)
        : Outbox.NO_ROOM;
  }

  long nextDeadlineNanos() {
    return roundAtNanos;
  }

  /** Takes STATE_WANTED and STATE_OFFER. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    int body = offset + PeerFrame.HEADER_BYTES;
    int bodyBytes = length - PeerFrame.HEADER_BYTES;
    long term = PeerFrame.term(buffer, offset);
    if (PeerFrame.kind(buffer, offset) == PeerFrame.STATE_WANTED) {
      StateWanted wanted = StateWanted.decode(buffer, body, bodyBytes, term);
      return wanted == null ? FrameError.BODY : onWanted(nowNanos, peer, term, wanted);
    }
    SnapshotHeader header =
        SnapshotOffer.valid(buffer, body, bodyBytes, term)
            ? SnapshotHeader.decode(buffer, body + SnapshotOffer.HEADER_AT)
            : null;
    if (header == null) {
      return FrameError.BODY;
    }
    Group group = replicaOf(header.group());
    if (group != null && term == group.view().term()) {
      observers.forEach(each -> each.peerHas(header.group(), peer, header.index()));
    }
    if (group != null && isWanted(group, header)) {
      if (!group.stateLoss().hearTerm(nowNanos, term)) {
        return FrameError.TERM;
      }
      transfers.offered(nowNanos, header.group(), peer, buffer, body, bodyBytes);
    }
    return null;
  }

  private boolean isWanted(Group group, SnapshotHeader header) {
    return group.stateLoss().isEndedBy(header.index(), header.term())
        || groups.lacks(header.group(), header.index(), header.term());
  }

  private @Nullable Group replicaOf(long id) {
    Group group = id == Config.LOCAL_GROUP ? null : groups.find(id);
    return group == null || group.view().replica() == 0 ? null : group;
  }

  // The offering side.

  private @Nullable FrameError onWanted(long nowNanos, int peer, long term, StateWanted wanted) {
    Group group = replicaOf(wanted.group());
    if (group == null || group.stateLoss().isLost()) {
      return null;
    }
    if (!group.stateLoss().hearTerm(nowNanos, term)) {
      return FrameError.TERM;
    }
    if (wanted.isCommitted()) {
      group.stateLoss().hearCommitted(wanted.index(), wanted.term());
    }
    GroupView view = group.view();
    if (wanted.isCommitted() && term == view.term()) {
      observers.forEach(each -> each.peerLacks(wanted.group(), peer, wanted.index()));
    }
    SnapshotHeader newest = snapshots.newest(wanted.group());
    long applied = view.appliedIndex();
    if (newest != null && wanted.isMetBy(newest.index(), newest.term())) {
      offer(peer, view);
    } else if (applied > 0 && wanted.isMetBy(applied, view.termAt(applied))) {
      snapshots.want(wanted.group(), Math.clamp(wanted.index(), 1, applied));
    }
    return null;
  }

  private void offer(int peer, GroupView view) {
    long group = view.group();
    int bytes = transfers.offerBytes(group);
    int body =
        snapshots.files().isDamaged(group) || transfers.hasCorruptTables(group)
            ? Outbox.NO_ROOM
            : begin(peer, PeerFrame.STATE_OFFER, view, bytes);
    if (body >= 0) {
      transfers.putOffer(group, outbox.buffer(), body);
      SnapshotOffer.putCommit(outbox.buffer(), body, 0);
      outbox.end(bytes);
    }
  }
}
