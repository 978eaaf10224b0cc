package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/** Sends and receives the SSTables that belong to a snapshot transfer or a backup. */
public final class TableTransfers {
  /** Tables are retained for this many election timeouts after a transfer's last request. */
  private static final int HOLD_TIMEOUTS = 32;

  private static final BlockReader.Waiter NOBODY =
      new BlockReader.Waiter() {
        @Override
        public void arrived(ByteBuffer buffer, int at) {}

        @Override
        public void failed() {}
      };

  private final KernelClock clock;
  private final TableFiles files;
  private final BlockReader reads;
  private final LongUnaryOperator memtableBytes;
  private final Supplier<SnapshotWriter> writer;
  private final long holdNanos;

  TableTransfers(
      Timing timing,
      KernelClock clock,
      TableFiles files,
      BlockReader reads,
      LongUnaryOperator memtableBytes,
      Supplier<SnapshotWriter> writer) {
    this.clock = clock;
    this.files = files;
    this.reads = reads;
    this.memtableBytes = memtableBytes;
    this.writer = writer;
    holdNanos = HOLD_TIMEOUTS * timing.electionTimeoutNanos();
  }

  // Sending.

  /** The version of a group's newest snapshot; null until it is loaded. */
  public @Nullable LsmVersion saved(long group) {
    return files.of(group).saved();
  }

  /** Whether that snapshot has a table that is known to be corrupt. */
  public boolean isCorrupt(long group) {
    for (SortedRun run : Objects.requireNonNullElse(saved(group), LsmVersion.none()).runs()) {
      if (files.of(group).isDamaged(run)) {
        return true;
      }
    }
    return false;
  }

  /** Retains the tables of that snapshot for a transfer. */
  public void hold(long group) {
    files.of(group).holdSaved(untilNanos());
  }

  /** Records a peer's request for a table. */
  public void servesPeer(int peer, long group, long sequence, long offset) {
    files.of(group).transfers().holdForPeer(peer, sequence, offset, untilNanos());
  }

  /** Records a client's request for a table. */
  public void servesClient(long group, long sequence) {
    files.of(group).transfers().holdForClient(sequence, untilNanos());
  }

  /** A requested table; null if it is gone. */
  public @Nullable SsTable serve(long group, long sequence) {
    return files.of(group).held(sequence);
  }

  /** Rereads bytes that failed verification. If they fail twice more, the table is corrupt. */
  public void suspect(SsTable table, long offset, int bytes) {
    reads.read(table, (int) offset, bytes, NOBODY);
  }

  // Receiving.

  /** Expects the tables of a peer's snapshot. Must be repeated while they are fetched. */
  public void expect(long group, LsmVersion version) {
    files.of(group).expect(version, untilNanos());
  }

  /** Whether an expected table is complete on this node. */
  public boolean has(SsTable table) {
    return of(table).has(table);
  }

  /**
   * Creates the file of a fetched table. {@link #end} must follow in any case.
   *
   * <p>A fetch that cannot finish takes no space, and releases its tables on a nearly full disk.
   * Otherwise it would starve the compactions and snapshots that could free the missing space.
   *
   * @param payloadBytes of the snapshot, which takes the place of the memtable
   */
  public void begin(SsTable table, long payloadBytes, SnapshotFiles.Made then) {
    long freedBytes = memtableBytes.applyAsLong(SsTable.group(table.file())) - payloadBytes;
    long growthBytes = of(table).growthBytes() - Math.max(0, freedBytes);
    TableSpaceBudget space = files.space();
    boolean canFinish =
        (growthBytes <= 0 || space.mayGrow(growthBytes))
            && space.canReclaim(of(table).missingBytes());
    if (!canFinish && space.isLow()) {
      of(table).expect(LsmVersion.none(), 0);
    }
    boolean mayFit = canFinish && (growthBytes <= 0 || space.canSpare(table.fileBytes()));
    if (!mayFit || mayBeLoaded(table)) {
      then.made(false);
      return;
    }
    of(table).beginFetching(table);
    files.prepare(
        table.file(),
        table.fileBytes(),
        exists -> {
          writer().begin(table.file(), table.sequence());
          then.made(exists);
        });
  }

  /** Whether a table's file is kept for a snapshot that is still to be loaded. */
  public boolean mayBeLoaded(SsTable table) {
    return of(table).mayBeLoaded(table.file());
  }

  /** Writes one fetched table at a time. */
  public SnapshotWriter writer() {
    return writer.get();
  }

  /** Called when no write to the table's file is in flight any more. */
  public void end(SsTable table, boolean isComplete) {
    if (isComplete) {
      files.arrived(table);
    }
    of(table).endWriting(table.file());
  }

  /** The snapshot that references these tables is the group's newest now. */
  public void arrived(long group, LsmVersion version) {
    files.of(group).setSaved(version);
    files.of(group).expect(LsmVersion.none(), 0);
  }

  private VersionSet of(SsTable table) {
    return files.of(SsTable.group(table.file()));
  }

  private long untilNanos() {
    return clock.nowNanos() + holdNanos;
  }
}
