package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.ObjLongConsumer;

/**
 * Reads durable entries back from the log, one window at a time, for as many readers as wait.
 *
 * <p>From the mark before the wanted index (see {@link LogIndex}) it goes from batch to batch,
 * verifies each, and moves the group's entries together at the front of the window. Bytes that are
 * not what was written are read once more. Then they count as damage, and the reader gets no
 * entries.
 *
 * <p>Entries that have left the shared log come from a {@link ParkedReader}.
 */
final class LogReader implements ParkedReader.Owner {

  /** The usual read; a longer batch is read whole. Holds two marks' worth of log. */
  private static final int WINDOW_BYTES = 4 * LogIndex.MARK_SPACING_BYTES;

  /** In place of a position: the entry is in a parked file. */
  private static final long PARKED = Long.MIN_VALUE;

  private static final class Request {
    @Nullable GroupLog group;
    long index;
    int maxBytes;
    @Nullable ReadHandler handler;
    boolean hasFailed;
  }

  /** Hears of damage that keeps an entry from being read. */
  @FunctionalInterface
  interface Unreadable {
    void unreadable(long group, long index, FileId file, long fileOffset);
  }

  private final Disk disk;
  private final BatchReader reader;
  private final ParkedReader parkedReader;
  private final ByteBuffer window;
  private final Segments segments;
  private final LostBatches lost;
  private final int segmentBytes;
  private final Unreadable unreadable;
  private final Disk.Handler windowRead = this::windowRead;

  private final ArrayDeque<Request> waiting = new ArrayDeque<>();
  private final ArrayDeque<Request> unused = new ArrayDeque<>();

  /** What runs as soon as nobody uses the window. */
  private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();

  /** The request being read for, at the head of the queue while this is set. */
  private boolean active;

  /** The mark's place from which the search began; a truncation may have moved it since. */
  private long markPosition;

  private ObjLongConsumer<ParkedRun> parkedDamage = (run, fileOffset) -> {};

  /** The parked file that was last read. */
  private @Nullable ParkedRun parkedRun;

  /** What the window holds. */
  private FileId file = new FileId(FileId.Kind.WAL, 1);

  private int offset;
  private int bytes;

  /**
   * The group's last durable entry when the window was asked for. The disk may have read the window
   * at any time since: batches after that entry's may be there, or not, or in part.
   */
  private long lastWhenAsked;

  /** Of the records that have the wanted entries. */
  private int recordType;

  /** Entries gathered at the front of the window. */
  private int gathered;

  private int gatheredBytes;

  /** Set when the next entry is not wanted any more. */
  private boolean full;

  /** Whether who got the last entries still uses the window. */
  private boolean kept;

  LogReader(
      Disk disk,
      Sectors sectors,
      ByteBuffer window,
      Segments segments,
      LostBatches lost,
      int segmentBytes,
      Unreadable unreadable) {
    this.disk = disk;
    this.segments = segments;
    this.lost = lost;
    this.reader = new BatchReader(sectors);
    this.parkedReader = new ParkedReader(disk, sectors, window, this);
    this.window = window;
    this.segmentBytes = segmentBytes;
    this.unreadable = unreadable;
  }

  void read(GroupLog group, long index, int maxBytes, ReadHandler handler) {
    LogIndex log = group.index;
    Check.that(log.holds(index), "a read is of the log", index);
    Request pooled = unused.poll();
    Request request = pooled == null ? new Request() : pooled;
    request.group = group;
    request.index = index;
    request.maxBytes = maxBytes;
    request.handler = handler;
    request.hasFailed = false;
    waiting.add(request);
    startNext();
  }

  /** The entries that a handler is given stay in the window until {@link #end}. */
  void keep() {
    kept = true;
  }

  /** The window may be used again. */
  void end() {
    kept = false;
    startNext();
  }

  /** Runs a job when no read is under way. */
  void behindReads(Runnable job) {
    jobs.add(job);
    startNext();
  }

  /** The same for a job that has the {@link #window} until it calls {@link #end}. */
  void borrow(Runnable job) {
    behindReads(
        () -> {
          keep();
          job.run();
        });
  }

