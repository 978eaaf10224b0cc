package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Known;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.function.ObjLongConsumer;

/**
 * Reads durable entries back from the log, one window at a time, for as many readers as wait.
 *
 * <p>One request <em>leads</em> a read, from the mark before its index (see {@link LogIndex}).
 * Bytes that are not what was written are read once more. Then they count as damage, and the
 * request gets no entries.
 *
 * <p>All groups share the log, so each read also serves the other waiting requests whose entries it
 * has brought. The request that is furthest back usually leads. So groups that are behind come
 * together, and go through the log once for all, and not once each.
 *
 * <p>Entries that have left the shared log come from a {@link ParkedReader}.
 */
final class LogReader implements ParkedReader.Owner {

  /** The least that is read if the window allows it. Holds two marks' worth of log. */
  private static final int LEAST_READ_BYTES = 4 * LogIndex.MARK_SPACING_BYTES;

  /** The oldest request leads one read in so many, so that none waits for ever. */
  private static final int TURNS = 4;

  /** In place of a position: the entry is in a parked file. */
  private static final long PARKED = Long.MIN_VALUE;

  /** Likewise: it was truncated or forgotten. */
  private static final long GONE = Long.MIN_VALUE + 1;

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
  private final LogReadBuffer batches;
  private final ParkedReader parkedReader;
  private final ByteBuffer window;
  private final Segments segments;
  private final LostBatches lost;
  private final BatchRef lastDurable;
  private final int segmentBytes;
  private final Unreadable unreadable;
  private final Disk.Handler windowRead = this::windowRead;

  /** The oldest one first. The leading one is not among them. */
  private final ArrayList<Request> waiting = new ArrayList<>();

  private final ArrayDeque<Request> unused = new ArrayDeque<>();

  /** What runs as soon as nobody uses the window. */
  private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();

  /** Set until its handler has returned. */
  private @Nullable Request leading;

  private int turn;

  /** The range of waiting requests that may still find their entries in the window. */
  private int nextSharer;

  private int endOfSharers;

  /** Where the search for the leading one began; a truncation may have moved it since. */
  private long markPosition;

  private ObjLongConsumer<ParkedFileIndex> parkedDamage = (run, fileOffset) -> {};

  /** The parked file that was last read. */
  private @Nullable ParkedFileIndex parkedRun;

  /** What is being read. */
  private FileId file = new FileId(FileId.Kind.WAL, 1);

  private int offset;
  private int bytes;

  /** Whether who got the last entries still uses the window. */
  private boolean kept;

  private long nowNanos;

