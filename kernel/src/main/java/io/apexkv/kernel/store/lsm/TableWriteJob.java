package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.sstable.TableBuilder;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Writes one SSTable for a flush or a compaction, in bounded steps: create, fill, sync, install.
 */
final class TableWriteJob {
  /** How a job has ended. */
  enum Result {
    /** The source has more items. */
    MORE,
    LAST,
    NO_SPACE,
    /** The table is discarded. */
    ABORTED
  }

  private enum Phase {
    BEGINNING,
    CREATING,
    FILLING,
    ENDING,
    SYNCING,
    INSTALLING,
    /** The disk may still write from the writer's memory. */
    CLOSING
  }

  /** The resources that all flush jobs, or all compaction jobs, share. They run one at a time. */
  record Context(
      TableFiles files,
      Supplier<SnapshotWriter> writer,
      LongPredicate mayChange,
      Runnable lacksSpace,
      Prng names,
      int chunkBytes,
      Knobs knobs) {}

  /** The fixed cost of an item, in bytes that take as long to copy. */
  private static final int ITEM_WORK_BYTES = 128;

  /** The cost of a secondary index block, in the same unit. */
  private static final int BLOCK_WORK_BYTES = 32 << 10;

  private static final int MAX_WAITING_BYTES = 16 << 10;

  private final Context context;
  private final TableSource source;
  private final long maxFileBytes;
  private final long spareBytes;
  private final long sequence;
  private final FileId file;
  private final SnapshotWriter writer;
  private final ValueRef item = new ValueRef();
  private Phase phase = Phase.BEGINNING;
  private Result result = Result.ABORTED;
  private @Nullable TableBuilder builder;
  private @Nullable SsTable table;
  private boolean hasMore = true;
  private int workBytes;

  /**
   * @param spareBytes the disk space that must remain free
   */
  TableWriteJob(Context context, TableSource source, long maxFileBytes, long spareBytes) {
    this.context = context;
    this.source = source;
    this.maxFileBytes = maxFileBytes;
    this.spareBytes = spareBytes;
    sequence = context.files().newSequence(context.names());
    file = SsTable.file(source.versions().group(), sequence);
    writer = context.writer().get();
  }

  /** Does one step; returns null until the job has ended. */
  @Nullable
  Result poll(int budgetBytes) {
    workBytes = 0;
    hasMore = false;
    boolean isWritten = phase != Phase.BEGINNING && phase != Phase.CREATING;
    if (phase != Phase.CREATING && phase != Phase.CLOSING && source.isInvalid()) {
      abort(Result.ABORTED);
    } else if (isWritten && builder != null && writer.lacksRoom() && phase != Phase.CLOSING) {
      abort(Result.NO_SPACE);
    }
    source.resume();
    switch (phase) {
      case BEGINNING -> begin(budgetBytes);
      case FILLING, ENDING -> fill(Objects.requireNonNull(builder), budgetBytes);
      case INSTALLING -> install(budgetBytes);
      case CREATING, SYNCING, CLOSING -> {}
    }
    if (builder != null && phase != Phase.CLOSING && writer.canWrite()) {
      writer.write();
    }
    if (phase != Phase.CLOSING || writer.isWriting()) {
      return null;
    }
    source.versions().endWriting(file);
    return result;
  }

  /** Whether work is ready without waiting for I/O. */
  boolean hasMore() {
    return hasMore;
  }

  /** The size of the items that the last step wrote. */
  int workBytes() {
    return workBytes;
  }

  /** The payload of the table that it has added; 0 if there is none. */
  long writtenBytes() {
    return table == null ? 0 : table.payloadBytes();
  }

  private void begin(int budgetBytes) {
    TableSource.Next next = source.peek(item);
    for (int left = budgetBytes; next == TableSource.Next.SKIPPED && left > 0; ) {
      left -= ITEM_WORK_BYTES;
      next = source.peek(item);
    }
    if (next == TableSource.Next.ITEM) {
      createFile();
    } else if (next == TableSource.Next.END) {
      result = Result.LAST;
      phase = Phase.INSTALLING;
    } else if (next == TableSource.Next.SKIPPED) {
      context.knobs().reached(Knob.BACKGROUND_SLICE_BYTES);
    }
    hasMore = next == TableSource.Next.SKIPPED || next == TableSource.Next.END;
  }