  ByteBuffer window() {
    return window;
  }

  private void startNext() {
    while (!jobs.isEmpty() && !active && !kept) {
      jobs.remove().run();
    }
    Request request = waiting.peek();
    if (request == null || active || kept) {
      return;
    }
    active = true;
    gathered = 0;
    gatheredBytes = 0;
    LogIndex log = group(request).index;
    if (!log.holds(request.index)) {
      finish(request); // truncated or forgotten while it waited
      return;
    }
    markPosition = searchFrom(log, request.index);
    if (markPosition == LogHoles.OPEN) {
      givePlaceholders(request);
      return;
    }
    if (markPosition == PARKED) {
      parkedRun = group(request).parked.runWith(request.index);
      parkedReader.read(parkedRun, request.index, request.maxBytes);
      return;
    }
    file = segments.file(LogIndex.segmentOf(markPosition));
    readWindow(LogIndex.offsetOf(markPosition), firstWindowBytes(log, request));
  }

  /** A read gives no entries from beyond the next mark, so it reads no further. */
  private int firstWindowBytes(LogIndex log, Request request) {
    int most = Math.max(WINDOW_BYTES, request.maxBytes & -Sectors.BLOCK_BYTES);
    boolean isAtMark = log.holes().positionOf(request.index) == LogHoles.USUAL;
    int marked = isAtMark ? log.bytesToNextMark(log.markOf(request.index)) : 0;
    return marked > 0 && marked < most
        ? (marked + Sectors.BLOCK_BYTES - 1) & -Sectors.BLOCK_BYTES
        : most;
  }

  /** The batch from which to look for an entry, {@link LogHoles#OPEN} or {@link #PARKED}. */
  private static long searchFrom(LogIndex log, long index) {
    long position = log.holes().positionOf(index);
    if (position != LogHoles.USUAL) {
      return position;
    }
    return log.isLogged(index) ? log.positionOf(log.markOf(index)) : PARKED;
  }

  private void givePlaceholders(Request request) {
    LogIndex log = group(request).index;
    int most = Math.min(request.maxBytes, window.capacity()) / BatchFormat.ENTRY_HEADER_BYTES;
    long holes = log.holes().lastLike(request.index) - request.index + 1;
    gathered = (int) Math.min(holes, Math.max(1, most));
    gatheredBytes = gathered * BatchFormat.ENTRY_HEADER_BYTES;
    LogHoles.putPlaceholders(log, request.index, gathered, window);
    finish(request);
  }

  @Override
  public void gathered(int count, int length) {
    Request request = waiting.element();
    if (group(request).parked.runs().contains(parkedRun) && count > 0) {
      long lastIndex = group(request).index.holes().lastLike(request.index);
      gathered = (int) Math.min(count - 1, lastIndex - request.index) + 1;
      gatheredBytes = gathered == count ? length : 0;
      for (int i = 0; gathered < count && i < gathered; i++) { // those before a hole
        gatheredBytes += (int) BatchFormat.entryBytes(window, gatheredBytes);
      }
      finish(request);
    } else {
      restart();
    }
  }

  @Override
  public void damaged(ParkedRun run, long fileOffset) {
    parkedDamage.accept(run, fileOffset);
    finish(waiting.element());
  }

  /** Who hears of damage in a parked file. The read then ends without entries. */
  void onParkedDamage(ObjLongConsumer<ParkedRun> listener) {
    parkedDamage = listener;
  }

  /** The entry was truncated or parked during the read: it is elsewhere now, or gone. */
  private void restart() {
    active = false;
    startNext();
  }

  private void readWindow(int fileOffset, int wantedBytes) {
    long segment = LogIndex.segmentOf(markPosition);
    offset = lost.skip(segment, fileOffset);
    bytes = Math.min(Math.min(wantedBytes, window.capacity()), readableBytes(offset));
    gathered = 0;
    gatheredBytes = 0;
    full = false;
    lastWhenAsked = group(waiting.element()).index.lastIndex();
    if (bytes > 0) {
      disk.read(file, offset, window, 0, bytes, windowRead);
    } else {
      failed(waiting.element(), offset);
    }
  }

