package io.apexkv.kernel.store.table;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.nio.ByteBuffer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/** The tables of a node as transfers of snapshots use them. */
public final class TableExchange {
  /** Tables stay for so many election timeouts after a transfer has last asked for any. */
  private static final int HOLD_TIMEOUTS = 32;

  private static final BlockReads.Waiter NOBODY =
      new BlockReads.Waiter() {
        @Override
        public void arrived(ByteBuffer buffer, int at) {}

        @Override
        public void failed() {}
      };

  private final KernelClock clock;
  private final TableFiles files;
  private final BlockReads reads;
  private final LongUnaryOperator memtableBytes;
  private final Supplier<SnapshotWriter> writer;
  private final long holdNanos;

  TableExchange(
      Timing timing,
      KernelClock clock,
      TableFiles files,
      BlockReads reads,
      LongUnaryOperator memtableBytes,
      Supplier<SnapshotWriter> writer) {
    this.clock = clock;
    this.files = files;
    this.reads = reads;
    this.memtableBytes = memtableBytes;
    this.writer = writer;
    holdNanos = HOLD_TIMEOUTS * timing.electionTimeoutNanos();
  }

  // Giving.

  /** What a group's newest snapshot names; null until it is loaded. */
  public @Nullable Runs saved(long group) {
    return files.of(group).saved();
  }

  /** Whether that snapshot has rows. It may have a summary and tombstones without any table. */
  public boolean hasRows(long group) {
    Runs saved = saved(group);
    return saved != null && saved.hasRows();
  }

  /** Somebody fetches that snapshot, and will ask for its tables next. */
  public void hold(long group) {
    files.of(group).holdSaved(untilNanos());
  }

  /** A peer asks for a table. */
  public void servesPeer(int peer, long group, long sequence, long offset) {
    files.of(group).holds().holdForPeer(peer, sequence, offset, untilNanos());
  }

  /** A client does. */
  public void servesClient(long group, long sequence) {
    files.of(group).holds().holdForClient(sequence, untilNanos());
  }

  /** A table that somebody asks for; null if it is gone. */
  public @Nullable SortedTable serve(long group, long sequence) {
    return files.of(group).held(sequence);
  }

  /** A piece did not verify once. If it does not twice more, the table counts as damaged. */
  public void suspect(SortedTable table, long offset, int bytes) {
    reads.read(table, (int) offset, bytes, NOBODY);
  }

  // Getting.

  /** A peer's snapshot names these tables. Has to be repeated while they are fetched. */
  public void expect(long group, Runs named) {
    files.of(group).expect(named, untilNanos());
  }

  /** Whether one of them is whole here. */
  public boolean has(SortedTable table) {
    return of(table).has(table);
  }

  /**
   * Makes its file, and begins to write it. {@link #end} has to follow in any case.
   *
   * @param payloadBytes of the snapshot, which takes the place of the memtable
   */
  public void begin(SortedTable table, long payloadBytes, SnapshotFiles.Made then) {
    long freedBytes = memtableBytes.applyAsLong(SortedTable.group(table.file())) - payloadBytes;
    long growthBytes = of(table).growthBytes() - Math.max(0, freedBytes);
    boolean mayFit =
        growthBytes <= 0
            || (files.room().mayGrow(growthBytes) && files.room().canSpare(table.fileBytes()));
    if (!mayFit || of(table).mayBeLoaded(table.file())) {
      then.made(false);
      return;
    }
    of(table).beginFetching(table);
    files.make(
        table.file(),
        table.fileBytes(),
        exists -> {
          writer().begin(table.file(), table.sequence());
          then.made(exists);
        });
  }

  /** Writes one fetched table at a time. */
  public SnapshotWriter writer() {
    return writer.get();
  }

  /** Nothing writes to its file any more. */
  public void end(SortedTable table, boolean isWhole) {
    if (isWhole) {
      files.arrived(table);
    }
    of(table).endWriting(table.file());
  }

  /** The snapshot that names these tables is the group's newest now. */
  public void arrived(long group, Runs named) {
    files.of(group).setSaved(named);
    files.of(group).expect(Runs.none(), 0);
  }

  private GroupTables of(SortedTable table) {
    return files.of(SortedTable.group(table.file()));
  }

  private long untilNanos() {
    return clock.nowNanos() + holdNanos;
  }
}
