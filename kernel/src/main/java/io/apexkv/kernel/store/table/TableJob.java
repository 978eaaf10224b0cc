package io.apexkv.kernel.store.table;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.store.wal.Sectors;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** Writes the next items of a source into one table, a little in each flush. */
final class TableJob {
  /** How a job has ended. */
  enum End {
    /** The source has more items. */
    MORE,
    LAST,
    NO_ROOM,
    /** Nothing of the table counts. */
    GIVEN_UP
  }

  private enum Phase {
    BEGINNING,
    MAKING,
    FILLING,
    ENDING,
    SYNCING,
    INSTALLING,
    /** The disk may still write from the writer's memory. */
    LEAVING
  }

  /** What the jobs of one kind share. One of them runs at a time. */
  record Tools(
      TableFiles files,
      Supplier<SnapshotWriter> writer,
      LongPredicate mayChange,
      Runnable lacksRoom,
      Prng names,
      int chunkBytes,
      Knobs knobs) {}

  /** To pass an item takes about as long as to copy so many bytes. */
  private static final int ITEM_WORK_BYTES = 128;

  /** The same for a piece of the list. */
  private static final int PIECE_WORK_BYTES = 64 << 10;

  private static final int MOST_WAITING_BYTES = 16 << 10;

  private final Tools tools;
  private final TableSource source;
  private final long mostFileBytes;
  private final long spareBytes;
  private final long sequence;
  private final FileId file;
  private final SnapshotWriter writer;
  private final ValueRef item = new ValueRef();
  private Phase phase = Phase.BEGINNING;
  private End end = End.GIVEN_UP;
  private @Nullable TableBuilder builder;
  private @Nullable SortedTable table;
  private boolean hasMore = true;
  private int workBytes;

  /**
   * @param spareBytes of the disk that it has to leave for others
   */
  TableJob(Tools tools, TableSource source, long mostFileBytes, long spareBytes) {
    this.tools = tools;
    this.source = source;
    this.mostFileBytes = mostFileBytes;
    this.spareBytes = spareBytes;
    sequence = SortedTable.sequenceOf(tools.names().next());
    file = SortedTable.file(source.tables().group(), sequence);
    writer = tools.writer().get();
  }

  /** Goes on; null until it has ended. */
  @Nullable
  End flush(int budgetBytes) {
    workBytes = 0;
    hasMore = false;
    boolean isWritten = phase != Phase.BEGINNING && phase != Phase.MAKING;
    if (phase != Phase.MAKING && phase != Phase.LEAVING && source.isVoid()) {
      leave(End.GIVEN_UP);
    } else if (isWritten && builder != null && writer.lacksRoom() && phase != Phase.LEAVING) {
      leave(End.NO_ROOM);
    }
    source.resume();
    switch (phase) {
      case BEGINNING -> begin(budgetBytes);
      case FILLING, ENDING -> fill(Objects.requireNonNull(builder), budgetBytes);
      case INSTALLING -> install();
      case MAKING, SYNCING, LEAVING -> {}
    }
    if (builder != null && phase != Phase.LEAVING && writer.canWrite()) {
      writer.write();
    }
    if (phase != Phase.LEAVING || writer.isWriting()) {
      return null;
    }
    source.tables().endWriting(file);
    return end;
  }

  /** Whether {@link #flush} goes on though nothing happens until then. */
  boolean hasMore() {
    return hasMore;
  }

  /** Of the items that it has taken in the last flush. */
  int workBytes() {
    return workBytes;
  }

  /** The payload of the table that it has added; 0 if there is none. */
  long writtenBytes() {
    return table == null ? 0 : table.payloadBytes();
  }

  private void begin(int budgetBytes) {
    TableSource.Next next = source.peek(item);
    for (int left = budgetBytes; next == TableSource.Next.PASSED && left > 0; ) {
      left -= ITEM_WORK_BYTES;
      next = source.peek(item);
    }
    if (next == TableSource.Next.ITEM) {
      make();
    } else if (next == TableSource.Next.END) {
      end = End.LAST;
      phase = Phase.INSTALLING;
    }
    hasMore = next == TableSource.Next.PASSED || next == TableSource.Next.END;
  }

  /** A file has its size from the start. What is not written of it takes no room. */
  private void make() {
    long wantedBytes = source.leftBytes() + source.leftBytes() / 4 + SortedTable.PAGE_BYTES;
    long bytes =
        Math.max(
            Math.min(mostFileBytes, SnapshotWriter.fileBytes(wantedBytes)),
            SnapshotWriter.fileBytes(TableBuilder.mostBytesAlone(item, source.engine().rules())));
    TableRoom room = tools.files().room();
    if (source.tables().exists(file)) {
      leave(End.GIVEN_UP); // the next job draws another name
    } else if (!room.canSpare(bytes + spareBytes) || (source.addsData() && !room.mayGrow(bytes))) {
      leave(End.NO_ROOM);
    } else {
      phase = Phase.MAKING;
      tools.files().make(file, bytes, exists -> made(exists, bytes));
    }
  }

  private void made(boolean exists, long fileBytes) {
    if (!exists) {
      leave(End.NO_ROOM);
      return;
    }
    int payloadBytes = Sectors.payloadCapacity((int) (fileBytes - SnapshotWriter.fileOffset(0)));
    builder =
        new TableBuilder(payloadBytes, tools.chunkBytes(), source.engine().rules(), tools.knobs());
    writer.begin(file, sequence);
    phase = Phase.FILLING;
  }

  private void fill(TableBuilder into, int budgetBytes) {
    int left = budgetBytes;
    into.write(writer);
    while (phase == Phase.FILLING && into.waitingBytes() < MOST_WAITING_BYTES) {
      TableSource.Next next = source.peek(item);
      if (next == TableSource.Next.WAIT || left <= 0) {
        hasMore = next != TableSource.Next.WAIT;
        return;
      }
      left -= ITEM_WORK_BYTES;
      if (next == TableSource.Next.ITEM && into.fits(item)) {
        left -= item.itemBytes();
        workBytes += item.itemBytes();
        into.add(item);
        source.take(item);
      } else if (next != TableSource.Next.PASSED) {
        endItems(into, next == TableSource.Next.END ? End.LAST : End.MORE);
      }
      if (into.waitingBytes() >= MOST_WAITING_BYTES) {
        into.write(writer);
      }
    }
    if (phase == Phase.ENDING) {
      finish(into, left);
    }
  }

  private void finish(TableBuilder into, int budgetBytes) {
    boolean goesOn = true;
    for (int left = budgetBytes; goesOn && into.waitingBytes() < MOST_WAITING_BYTES; ) {
      if (left <= 0) {
        hasMore = true;
        return;
      }
      left -= PIECE_WORK_BYTES;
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
  private void endItems(TableBuilder into, End why) {
    end = why;
    phase = into.isEmpty() ? Phase.INSTALLING : Phase.ENDING;
    hasMore = into.isEmpty();
    if (!into.isEmpty()) {
      into.end();
    }
  }

  private void install() {
    BooleanSupplier mayChange = () -> tools.mayChange().test(source.tables().group());
    if (mayChange.getAsBoolean() && source.install(table, mayChange)) {
      phase = Phase.LEAVING;
    } else {
      hasMore = mayChange.getAsBoolean();
    }
  }

  private void leave(End why) {
    if (why == End.NO_ROOM) {
      tools.lacksRoom().run();
    }
    end = why;
    phase = Phase.LEAVING;
    table = null;
    writer.giveUp();
  }
}