  /** The file is sparse, and gets its full size at once. */
  private void createFile() {
    long wantedBytes =
        TableBuilder.expectedBytes(
            item, source.remainingBytes(), context.chunkBytes(), source.engine().schema());
    long bytes =
        Math.max(
            Math.min(maxFileBytes, SnapshotWriter.fileBytes(wantedBytes)),
            SnapshotWriter.fileBytes(TableBuilder.maxBytesAlone(item, source.engine().schema())));
    TableSpaceBudget space = context.files().space();
    if (source.versions().exists(file)) {
      abort(Result.ABORTED); // the next job draws another name
    } else if (!space.canSpare(bytes + spareBytes)
        || (source.addsData() && !space.mayGrow(bytes))) {
      abort(Result.NO_SPACE);
    } else {
      phase = Phase.CREATING;
      context.files().prepare(file, bytes, exists -> created(exists, bytes));
    }
  }

  private void created(boolean exists, long fileBytes) {
    if (!exists) {
      abort(Result.NO_SPACE);
      return;
    }
    int payloadBytes = Sectors.payloadCapacity((int) (fileBytes - SnapshotWriter.fileOffset(0)));
    builder =
        new TableBuilder(
            payloadBytes, context.chunkBytes(), source.engine().schema(), context.knobs());
    if (usesExtensions()) {
      builder.allowIndirectIndex();
    }
    writer.begin(file, sequence);
    phase = Phase.FILLING;
  }

  /** Only partitions do. A quorum scan needs the keys in its index. */
  private boolean usesExtensions() {
    long group = source.versions().group();
    return group != 0 && group != Config.LOCAL_GROUP;
  }

  private void fill(TableBuilder into, int budgetBytes) {
    int left = budgetBytes;
    into.write(writer);
    while (phase == Phase.FILLING && into.waitingBytes() < MAX_WAITING_BYTES) {
      TableSource.Next next = source.peek(item);
      if (next == TableSource.Next.WAIT || left <= 0) {
        hasMore = next != TableSource.Next.WAIT;
        if (hasMore) {
          context.knobs().reached(Knob.BACKGROUND_SLICE_BYTES);
        }
        return;
      }
      left -= ITEM_WORK_BYTES;
      if (next == TableSource.Next.ITEM && into.fits(item)) {
        left -= item.itemBytes();
        workBytes += item.itemBytes();
        into.add(item);
        source.take(item);
      } else if (next != TableSource.Next.SKIPPED) {
        endItems(into, next == TableSource.Next.END ? Result.LAST : Result.MORE);
      }
      if (into.waitingBytes() >= MAX_WAITING_BYTES) {
        into.write(writer);
      }
    }
    if (phase == Phase.ENDING) {
      finish(into, left);
    }
  }

  private void finish(TableBuilder into, int budgetBytes) {
    boolean goesOn = true;
    for (int left = budgetBytes; goesOn && into.waitingBytes() < MAX_WAITING_BYTES; ) {
      if (left <= 0) {
        hasMore = true;
        return;
      }
      left -= BLOCK_WORK_BYTES;
      goesOn = into.finish(source.engine().firstExpiryMillis());
      into.write(writer);
    }
    if (!goesOn && into.waitingBytes() == 0) {
      phase = Phase.SYNCING;
      writer.endWithoutHeader(
          crc -> {
            table = into.table(file, sequence, crc);
            phase = Phase.INSTALLING;
          });
    }
  }

  /** The item for which the file was made may have changed meanwhile. */
  private void endItems(TableBuilder into, Result reason) {
    result = reason;
    phase = into.isEmpty() ? Phase.INSTALLING : Phase.ENDING;
    hasMore = into.isEmpty();
    if (!into.isEmpty()) {
      into.end();
    }
  }

  private void install(int budgetBytes) {
    BooleanSupplier mayChange = () -> context.mayChange().test(source.versions().group());
    if (mayChange.getAsBoolean() && usesExtensions()) {
      source.engine().history().startSaving();
    }
    if (mayChange.getAsBoolean() && source.install(table, mayChange, budgetBytes)) {
      phase = Phase.CLOSING;
    } else {
      hasMore = mayChange.getAsBoolean();
    }
  }

  private void abort(Result reason) {
    if (reason == Result.NO_SPACE) {
      context.lacksSpace().run();
    }
    result = reason;
    phase = Phase.CLOSING;
    table = null;
    writer.giveUp();
  }
}
