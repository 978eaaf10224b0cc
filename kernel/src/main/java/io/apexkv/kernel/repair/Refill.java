package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.RepairHope;
import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.FrameError;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Makes this server a new copy of all quorum keyspaces, after its local group has lost writes.
 * Until the end it counts as away, so it answers no read, and no tombstone is forgotten.
 *
 * <pre>
 *   WAITS     enough other copies answer, and the map has {@linkplain NewEpochs new epochs}
 *   EMPTIES   the superblock notes the loss; then an empty snapshot replaces state and log
 *   FILLS     it has pulled from enough copies
 *   ENDS      the superblock has forgotten the loss
 * </pre>
 *
 * <p>What is left must go, because it may hold values whose tombstones are forgotten. A write that
 * this server had acknowledged may still be collecting its quorum, but not in a new epoch. After a
 * crash all steps begin again.
 *
 * <p>A keyspace with R or W of 1 has too few other copies. The local group notes it as lost, so
 * this server stays away for it alone, and the damage stays open until the keyspace is dropped.
 */
public final class Refill implements PeerReceiver {

  private enum Step {
    NONE,
    WAITS,
    EMPTIES,
    FILLS,
    ENDS
  }

  private final Config config;
  private final KernelClock clock;
  private final Lifecycle life;
  private final Wal wal;
  private final Transfers transfers;
  private final MapService maps;
  private final KeyspaceService keyspaces;
  private final NewEpochs epochs;
  private final Repairs repairs;
  private final RepairHope hope;

  private Step step = Step.NONE;
  private @Nullable Group local;

  /** Of the last snapshot that a boot could find. */
  private long savedIndex;

  /** Keyspaces with higher ids came after the loss. */
  private int lastKeyspace;

  private long stepAtNanos = TimerQueue.NONE;

  /** Whether the damage is reported as open, although there is no step. */
  private boolean awaitsOperator;

  public Refill(
      Config config,
      KernelClock clock,
      Lifecycle life,
      Wal wal,
      Transfers transfers,
      MapService maps,
      KeyspaceService keyspaces,
      NewEpochs epochs,
      Repairs repairs) {
    this.config = config;
    this.clock = clock;
    this.life = life;
    this.wal = wal;
    this.transfers = transfers;
    this.maps = maps;
    this.keyspaces = keyspaces;
    this.epochs = epochs;
    this.repairs = repairs;
    hope = new RepairHope(config.timing());
  }

  /**
   * The state of the local group is about to be given up.
   *
   * @param snapshotIndex of its newest snapshot, or 0
   */
  void begin(Group group, long snapshotIndex) {
    if (group.stateLoss().isOn()) {
      return;
    }
    local = group;
    savedIndex = snapshotIndex;
    step = Step.WAITS;
    lastKeyspace = Integer.MAX_VALUE;
    stepAtNanos = clock.nowNanos();
    hope.renew(clock.nowNanos());
    epochs.forget();
    node().beginRefill();
    repairs.found(DamagedPart.LOCAL_GROUP, Config.LOCAL_GROUP, null, 0);
  }

  private QuorumNode node() {
    return Objects.requireNonNull(keyspaces.node());
  }

  void flush(long nowNanos) {
    if (step == Step.NONE) {
      reportLostKeyspaces();
    }
    if (nowNanos < stepAtNanos) {
      return;
    }
    stepAtNanos = nowNanos + config.timing().heartbeatNanos();
    boolean isPossible =
        maps.version() > 0
            && !maps.isReplaying()
            && !(step == Step.WAITS && node().isRefillInVain())
            && node().canRefill(lastKeyspace);
    if (hope.isGone(nowNanos, isPossible && !node().isAnyBeyondRefill(lastKeyspace))) {
      repairs.stuck(Config.LOCAL_GROUP);
    }
    if (step == Step.WAITS && isPossible && epochs.await(nowNanos, life.bootId())) {
      lastKeyspace = maps.map().keyspaces().highest();
      node().willBeEmptied(lastKeyspace);
      step = Step.EMPTIES;
    }
    if (step == Step.EMPTIES && wal.notes().saveLostCopies(true) && isEmptied(nowNanos)) {
      step = Step.FILLS;
    }
    if (step == Step.FILLS && !maps.isReplaying() && node().isRefilled(lastKeyspace)) {
      step = Step.ENDS;
    }
    if (step == Step.ENDS && wal.notes().saveLostCopies(false)) {
      step = Step.NONE;
      stepAtNanos = TimerQueue.NONE;
      node().endRefill();
      report(node().hasLostKeyspace());
    }
  }

  private void reportLostKeyspaces() {
    QuorumNode node = keyspaces.node();
    if (node != null && node.hasLostKeyspace() != awaitsOperator && !maps.isReplaying()) {
      report(node.hasLostKeyspace());
    }
  }

  private void report(boolean isAnyLost) {
    awaitsOperator = isAnyLost;
    if (isAnyLost) {
      repairs.found(DamagedPart.LOCAL_GROUP, Config.LOCAL_GROUP, null, 0);
      repairs.stuck(DamagedPart.LOCAL_GROUP, Config.LOCAL_GROUP);
    } else {
      repairs.repaired(DamagedPart.LOCAL_GROUP, Config.LOCAL_GROUP);
    }
  }

  /** The empty snapshot is behind the log's end, so it voids the log also after a crash. */
  private boolean isEmptied(long nowNanos) {
    Group group = Objects.requireNonNull(local);
    if (group.stateLoss().isOn()) {
      long index = Math.max(group.view().lastIndex(), savedIndex) + 1;
      long term = Math.max(1, group.view().term());
      transfers.offerEmpty(
          nowNanos, config.node(), SnapshotHeader.empty(Config.LOCAL_GROUP, index, term));
    }
    return group.leadsUpToDate();
  }

  long nextDeadlineNanos() {
    return stepAtNanos;
  }

  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    return epochs.accept(nowNanos, peer, buffer, offset, length);
  }
}
