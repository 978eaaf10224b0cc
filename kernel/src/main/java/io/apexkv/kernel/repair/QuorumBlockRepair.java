package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.StallDetector;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.quorum.LeafRepair;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.DamagedRange;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.GroupRepair;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.Snapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Drives and reports the repair of corrupt table blocks in the local group. The unreadable keys are
 * dropped without any peer, so the log never waits for another server, not even during replay.
 * {@link LeafRepair} then restores them.
 *
 * <p>A large loss is the exception: the file may return, and dropping it hides many older values.
 * The server suspends itself until it sees intact peers, or an operator gives the range up.
 */
public final class QuorumBlockRepair {

  private static final long GROUP = Config.LOCAL_GROUP;

  /** The pause between two pages that the repair waits for. */
  private static final long SCAN_PAUSE_NANOS = 1_000_000;

  /** The pause between two pages of the recount, which no request waits for. */
  private static final long RECOUNT_PAUSE_NANOS = 10_000_000;

  private final Timing timing;
  private final Lifecycle life;
  private final Groups groups;
  private final LsmStore lsm;
  private final Snapshots snapshots;
  private final MapService maps;
  private final KeyspaceService keyspaces;
  private final EpochAdvancer epochs;

  private final StateRepair states;
  private final RepairTracker repairs;
  private final StallDetector stallDetector;
  private long stepAtNanos = TimerQueue.NONE;

  /** Open from the first damaged leaf until a snapshot has none. */
  private RepairTracker.@Nullable Row report;

  private boolean isStuck;
  private boolean hasRequestedEpochs;
  private boolean hasLargeLoss;
  private boolean mayDropLargeLoss;

  /** See {@link LeafRepair#appendBarrier}; 0 until it is appended. */
  private long barrierIndex;

  public QuorumBlockRepair(
      Timing timing,
      Lifecycle life,
      Groups groups,
      LsmStore lsm,
      Snapshots snapshots,
      MapService maps,
      KeyspaceService keyspaces,
      EpochAdvancer epochs,
      StateRepair states,
      RepairTracker repairs) {
    this.timing = timing;
    this.life = life;
    this.groups = groups;
    this.lsm = lsm;
    this.snapshots = snapshots;
    this.maps = maps;
    this.keyspaces = keyspaces;
    this.epochs = epochs;
    this.states = states;

    this.repairs = repairs;
    stallDetector = new StallDetector(timing);
  }

  /** Runs after entries are applied and before the log is staged, except during shutdown. */
  public void flush(long nowNanos) {
    GroupRepair repair =
        hasLargeLoss || !lsm.activeRepairs().isEmpty() ? lsm.repairOf(GROUP) : null;
    if (repair != null && keyspaces.node() != null) {
      hasLargeLoss = repair.hasLargeLoss();
      mayDropLargeLoss &= hasLargeLoss;
      leaves().setSuspended(hasLargeLoss);
      boolean hasGaps = !repair.openPatches().isEmpty() && !groups.group(GROUP).view().isLoading();
      if (hasGaps && !dropGaps(nowNanos, repair)) {
        states.discardState(DamagedPart.TABLE, GROUP, 0);
      }
    }
    repairLeaves(nowNanos);
  }

  /** Returns false if the local group must be rebuilt instead. */
  private boolean dropGaps(long nowNanos, GroupRepair repair) {
    if (hasLargeLoss && !mayDropLargeLoss) {
      if (maps.version() == 0 || maps.isReplaying()) {
        return true;
      }
      mayDropLargeLoss = leaves().hasIntactPeers();
      // A keyspace with R or W of 1 waits for an operator, and must not hold up the others.
      QuorumNode node = Objects.requireNonNull(keyspaces.node());
      return !node.isAnyBeyondRefill(Integer.MAX_VALUE) || node.isRefillInVain();
    }
    stepAtNanos = Math.min(stepAtNanos, nowNanos + SCAN_PAUSE_NANOS);
    return repair.dropGaps(leaves().digests());
  }

