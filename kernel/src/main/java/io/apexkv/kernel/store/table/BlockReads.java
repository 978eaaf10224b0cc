package io.apexkv.kernel.store.table;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.store.wal.Disk;
import io.apexkv.kernel.store.wal.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Reads pieces of tables from the disk, many at once, and checks their sectors. All who want the
 * same block share one read. They get it in a flush, straight from the memory that it was read
 * into. So a reader advances however small the cache is.
 */
final class BlockReads {
  /** Waits for a piece. */
  interface Waiter {
    /** The piece is valid during the call. */
    void arrived(ByteBuffer buffer, int at);

    void failed();
  }

  /** Hears of a piece that two reads in a row have not brought. */
  interface Damages {
    void found(SortedTable table, long fileOffset);
  }

  private static final long WHOLE = -1;

  private final Knobs knobs;

  private final class Read implements Disk.Handler {
    final ArrayDeque<Waiter> waiters = new ArrayDeque<>(2);
    @Nullable SortedTable table;
    int offset;
    int bytes;
    boolean isBlock;
    int firstPage;
    int tries;
    boolean isJudged;
    DiskStatus status = DiskStatus.OK;

    SortedTable table() {
      return Objects.requireNonNull(table);
    }

    int pages() {
      return Math.ceilDiv(offset + bytes, SortedTable.PAGE_BYTES) - offset / SortedTable.PAGE_BYTES;
    }

    long fileOffset() {
      return SnapshotWriter.fileOffset(offset);
    }

    /** Where the pages are in the buffer. */
    int at() {
      return firstPage * Sectors.BLOCK_BYTES;
    }

    @Override
    public void done(DiskStatus newStatus, @Nullable ByteBuffer ignored, int length) {
      status = newStatus;
      ended.addLast(this);
    }
  }

  private final Disk disk;
  private final Sectors sectors;
  private final BlockCache cache;
  private final Supplier<ByteBuffer> chunk;
  private final Damages damages;
  private final ArrayDeque<Read> waiting = new ArrayDeque<>();
  private final ArrayDeque<Read> ended = new ArrayDeque<>();
  private final ArrayDeque<Read> unused = new ArrayDeque<>();

  /** By {@link BlockCache#name}: the reads of blocks that have not ended. */
  private final LongMap<Read> shared = new LongMap<>();

  private ByteBuffer buffer = KeySpan.OPEN;
  private boolean[] isPageUsed = new boolean[0];
  private int underWay;
  private long wantedBytes;
  private long blockReads;

  /**
   * @param chunk gives the memory to read into, when that is first needed
   */
  BlockReads(
      Disk disk,
      Sectors sectors,
      BlockCache cache,
      Supplier<ByteBuffer> chunk,
      Damages damages,
      Knobs knobs) {
    this.knobs = knobs;
    this.disk = disk;
    this.sectors = sectors;
    this.cache = cache;
    this.chunk = chunk;
    this.damages = damages;
  }

  Knobs knobs() {
    return knobs;
  }

  BlockCache cache() {
    return cache;
  }

  /** Reads a block, which the cache gets too. */
  void block(SortedTable table, int offset, int bytes, Waiter waiter) {
    long name = BlockCache.name(table.sequence(), offset);
    Read known = shared.get(name);
    if (known != null && known.offset == offset) {
      known.waiters.addLast(waiter);
      return;
    }
    Read read = piece(table, offset, bytes, waiter);
    read.isBlock = true;
    shared.put(name, read);
    blockReads++;
  }

  /** Brings a block into the cache, unless it is there or on its way. Its runs stay meanwhile. */
  void prefetch(Runs runs, SortedTable table, int offset, int bytes) {
    if (cache.find(table.sequence(), offset) != BlockCache.NONE
        || shared.get(BlockCache.name(table.sequence(), offset)) != null) {
      return;
    }
    runs.beginRead();
    block(
        table,
        offset,
        bytes,
        new Waiter() {
          @Override
          public void arrived(ByteBuffer block, int at) {
            runs.endRead();
          }

          @Override
          public void failed() {
            runs.endRead();
          }
        });
  }

  /** Reads any piece of the payload, for this waiter alone. */
  void read(SortedTable table, int offset, int bytes, Waiter waiter) {
    piece(table, offset, bytes, waiter).isBlock = false;
  }

  private Read piece(SortedTable table, int offset, int bytes, Waiter waiter) {
    if (buffer.capacity() == 0) {
      buffer = chunk.get();
      isPageUsed = new boolean[buffer.capacity() / Sectors.BLOCK_BYTES];
    }
    Read read = unused.isEmpty() ? new Read() : unused.removeLast();
    read.table = table;
    read.offset = offset;
    read.bytes = bytes;
    read.tries = 0;
    read.isJudged = false;
    read.waiters.addLast(waiter);
    wantedBytes += bytes;
    waiting.addLast(read);
    beginWaiting();
    return read;
  }