  /**
   * @param lastDurable follows the end of the log
   */
  LogReader(
      Disk disk,
      Sectors sectors,
      ByteBuffer window,
      Segments segments,
      LostBatches lost,
      BatchRef lastDurable,
      int segmentBytes,
      Unreadable unreadable) {
    this.disk = disk;
    this.segments = segments;
    this.lost = lost;
    this.lastDurable = lastDurable;
    this.batches = new LogReadBuffer(sectors, window);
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

  /** The window may be used again. Whoever shares it gets entries at the next {@link #time}. */
  void end() {
    kept = false;
    startNext();
  }

  /** Part of every flush. */
  void time(long newNowNanos) {
    nowNanos = newNowNanos;
    if (isShared()) {
      share();
    }
  }

  long nextDeadlineNanos() {
    return isShared() && !kept ? nowNanos : TimerQueue.NONE;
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

  private boolean isShared() {
    return nextSharer < endOfSharers;
  }

  private boolean isFree() {
    return leading == null && !kept && !isShared();
  }

  private void startNext() {
    while (!jobs.isEmpty() && isFree()) {
      jobs.remove().run();
    }
    if (waiting.isEmpty() || !isFree()) {
      return;
    }
    turn = (turn + 1) % TURNS;
    Request request = waiting.remove(turn == 0 ? 0 : furthestBack());
    leading = request;
    markPosition = searchFrom(request);
    if (markPosition == GONE) {
      finish(0, 0);
    } else if (markPosition == LogHoles.OPEN) {
      givePlaceholders(request);
    } else if (markPosition == PARKED) {
      parkedRun = group(request).parked.runWith(request.index);
      parkedReader.read(parkedRun, request.index, request.maxBytes);
    } else {
      file = segments.file(LogIndex.segmentOf(markPosition));
      readWindow(LogIndex.offsetOf(markPosition), Sectors.BLOCK_BYTES);
    }
  }

  private int furthestBack() {
    int furthest = 0;
    long lowest = Long.MAX_VALUE;
    for (int i = 0; i < waiting.size(); i++) {
      long position = searchFrom(waiting.get(i));
      if (position < lowest) {
        lowest = position;
        furthest = i;
      }
    }
    return furthest;
  }

  /** The batch from which to look, {@link LogHoles#OPEN}, {@link #PARKED} or {@link #GONE}. */
  private static long searchFrom(Request request) {
    LogIndex log = group(request).index;
    if (!log.holds(request.index)) {
      return GONE;
    }
    long position = log.holes().positionOf(request.index);
    if (position != LogHoles.USUAL) {
      return position;
    }
    return log.isLogged(request.index) ? log.positionOf(log.markOf(request.index)) : PARKED;
  }

  private void givePlaceholders(Request request) {
    LogIndex log = group(request).index;
    int most = Math.min(request.maxBytes, window.capacity()) / BatchFormat.ENTRY_HEADER_BYTES;
    long holes = log.holes().lastLike(request.index) - request.index + 1;
    int count = (int) Math.min(holes, Math.max(1, most));
    LogHoles.putPlaceholders(log, request.index, count, window);
    finish(count, count * BatchFormat.ENTRY_HEADER_BYTES);
  }

  @Override
  public void gathered(int count, int length) {
    Request request = leading();
    if (!group(request).parked.runs().contains(parkedRun) || count == 0) {
      restart();
      return;
    }
    long lastIndex = group(request).index.holes().lastLike(request.index);
    int beforeHole = (int) Math.min(count - 1, lastIndex - request.index) + 1;
    finish(
        beforeHole, beforeHole == count ? length : BatchFormat.entriesBytes(window, 0, beforeHole));
  }

  @Override
  public void damaged(ParkedFileIndex run, long fileOffset) {
    parkedDamage.accept(run, fileOffset);
    finish(0, 0);
  }

  /** Who hears of damage in a parked file. The read then ends without entries. */
  void onParkedDamage(ObjLongConsumer<ParkedFileIndex> listener) {
    parkedDamage = listener;
  }

  /** The leading request has to be read anew. */
  private void restart() {
    waiting.addFirst(leading());
    leading = null;
    startNext();
  }

  /** Reads half of the window at most, so that it can be shared, unless a batch needs more. */
  private void readWindow(int fileOffset, int batchBytes) {
    offset = lost.skip(LogIndex.segmentOf(markPosition), fileOffset);
    int wanted = Math.min(Math.max(LEAST_READ_BYTES, leading().maxBytes), window.capacity() / 2);
    int most = Math.min(window.capacity(), readableBytes()) & -Sectors.BLOCK_BYTES;
    bytes = Math.min(Math.max(wanted & -Sectors.BLOCK_BYTES, batchBytes), most);
    if (bytes >= batchBytes) {
      disk.read(file, offset, window, batches.placeFor(bytes), bytes, windowRead);
    } else {
      failed(offset);
    }
  }

  /**
   * Up to the next lost batch, or the end of what is durable, or that of the file, which damage may
   * have cut short.
   */
  private int readableBytes() {
    long segment = LogIndex.segmentOf(markPosition);
    int logEnd = segment == lastDurable.segment ? lastDurable.end() : segmentBytes;
    int fileEnd = (int) Math.min(disk.space().bytes(file) & -Sectors.BLOCK_BYTES, logEnd);
    return lost.next(segment, offset, fileEnd) - offset;
  }

  private void windowRead(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    Request request = leading();
    if (searchFrom(request) != markPosition) {
      restart();
      return;
    }
    if (status != DiskStatus.OK || length != bytes) {
      failed(offset);
      return;
    }
    long position = LogIndex.position(LogIndex.segmentOf(markPosition), offset);
    int nextBytes = batches.open(file, position, bytes);
    int count = batches.gather(group(request), request.index, request.maxBytes);
    if (count > 0) {
      nextSharer = 0;
      endOfSharers = waiting.size();
      finish(count, batches.gatheredBytes());
    } else if (nextBytes < 0) {
      failed(batches.endOffset());
    } else {
      readWindow(batches.endOffset(), nextBytes);
    }
  }

  private void failed(int fileOffset) {
    Request request = leading();
    if (request.hasFailed) {
      unreadable.unreadable(group(request).group, request.index, file, fileOffset);
      finish(0, 0);
    } else {
      request.hasFailed = true;
      restart();
    }
  }

  /** Gives the leading request what stands at the front of the window. */
  private void finish(int count, int length) {
    give(leading(), count, length);
    leading = null;
    share();
  }

  /** Serves those that find entries in the window, until one keeps them; then begins a new read. */
  private void share() {
    while (isShared() && !kept) {
      Request request = waiting.get(nextSharer);
      int count = batches.gather(group(request), request.index, request.maxBytes);
      if (count > 0) {
        waiting.remove(nextSharer);
        give(request, count, batches.gatheredBytes());
        endOfSharers--; // only now, lest a job gets the window while the handler has it
      } else {
        nextSharer++;
      }
    }
    startNext();
  }

  private void give(Request request, int count, int length) {
    ReadHandler handler = Known.value(request.handler, "a request has a handler");
    handler.entries(request.index, count, window, 0, length);
    request.group = null;
    request.handler = null;
    unused.push(request);
  }

  private Request leading() {
    return Known.value(leading, "a request leads the read");
  }

  private static GroupLog group(Request request) {
    return Known.value(request.group, "a request names its group");
  }
}
