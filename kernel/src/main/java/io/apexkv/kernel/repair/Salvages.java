package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.StallDetector;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.StateLoss;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.state.Salvage;
import io.apexkv.kernel.state.Salvage.Decision;
import io.apexkv.kernel.state.SnapshotRecovery;
import io.apexkv.kernel.store.DamagedRange;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.kernel.wire.SalvageCounts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Drives the {@link Salvage} entries of a node's replicas.
 *
 * <ol>
 *   <li>The named replica gives its ranges up as soon as the entry and its barrier are committed,
 *       because an earlier entry may be blocked on them. It saves no snapshot until it has applied
 *       the entry, so a crash undoes everything.
 *   <li>Every other replica stops before the entry, and keeps its state until it gets that
 *       snapshot.
 *   <li>All wait at the barrier until a quorum has the snapshot. Only then do clients see results.
 * </ol>
 *
 * <p>If no snapshot comes, a replica reports the ranges as lost again, and can propose an entry
 * that takes over. It computes its own result only if a quorum lacks the first result. The two
 * quorums intersect, so no client has seen the result that is replaced.
 */
public final class Salvages implements Salvage.Arbiter, LostStateRecovery.Observer {
  /** A SALVAGE entry whose barrier the local replica has not passed. */
  private static final class Pending {
    final GroupService service;
    final long index;
    final long term;
    final Salvage salvage;
    final StallDetector stall;

    // The peers that have reported, in one term, that they have or lack the entry's result.
    final Set<Integer> holders = new TreeSet<>();
    final Set<Integer> lacking = new TreeSet<>();
    long reportTerm;

    boolean hasGivenUp;
    boolean awaitsSnapshot;

    Pending(GroupService service, long index, Salvage salvage, Timing timing) {
      this.service = service;
      this.index = index;
      this.salvage = salvage;
      term = view().termAt(index);
      stall = new StallDetector(timing);
    }

    GroupView view() {
      return service.raft().view();
    }

    boolean isCommitted() {
      return index < view().commitIndex() && view().termAt(index + 1) == term;
    }

    void dropOldReports() {
      if (reportTerm != view().term()) {
        reportTerm = view().term();
        holders.clear();
        lacking.clear();
      }
    }

    /** Whether these peers and the local replica are a quorum. */
    boolean isQuorumWith(Set<Integer> peers) {
      dropOldReports();
      List<Integer> others = new ArrayList<>();
      for (Configuration.Row row : view().configuration().rows()) {
        if (row.replica() != view().replica() && !peers.contains(row.server())) {
          others.add(row.server());
        }
      }
      return LostMajority.survives(view().configuration().rows(), others);
    }
  }

  private final Timing timing;
  private final KernelClock clock;
  private final Groups groups;
  private final LsmStore lsm;
  private final Snapshots snapshots;
  private final GroupServices services;
  private final Transfers transfers;
  private final StateRepair states;

  private final List<Pending> entries = new ArrayList<>();
  private long roundAtNanos;

  /** By group: the last snapshot salvage since the start. */
  private final LongMap<SnapshotRecovery> recoveries = new LongMap<>();

  public Salvages(
      Timing timing,
      KernelClock clock,
      Groups groups,
      LsmStore lsm,
      Snapshots snapshots,
      GroupServices services,
      Transfers transfers,
      StateRepair states) {
    this.transfers = transfers;
    this.timing = timing;
    this.clock = clock;
    this.groups = groups;
    this.lsm = lsm;
    this.snapshots = snapshots;
    this.services = services;
    this.states = states;
  }

  /** Appends an entry and its barrier on a leader; false if the log does not take both. */
  public boolean propose(GroupService group, Salvage salvage) {
    if (!append(group, salvage)) {
      return false;
    }
    if (!append(group, salvage.barrier())) {
      group.raft().stateLoss().stepDown(clock.nowNanos()); // no entry may take the barrier's place
      return false;
    }
    track(group, group.raft().view().lastIndex() - 1, salvage);
    return true;
  }

  private static boolean append(GroupService group, Salvage salvage) {
    return group.gate().appendTick(proposal(salvage));
  }

  private static Proposal proposal(Salvage salvage) {
    ByteBuffer payload = salvage.encode();
    return new Proposal().set(EntryCodec.SALVAGE, payload, 0, payload.capacity());
  }

  /**
   * The {@link GroupReport#SALVAGEABLE} flags of a replica; 0 if {@link #refound} can't help it.
   */
  public int snapshotFlags(GroupService group) {
    SnapshotHeader header = snapshots.files().latest(group.number());
    StateLoss state = group.raft().stateLoss();
    if (header == null
        || !state.isLost()
        || !state.canReplayAfter(replayIndex(group, header))
        || snapshots.isWriting(group.number())) {
      return 0;
    }
    boolean isComplete =
        replayIndex(group, header) == header.index()
            && snapshots.files().hasSalvageMetadata(group.number())
            && snapshots.files().latestPayloadBytes(group.number()) == header.payloadBytes();
    return GroupReport.SALVAGEABLE
        | GroupReport.ENDS_STALE_LOCKS
        | (isComplete ? 0 : GroupReport.INCOMPLETE);
  }