  /** Whether so much is wanted that a block which is needed only later should not be added. */
  boolean isCrowded() {
    return wantedBytes > buffer.capacity();
  }

  /** None passes another, or short reads could keep a long one waiting for ever. */
  private void beginWaiting() {
    while (!waiting.isEmpty()
        && knobs.allows(Knob.INFLIGHT_BLOCK_READS, underWay)
        && takePages(waiting.getFirst())) {
      underWay++;
      submit(waiting.removeFirst());
    }
  }

  private boolean takePages(Read read) {
    int pages = read.pages();
    int free = 0;
    for (int page = 0; page < isPageUsed.length; page++) {
      free = isPageUsed[page] ? 0 : free + 1;
      if (free == pages) {
        read.firstPage = page + 1 - pages;
        Arrays.fill(isPageUsed, read.firstPage, page + 1, true);
        return true;
      }
    }
    return false;
  }

  private void submit(Read read) {
    read.tries++;
    int length = read.pages() * Sectors.BLOCK_BYTES;
    disk.read(read.table().file(), read.fileOffset(), buffer, read.at(), length, read);
  }

  /** Gives waiters what has come, as far as the budget of a flush allows. */
  void flush() {
    int leftBytes = knobs.get(Knob.BLOCK_DELIVERY_BYTES);
    while (!ended.isEmpty() && knobs.hasLeft(Knob.BLOCK_DELIVERY_BYTES, leftBytes)) {
      Read read = ended.getFirst();
      if (!read.isJudged && !judge(read)) {
        submit(ended.removeFirst());
        continue;
      }
      Waiter waiter = read.waiters.removeFirst();
      if (read.status == DiskStatus.OK) {
        waiter.arrived(buffer, read.at() + read.offset % SortedTable.PAGE_BYTES);
      } else {
        waiter.failed();
      }
      leftBytes -= read.bytes;
      if (read.waiters.isEmpty()) {
        release(ended.removeFirst());
      }
    }
    beginWaiting();
  }

  /** False if the read is to be tried again. */
  private boolean judge(Read read) {
    long damagedAt = read.status == DiskStatus.OK ? join(read) : read.fileOffset();
    if (damagedAt != WHOLE && read.tries == 1) {
      return false;
    }
    read.isJudged = true;
    long sequence = read.table().sequence();
    if (read.isBlock) {
      shared.remove(BlockCache.name(sequence, read.offset));
    }
    if (damagedAt != WHOLE) {
      read.status = DiskStatus.IO_ERROR;
      damages.found(read.table(), damagedAt);
    } else if (read.isBlock) {
      int at = read.at() + read.offset % SortedTable.PAGE_BYTES;
      cache.add(sequence, read.offset, buffer, at, read.bytes);
    }
    return true;
  }

  /** Moves the payloads of the piece's sectors together; returns where one is damaged. */
  private long join(Read read) {
    int begin = read.offset % SortedTable.PAGE_BYTES;
    int end = Math.ceilDiv(begin + read.bytes, Sectors.PAYLOAD_BYTES);
    for (int sector = begin / Sectors.PAYLOAD_BYTES; sector < end; sector++) {
      int at = read.at() + sector * Sectors.SECTOR_BYTES;
      long fileOffset = read.fileOffset() + (long) sector * Sectors.SECTOR_BYTES;
      if (sectors.classify(read.table().file(), fileOffset, buffer, at) != Sectors.Kind.VALID
          || Sectors.sequence(buffer, at) != read.table().sequence()) {
        return fileOffset;
      }
      disk.accept(read.table().file(), fileOffset, buffer, at, Sectors.SECTOR_BYTES);
      int joined = read.at() + sector * Sectors.PAYLOAD_BYTES;
      Bytes.copy(buffer, at, buffer, joined, Sectors.PAYLOAD_BYTES);
    }
    return WHOLE;
  }

  private void release(Read read) {
    Arrays.fill(isPageUsed, read.firstPage, read.firstPage + read.pages(), false);
    underWay--;
    wantedBytes -= read.bytes;
    read.table = null;
    if (unused.size() < 2 * knobs.get(Knob.INFLIGHT_BLOCK_READS)) {
      unused.addLast(read);
    }
  }

  /** Whether {@link #flush} has something to do. */
  boolean hasMore() {
    return !ended.isEmpty();
  }

  long blockReads() {
    return blockReads;
  }
}
