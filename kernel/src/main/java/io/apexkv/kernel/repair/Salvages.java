package io.apexkv.kernel.repair;

import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.StallDetector;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.Proposal;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.state.Salvage;
import io.apexkv.kernel.store.DamagedRange;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Drives the {@link Salvage} entries of a node's replicas.
 *
 * <p>The replica that proposed an entry gives its ranges up as soon as the entry is committed,
 * because an earlier entry may be blocked on them. Every other replica stops before the entry, and
 * keeps its state until a peer offers a snapshot that includes the entry. If none does, the replica
 * reports the ranges as lost again. It can then lead, and propose an entry that takes over.
 */
public final class Salvages implements Salvage.Arbiter {
  private record Pending(
      GroupService service, long index, long term, Salvage salvage, StallDetector stall) {
    GroupView view() {
      return service.raft().view();
    }

    boolean isCommitted() {
      return index <= view().commitIndex() && view().termAt(index) == term;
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

  /** The entries that a local replica will apply. */
  private final List<Pending> own = new ArrayList<>();

  /** The entries at which a local replica waits for a snapshot. */
  private final List<Pending> awaited = new ArrayList<>();

  private long roundAtNanos;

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

  /** Appends an entry on a leader; false if the log takes none. */
  public boolean propose(GroupService group, Salvage salvage) {
    ByteBuffer payload = salvage.encode();
    Proposal entry = new Proposal().set(EntryCodec.SALVAGE, payload, 0, payload.capacity());
    boolean isAppended = group.gate().appendTick(entry);
    if (isAppended) {
      own.add(pending(group, group.raft().view().lastIndex(), salvage));
    }
    return isAppended;
  }

  @Override
  public boolean applies(long group, long index, Salvage salvage) {
    GroupService service = services.get(group);
    boolean applies = salvage.replica() == service.raft().view().replica();
    for (Pending later : own) {
      applies |= later.service == service && later.index > index && later.isCommitted();
    }
    awaited.removeIf(each -> each.service == service);
    (applies ? own : awaited).add(pending(service, index, salvage));
    service.raft().stateLoss().setAwaitsSalvage(!applies);
    return applies;
  }

  private Pending pending(GroupService service, long index, Salvage salvage) {
    StallDetector stall = new StallDetector(timing);
    stall.reset(clock.nowNanos());
    roundAtNanos = clock.nowNanos();
    return new Pending(service, index, service.raft().view().termAt(index), salvage, stall);
  }

  private boolean awaits(long group) {
    for (Pending each : awaited) {
      if (each.view().group() == group) {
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
    own.forEach(this::advance);
    own.removeIf(this::isOver);
    awaited.removeIf(this::endWaitIfOver);
    awaited.forEach(each -> states.requestSnapshotPastNextEntry(each.view()));
  }

  private boolean endWaitIfOver(Pending entry) {
    boolean isOver = isOver(entry) || entry.view().isLoading();
    if (isOver && !groups.isDropped(entry.service.raft())) {
      entry.service.raft().stateLoss().setAwaitsSalvage(false);
    }
    if (!isOver && hasSource(entry)) {
      entry.stall.reset(clock.nowNanos());
    }
    return isOver;
  }

  private void advance(Pending entry) {
    if (groups.isDropped(entry.service.raft()) || entry.view().isLoading()) {
      return;
    }
    if (entry.service.applied() >= entry.index) {
      snapshots.want(entry.view().group(), entry.index); // or a restart meets the corruption again
    } else if (entry.isCommitted()) {
      entry.salvage.spans().forEach(entry.service.state().engine()::giveUp);
      entry.service.ready(Salvage.TICKET);
    }
  }

  private boolean isOver(Pending entry) {
    return groups.isDropped(entry.service.raft())
        || entry.service.applied() >= entry.index
        || entry.view().termAt(entry.index) != entry.term;
  }

  public long nextDeadlineNanos() {
    return (own.isEmpty() && awaited.isEmpty()) || groups.isDrained()
        ? Long.MAX_VALUE
        : roundAtNanos;
  }

  /** The corrupt ranges of all local replicas, the lost ones first. */
  public List<CorruptRange> ranges() {
    List<CorruptRange> ranges = new ArrayList<>();
    for (DamagedRange range : lsm.damagedRanges()) {
      GroupService service = services.find(range.group());
      boolean isBlocked = service != null && service.state().engine().isBlocked();
      if (!awaits(range.group())) {
        ranges.add(of(range.group(), range.span(), range.isLost(), isBlocked));
      }
    }
    for (Pending each : awaited) {
      boolean isLost = each.stall.isStuck(clock.nowNanos(), hasSource(each));
      each.salvage.spans().forEach(span -> ranges.add(of(each.view().group(), span, isLost, true)));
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