  private static long replayIndex(GroupService group, SnapshotHeader header) {
    return Math.max(header.index(), group.raft().view().firstIndex() - 1);
  }

  /**
   * Refounds a group on the readable part of a snapshot, with an entry that gives up all ranges.
   * Replayed entries may get other results, so their versions are invalidated.
   *
   * <p>If the log is corrupt too, refounding destroys the evidence that its tail is lost. So a NOOP
   * of the new term precedes the entry, and a salvage that is repeated after a crash finds it.
   *
   * @return null, or why it is refused
   */
  public @Nullable String refound(
      GroupService group, long term, boolean keepsOlderValues, int maxValueBytes) {
    SnapshotHeader header = Objects.requireNonNull(snapshots.files().latest(group.number()));
    GroupView view = group.raft().view();
    Salvage all = new Salvage(view.replica(), List.of(KeySpan.ALL));
    long index = view.firstHole() != 0 ? view.firstHole() : view.lastIndex() + 1;
    List<Proposal> proposals = new ArrayList<>(List.of(proposal(all), proposal(all.barrier())));
    if (view.firstHole() != 0 || view.isInDoubt()) {
      proposals.addFirst(new Proposal());
      index++;
    }
    group.raft().recovery().logTime(header.logTimeMillis());
    String refusal =
        group
            .raft()
            .rescue()
            .refound(
                clock.nowNanos(),
                clock.wallMillis(),
                term,
                header.index() + header.versionOffset(),
                proposals);
    if (refusal == null) {
      group.raft().stateLoss().endBySalvage(replayIndex(group, header), index);
      SnapshotRecovery recovery =
          new SnapshotRecovery(group.state(), index, keepsOlderValues, maxValueBytes);
      recoveries.put(group.number(), recovery);
      snapshots.salvage(group.number(), replayIndex(group, header), index, recovery);
      track(group, index, all).hasGivenUp = true;
    }
    return refusal;
  }

  /** The counts of a group's last {@link #refound}; null if there was none since the start. */
  public @Nullable SalvageCounts counts(long group) {
    SnapshotRecovery recovery = recoveries.get(group);
    return recovery == null ? null : recovery.counts();
  }

  private Pending track(GroupService service, long index, Salvage salvage) {
    for (Pending each : entries) {
      if (each.service == service && each.index == index && !isOver(each)) {
        return each;
      }
    }
    Pending entry = new Pending(service, index, salvage, timing);
    entry.stall.reset(clock.nowNanos());
    roundAtNanos = clock.nowNanos();
    entries.add(entry);
    return entry;
  }

  @Override
  public Decision decide(long group, long index, Salvage salvage) {
    GroupService service = services.get(group);
    StateLoss state = service.raft().stateLoss();
    if (salvage.isBarrier()) {
      Pending entry = track(service, index - 1, salvage);
      state.setSalvageIndex(entry.index);
      return state.hasDiverged() || isConfirmed(entry) ? Decision.SKIP : Decision.WAIT;
    }
    Pending entry = track(service, index, salvage);
    SnapshotRecovery recovery = recoveries.get(group);
    boolean isOfRefound = salvage.spans().equals(List.of(KeySpan.ALL));
    if (recovery != null && isOfRefound && entry.view().termAt(index - 1) == entry.term) {
      recovery.noteLostLogTail(); // see refound
    }
    if (!entry.isCommitted()) {
      return index < entry.view().commitIndex() ? Decision.SKIP : Decision.WAIT;
    }
    boolean takesOver = state.hasDiverged() && entry.isQuorumWith(entry.lacking);
    setAwaitsSnapshot(entry, salvage.replica() != entry.view().replica() && !takesOver);
    Engine engine = service.state().engine();
    boolean isIntact = !engine.isRepairing() && engine.damagedRanges().isEmpty();
    return (entry.hasGivenUp || takesOver) && isIntact ? Decision.APPLY : Decision.WAIT;
  }

  private boolean isConfirmed(Pending entry) {
    SnapshotHeader saved = snapshots.newest(entry.view().group());
    return saved != null && saved.index() >= entry.index && entry.isQuorumWith(entry.holders);
  }

  private static void setAwaitsSnapshot(Pending entry, boolean awaits) {
    entry.awaitsSnapshot = awaits;
    entry.service.raft().stateLoss().setAwaitsSalvage(awaits);
  }

