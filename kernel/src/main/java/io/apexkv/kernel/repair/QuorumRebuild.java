package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.StallDetector;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.FrameError;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Rebuilds (refills) this server's copies of all quorum keyspaces after its local group has lost
 * writes. Meanwhile it counts as down, so it serves no reads and no tombstone is garbage collected.
 *
 * <pre>
 *   WAITS     enough other copies answer, and the map has {@linkplain EpochAdvancer new epochs}
 *   EMPTIES   the superblock records the loss; then an empty snapshot replaces state and log
 *   FILLS     it has pulled from enough copies
 *   ENDS      the loss is cleared from the superblock
 * </pre>
 *
 * <p>The remaining data is discarded, because it may hold values whose tombstones are gone. A write
 * that this server had acknowledged may still be collecting its quorum, but not in a new epoch.
 * After a crash all steps restart. If the data may be the last copy of a write, a checkpoint first
 * sets the files aside.
 *
 * <p>A keyspace with R or W of 1 has too few other copies. The local group records it as lost, so
 * this server stays down for that keyspace only, and reports corruption until it is dropped.
 */
public final class QuorumRebuild implements PeerReceiver {

  private enum Step {
    NONE,
    WAITS,
    EMPTIES,
    FILLS,
    ENDS
  }

  private enum Checkpoint {
    NONE,
    RUNNING,
    DURABLE,
    FAILED
  }

  /** Election timeouts between attempts, each of which pauses the disk. */
  private static final int CHECKPOINT_RETRY_TIMEOUTS = 64;

  private final Config config;
  private final KernelClock clock;
  private final Lifecycle life;
  private final Disk disk;
  private final Wal wal;
  private final Transfers transfers;
  private final MapService maps;
  private final KeyspaceService keyspaces;
  private final EpochAdvancer epochs;
  private final RepairTracker repairs;
  private final StallDetector stallDetector;

  private Step step = Step.NONE;
  private Checkpoint checkpoint = Checkpoint.NONE;
  private long checkpointRetryAtNanos;
  private @Nullable Group local;

  /** The index of the last snapshot that a boot could find. */
  private long savedIndex;

  /** Keyspaces with higher ids came after the loss. */
  private int lastKeyspace;

  private long stepAtNanos = TimerQueue.NONE;

  /** Whether corruption is reported as open although no rebuild is running. */
  private boolean awaitsOperator;

  private boolean wasStuck;

  public QuorumRebuild(
      Config config,
      KernelClock clock,
      Lifecycle life,
      Disk disk,
      Wal wal,
      Transfers transfers,
      MapService maps,
      KeyspaceService keyspaces,
      EpochAdvancer epochs,
      RepairTracker repairs) {
    this.config = config;
    this.clock = clock;
    this.life = life;
    this.disk = disk;
    this.wal = wal;
    this.transfers = transfers;
    this.maps = maps;
    this.keyspaces = keyspaces;
    this.epochs = epochs;
    this.repairs = repairs;
    stallDetector = new StallDetector(config.timing());
  }

  /**
   * Called before the local group's state is discarded.
   *
   * @param snapshotIndex the index of its newest snapshot, or 0
   */
  void begin(Group group, long snapshotIndex) {
    if (group.stateLoss().isLost()) {
      return;
    }
    local = group;
    savedIndex = snapshotIndex;
    step = Step.WAITS;
    lastKeyspace = Integer.MAX_VALUE;
    stepAtNanos = clock.nowNanos();
    stallDetector.reset(clock.nowNanos());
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
    Check.that((step == Step.NONE) == (stepAtNanos == TimerQueue.NONE), "a refill has a timer");
    if (nowNanos < stepAtNanos) {
      return;
    }
    stepAtNanos = nowNanos + config.timing().heartbeatNanos();
    boolean isPossible =
        maps.version() > 0
            && !maps.isReplaying()
            && !(step == Step.WAITS && node().isRefillInVain())
            && node().canRefill(lastKeyspace);
    if (isPossible && step == Step.WAITS && node().mayHaveLastCopies()) {
      isPossible = awaitCheckpoint();
    }
    boolean isStuck =
        stallDetector.isStuck(nowNanos, isPossible && !node().isAnyBeyondRefill(lastKeyspace));
    if (isStuck) {
      repairs.stuck(Config.LOCAL_GROUP);
    } else if (wasStuck) {
      repairs.resumed(Config.LOCAL_GROUP);
    }
    wasStuck = isStuck;
    if (step == Step.WAITS
        && isPossible
        && checkpoint != Checkpoint.RUNNING
        && epochs.await(nowNanos, life.bootId())) {
      Check.that(
          checkpoint == Checkpoint.DURABLE || !node().mayHaveLastCopies(),
          "what may be the last copy of a write is set aside first");
      lastKeyspace = maps.map().keyspaces().highest();
      node().willBeEmptied(lastKeyspace);
      checkpoint = Checkpoint.NONE;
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

  /**
   * Returns whether a corrupt log may be truncated. If its readable rest may have the only copy of
   * a write, a checkpoint comes first.
   *
   * @param isMapCurrent false if the corruption may hide new keyspaces. That alone is worth one
   *     attempt, but must not keep a node with a full disk down
   */
  boolean prepareLogTruncation(boolean isMapCurrent) {

    if (mayHaveSingleCopies(maps.map())) {
      return awaitCheckpoint();
    }
    return isMapCurrent || checkpoint == Checkpoint.FAILED || awaitCheckpoint();
  }

  private static boolean mayHaveSingleCopies(ClusterMap map) {
    boolean isAny = false;
    for (Keyspace keyspace : map.keyspaces().rows()) {
      isAny |= keyspace.settings().write() == 1;
      for (ServerRow server : map.servers()) {
        isAny |=
            server.state() == ServerRow.State.LOST && keyspace.partitionsHeldBy(server.id()) != 0;
      }
    }
    return isAny;
  }

  /** Starts or retries the checkpoint, and returns whether it is durable. */
  private boolean awaitCheckpoint() {
    if (checkpoint == Checkpoint.NONE
        || (checkpoint == Checkpoint.FAILED && clock.nowNanos() >= checkpointRetryAtNanos)) {
      checkpoint = Checkpoint.RUNNING;
      disk.checkpoint((status, _, _) -> checkpointEnded(status));
    }
    return checkpoint == Checkpoint.DURABLE;
  }

  private void checkpointEnded(DiskStatus status) {
    checkpoint = status == DiskStatus.OK ? Checkpoint.DURABLE : Checkpoint.FAILED;
    checkpointRetryAtNanos =
        clock.nowNanos() + CHECKPOINT_RETRY_TIMEOUTS * config.timing().electionTimeoutNanos();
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

  /** The empty snapshot lies past the log's end, so it invalidates the log even after a crash. */
  private boolean isEmptied(long nowNanos) {
    Group group = Objects.requireNonNull(local);
    Check.that(wal.notes().hasLostCopies(), "the superblock has the loss before the log goes");
    if (group.stateLoss().isLost()) {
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