  private void repairLeaves(long nowNanos) {
    Check.that(report == null || stepAtNanos != TimerQueue.NONE, "an open repair has a timer");
    boolean isDue =
        stepAtNanos == TimerQueue.NONE
            ? keyspaces.node() != null && leaves().isActive()
            : nowNanos >= stepAtNanos;
    if (!isDue) {
      return;
    }
    GroupView view = groups.group(GROUP).view();
    stepAtNanos = nowNanos + timing.heartbeatNanos();
    if (view.isStateLost()) {
      closeReport(); // a rebuild has taken over
    } else if (!view.isLoading()) {
      step(nowNanos, view);
    }
  }

  private void step(long nowNanos, GroupView view) {
    LeafRepair leaves = leaves();
    boolean isMeasuring = leaves.isMeasuring();
    if (leaves.hasDamagedLeaves()) {
      barrierIndex = 0;
      if (report == null) {
        report = repairs.own(DamagedPart.TABLE, GROUP, null, 0);
        stallDetector.reset(nowNanos);
      }
      hasRequestedEpochs &= !isMeasuring;
      monitor(nowNanos, report, isMeasuring || refill(nowNanos));
    } else if (report != null) {
      monitor(nowNanos, report, true);
      awaitSnapshot(view);
    }
    if (!Objects.requireNonNull(lsm.repairOf(GROUP)).isActive() && leaves.scan()) {
      stepAtNanos = nowNanos + (isMeasuring ? SCAN_PAUSE_NANOS : RECOUNT_PAUSE_NANOS);
    } else if (report == null && !leaves.isActive()) {
      stepAtNanos = TimerQueue.NONE;
    }
  }

  /** Returns whether the refill progresses. */
  private boolean refill(long nowNanos) {
    if (leaves().needsFence() && !maps.isReplaying()) {
      if (!hasRequestedEpochs) {
        hasRequestedEpochs = true;
        epochs.forget();
      }
      if (epochs.await(nowNanos, life.bootId())) {
        leaves().fence(maps.map().keyspaces());
      }
    }
    return leaves().endRefilled() || !groups.group(GROUP).leadsUpToDate();
  }

  private void monitor(long nowNanos, RepairTracker.Row open, boolean progresses) {
    boolean wasStuck = isStuck;
    isStuck = stallDetector.isStuck(nowNanos, progresses);
    if (isStuck) {
      open.stuck();
    } else if (wasStuck) {
      repairs.resumed(GROUP);
    }
  }

  /** Until then a restart would find the leaves damaged again. */
  private void awaitSnapshot(GroupView view) {
    Check.that(!leaves().hasDamagedLeaves(), "a repair ends only without damaged leaves");
    SnapshotHeader newest = snapshots.newest(GROUP);
    if (barrierIndex == 0) {
      barrierIndex = leaves().appendBarrier();
    } else if (newest != null && newest.index() >= barrierIndex) {
      closeReport();
    } else if (view.appliedIndex() >= barrierIndex) {
      snapshots.want(GROUP, barrierIndex);
    }
  }

  private void closeReport() {
    if (report != null) {
      report.repaired();
    }
    report = null;
    isStuck = false;
  }

  public long nextDeadlineNanos() {
    return stepAtNanos;
  }

  /** The damaged leaves. */
  public List<CorruptRange> ranges() {
    return report == null ? List.of() : leaves().ranges(isStuck);
  }

  /** The gaps that are not dropped yet. */
  public List<CorruptRange> gaps() {
    List<CorruptRange> gaps = new ArrayList<>();
    for (DamagedRange range : lsm.damagedRanges()) {
      if (range.group() == GROUP) {
        boolean isLost =
            range.isStuck() && hasLargeLoss && !mayDropLargeLoss && !leaves().isAnyServerAway();
        gaps.add(
            new CorruptRange(GROUP, range.span().lower(), range.span().upper(), isLost, false));
      }
    }
    return gaps;
  }

  /** Accepts the loss in those parts of a range that are reported as lost. */
  public void giveUp(KeySpan span) {
    if (hasLargeLoss) {
      mayDropLargeLoss |=
          gaps().contains(new CorruptRange(GROUP, span.lower(), span.upper(), true, false));
    } else if (isStuck) {
      leaves().giveUp(span);
    }
  }

  private LeafRepair leaves() {
    return Objects.requireNonNull(keyspaces.node()).leafRepair();
  }
}