  /** A later snapshot confirms nothing, because it may come from a takeover. It is fetched. */
  @Override
  public void peerHas(long group, int peer, long index) {
    for (Pending each : entries) {
      if (each.view().group() == group && each.index == index) {
        each.dropOldReports();
        each.holders.add(peer);
      }
    }
  }

  @Override
  public void peerLacks(long group, int peer, long index) {
    for (Pending each : entries) {
      if (each.view().group() == group && each.index >= index) {
        each.dropOldReports();
        each.lacking.add(peer);
      }
    }
  }

  /** Whether a replica waits for a snapshot that may still come. */
  private boolean awaitsSource(long group) {
    for (Pending each : entries) {
      if (each.awaitsSnapshot
          && each.view().group() == group
          && !each.stall.isStuck(clock.nowNanos(), hasSource(each))) {
        return true;
      }
    }
    return false;
  }

  public void flush(long nowNanos) {
    if (nowNanos < nextDeadlineNanos()) {
      return;
    }
    roundAtNanos = nowNanos + timing.heartbeatNanos();
    entries.removeIf(each -> groups.isDropped(each.service.raft()));
    for (Pending each : entries) {
      if (each.awaitsSnapshot
          && (each.view().isLoading() || each.service.applied() >= each.index)) {
        setAwaitsSnapshot(each, false);
      }
      if (each.hasGivenUp
          && each.index >= each.view().firstIndex()
          && each.view().termAt(each.index) != each.term) {
        // Another leader has truncated the entry of a refounding.
        states.discardState(DamagedPart.STATE, each.view().group(), 0);
      }
      if (!isOver(each) && !each.view().isLoading()) {
        advance(nowNanos, each);
      }
    }
    entries.removeIf(Salvages::isOver);
  }

  private void advance(long nowNanos, Pending entry) {
    if (entry.awaitsSnapshot) {
      states.requestSnapshotPastNextEntry(entry.view());
      if (hasSource(entry)) {
        entry.stall.reset(nowNanos);
      }
    } else if (entry.service.applied() == entry.index) {
      snapshots.want(entry.view().group(), entry.index);
      states.requestOffers(entry.view(), entry.index);
    } else if (entry.isCommitted() && entry.salvage.replica() == entry.view().replica()) {
      giveUp(nowNanos, entry);
    }
    entry.service.ready(Salvage.TICKET);
  }

  private static void giveUp(long nowNanos, Pending entry) {
    if (!entry.hasGivenUp) {
      entry.hasGivenUp = true;
      entry.service.raft().stateLoss().setSalvageIndex(entry.index);
      entry.service.dismissClients(nowNanos);
    }
    entry.salvage.spans().forEach(span -> entry.service.state().engine().giveUp(span, entry.index));
  }

  private static boolean isOver(Pending entry) {
    return entry.service.applied() > entry.index || entry.view().termAt(entry.index) != entry.term;
  }

  public long nextDeadlineNanos() {
    return entries.isEmpty() || groups.isDrained() ? Long.MAX_VALUE : roundAtNanos;
  }

  /** The corrupt ranges of all local replicas, the lost ones first. */
  public List<CorruptRange> ranges() {
    List<CorruptRange> ranges = new ArrayList<>();
    for (DamagedRange range : lsm.damagedRanges()) {
      if (range.group() == Config.LOCAL_GROUP) {
        continue; // see QuorumBlockRepair
      }
      GroupService service = services.find(range.group());
      boolean isBlocked = service != null && service.state().engine().isBlocked();
      ranges.add(
          of(
              range.group(),
              range.span(),
              range.isLost() && !awaitsSource(range.group()),
              isBlocked));
    }
    for (Pending each : entries) {
      if (each.awaitsSnapshot && each.service.state().engine().damagedRanges().isEmpty()) {
        long group = each.view().group();
        each.salvage
            .spans()
            .forEach(span -> ranges.add(of(group, span, !awaitsSource(group), true)));
      }
    }
    ranges.sort(Comparator.comparing(range -> !range.isLost()));
    return ranges;
  }

  /** The source may take long to apply the entry, and its snapshot long to arrive. */
  private boolean hasSource(Pending entry) {
    return entry.view().leaderReplica() == entry.salvage.replica()
        || transfers.isFetching(clock.nowNanos());
  }

  /** Whether each span is exactly one of a group's lost {@link #ranges}. */
  public boolean areLost(long group, List<KeySpan> spans) {
    List<KeySpan> lost = new ArrayList<>();
    for (CorruptRange range : ranges()) {
      if (range.group() == group && range.isLost()) {
        lost.add(new KeySpan(range.from(), range.to(), false));
      }
    }
    return lost.containsAll(spans);
  }

  private static CorruptRange of(long group, KeySpan span, boolean isLost, boolean isBlocked) {
    return new CorruptRange(group, span.lower(), span.upper(), isLost, isBlocked);
  }
}