  /** Up to the next lost batch, or to the end of the file, which damage may have cut short. */
  private int readableBytes(int fileOffset) {
    int fileEnd = (int) Math.min(disk.space().bytes(file) & -Sectors.BLOCK_BYTES, segmentBytes);
    return lost.next(LogIndex.segmentOf(markPosition), fileOffset, fileEnd) - fileOffset;
  }

  private void windowRead(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    Request request = waiting.element();
    LogIndex log = group(request).index;
    if (!log.holds(request.index)) {
      finish(request);
      return;
    }
    if (searchFrom(log, request.index) != markPosition) {
      restart();
      return;
    }
    if (status != DiskStatus.OK || length != bytes) {
      failed(request, offset);
      return;
    }
    boolean isFill = log.holes().positionOf(request.index) != LogHoles.USUAL;
    recordType = isFill ? BatchFormat.FILL : BatchFormat.ENTRIES;
    long lastIndex =
        isFill ? lastWhenAsked : Math.min(log.lastOf(log.markOf(request.index)), lastWhenAsked);
    gather(request, Math.min(lastIndex, log.holes().lastLike(request.index)));
  }

  /** Goes through the batches of the window until the entries are together. */
  private void gather(Request request, long lastIndex) {
    int at = 0;
    while (true) {
      boolean enough = full || request.index + gathered > lastIndex;
      if (gathered > 0 && (enough || at == bytes)) {
        finish(request);
        return;
      }
      if (at == bytes) {
        readWindow(offset + at, WINDOW_BYTES);
        return;
      }
      BatchReader.Outcome outcome = reader.open(file, offset + at, window, at, bytes - at);
      if (outcome == BatchReader.Outcome.SHORT && gathered > 0) {
        finish(request);
        return;
      }
      if (outcome == BatchReader.Outcome.SHORT
          && reader.bytes() <= Math.min(window.capacity(), readableBytes(offset + at))) {
        readWindow(offset + at, Math.max(WINDOW_BYTES, reader.bytes()));
        return;
      }
      if (outcome != BatchReader.Outcome.INTACT
          || reader.segment() != LogIndex.segmentOf(markPosition)) {
        failed(request, offset + at);
        return;
      }
      gatherBatch(request, lastIndex);
      at += reader.bytes();
    }
  }

  private void failed(Request request, int fileOffset) {
    if (gathered > 0) {
      finish(request);
    } else if (!request.hasFailed) {
      request.hasFailed = true;
      active = false;
      startNext();
    } else {
      unreadable.unreadable(group(request).group, request.index, file, fileOffset);
      finish(request);
    }
  }

  private void gatherBatch(Request request, long lastIndex) {
    while (reader.next()) {
      if (reader.type() == recordType && reader.group() == group(request).group) {
        gatherRecord(request, lastIndex);
      }
    }
  }

  private void gatherRecord(Request request, long lastIndex) {
    int entry = reader.entriesOffset();
    int from = entry;
    for (int i = 0; i < reader.count() && !full; i++) {
      long index = reader.firstIndex() + i;
      int entryBytes = (int) BatchFormat.entryBytes(window, entry);
      boolean fits = gathered == 0 || gatheredBytes + entry - from + entryBytes <= request.maxBytes;
      if (index < request.index) {
        entry += entryBytes;
        from = entry;
      } else if (index <= lastIndex && fits) {
        entry += entryBytes;
        gathered++;
      } else {
        full = true;
      }
    }
    Bytes.copy(window, from, window, gatheredBytes, entry - from);
    gatheredBytes += entry - from;
  }

  private void finish(Request request) {
    ReadHandler handler = request.handler;
    long index = request.index;
    waiting.remove();
    request.group = null;
    request.handler = null;
    unused.push(request);
    if (handler != null) {
      handler.entries(index, gathered, window, 0, gatheredBytes);
    }
    active = false; // no job gets the window while the handler has it
    startNext();
  }

  private static GroupLog group(Request request) {
    return Known.value(request.group, "a request names its group");
  }
}
