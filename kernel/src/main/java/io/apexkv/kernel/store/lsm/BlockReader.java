package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads table blocks from disk concurrently, and verifies their checksums. Requests for the same
 * block share one read. Waiters get the read buffer itself, so they make progress however small the
 * cache is.
 */
final class BlockReader {
  /** Receives the result of a read. */
  interface Waiter {
    /** The bytes are valid during the call. */
    void arrived(ByteBuffer buffer, int at);

    void failed();
  }

  /** Is told of bytes that failed verification in two consecutive reads. */
  interface CorruptionListener {
    void found(SsTable table, long fileOffset);
  }

  private static final long INTACT = -1;

  private final Knobs knobs;

  private final class Read implements Disk.Handler {
    final ArrayDeque<Waiter> waiters = new ArrayDeque<>(2);
    @Nullable SsTable table;
    int offset;
    int bytes;
    boolean isBlock;
    int firstPage;
    int tries;
    boolean isVerified;
    DiskStatus status = DiskStatus.OK;

    SsTable table() {
      return Objects.requireNonNull(table);
    }

    int pages() {
      return Math.ceilDiv(offset + bytes, SsTable.PAGE_BYTES) - offset / SsTable.PAGE_BYTES;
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
      completed.addLast(this);
    }
  }

  /** Caches and delivers an item or row that is assembled from several reads. */
  private final class Assembly implements Waiter {
    final List<Waiter> waiters = new ArrayList<>();
    final long sequence;
    final int cacheOffset;

    Assembly(long sequence, int cacheOffset) {
      this.sequence = sequence;
      this.cacheOffset = cacheOffset;
    }

    @Override
    public void arrived(ByteBuffer item, int at) {
      assemblies.remove(BlockCache.cacheKey(sequence, cacheOffset));
      cache.add(sequence, cacheOffset, item, at, Items.bytes(item, at));
      waiters.forEach(waiter -> waiter.arrived(item, at));
    }

    @Override
    public void failed() {
      assemblies.remove(BlockCache.cacheKey(sequence, cacheOffset));
      waiters.forEach(Waiter::failed);
    }
  }

  private final Disk disk;
  private final Sectors sectors;
  private final BlockCache cache;
  private final Supplier<ByteBuffer> chunk;
  private final CorruptionListener corruption;
  private final ArrayDeque<Read> waiting = new ArrayDeque<>();
  private final ArrayDeque<Read> completed = new ArrayDeque<>();
  private final ArrayDeque<Read> unused = new ArrayDeque<>();

  /** The block reads in flight, by {@link BlockCache#cacheKey}. */
  private final LongMap<Read> shared = new LongMap<>();

  private final LongMap<Assembly> assemblies = new LongMap<>();

  private final PrefetchedItems prefetched = new PrefetchedItems();

  private ByteBuffer buffer = KeySpan.OPEN;
  private final BitSet usedPages = new BitSet();
  private int inFlight;
  private long pendingBytes;
  private long blockReads;

  /**
   * @param chunk allocates the read buffer on first use
   */
  BlockReader(
      Disk disk,
      Sectors sectors,
      BlockCache cache,
      Supplier<ByteBuffer> chunk,
      CorruptionListener corruption,
      Knobs knobs) {
    this.knobs = knobs;
    this.disk = disk;
    this.sectors = sectors;
    this.cache = cache;
    this.chunk = chunk;
    this.corruption = corruption;
  }

  Knobs knobs() {
    return knobs;
  }

  PrefetchedItems prefetched() {
    return prefetched;
  }

  BlockCache cache() {
    return cache;
  }

  /** Reads a block, and adds it to the cache. */
  void block(SsTable table, int offset, int bytes, Waiter waiter) {
    long name = BlockCache.cacheKey(table.sequence(), offset);
    Read known = shared.get(name);
    if (known != null && known.offset == offset) {
      known.waiters.addLast(waiter);
      return;
    }
    Read read = enqueue(table, offset, bytes, waiter);
    read.isBlock = true;
    shared.put(name, read);
    blockReads++;
  }

  /** The cache address of the result of {@link #keyBlock}, or {@link BlockCache#NONE}. */
  long findKeyBlock(SsTable table, int offset, int bytes) {
    return cache.find(table.sequence(), bytes > SsTable.MAX_SHARED_BLOCK_BYTES ? ~offset : offset);
  }

  /** Like {@link #block} for a data block, but a large item arrives truncated. */
  void keyBlock(SsTable table, int offset, int bytes, Waiter waiter) {
    if (bytes > SsTable.MAX_SHARED_BLOCK_BYTES) {
      assemble(table, offset, waiter, all -> TruncatedRead.start(this, table, offset, bytes, all));
    } else {
      block(table, offset, bytes, waiter);
    }
  }

  /** The cache address of the result of {@link #secondaryBlock}, or {@link BlockCache#NONE}. */
  long findSecondaryBlock(SsTable table, int block) {
    int offset = table.secondaryIndex().blockOffset(block);
    return cache.find(table.sequence(), table.hasIndirectIndex() ? ~offset : offset);
  }

  /** Like {@link #block}, for a block of the secondary index. */
  void secondaryBlock(SsTable table, int block, Waiter waiter) {
    int offset = table.secondaryIndex().blockOffset(block);
    if (table.hasIndirectIndex()) {
      assemble(table, offset, waiter, all -> IndirectIndexRead.start(this, table, block, all));
    } else {
      block(table, offset, table.secondaryIndex().blockBytes(block), waiter);
    }
  }

  /** The result is cached under the complement of the offset, which no block has. */
  private void assemble(SsTable table, int offset, Waiter waiter, Consumer<Waiter> start) {
    long name = BlockCache.cacheKey(table.sequence(), ~offset);
    Assembly assembly = assemblies.get(name);
    if (assembly == null || assembly.sequence != table.sequence()) {
      assembly = new Assembly(table.sequence(), ~offset);
      assemblies.put(name, assembly);
      blockReads++;
      start.accept(assembly);
    }
    assembly.waiters.add(waiter);
  }

  /** Reads a {@link #keyBlock} into the cache. Retains the version meanwhile. */
  void prefetch(LsmVersion runs, SsTable table, int offset, int bytes) {
    if (findKeyBlock(table, offset, bytes) != BlockCache.NONE) {
      return;
    }
    runs.retain();
    keyBlock(
        table,
        offset,
        bytes,
        new Waiter() {
          @Override
          public void arrived(ByteBuffer block, int at) {
            runs.release();
          }

          @Override
          public void failed() {
            runs.release();
          }
        });
  }

  /** Reads any range of the payload, bypassing the cache. */
  void read(SsTable table, int offset, int bytes, Waiter waiter) {
    enqueue(table, offset, bytes, waiter).isBlock = false;
  }

  private Read enqueue(SsTable table, int offset, int bytes, Waiter waiter) {
    if (buffer.capacity() == 0) {
      buffer = chunk.get();
    }
    Read read = unused.isEmpty() ? new Read() : unused.removeLast();
    read.table = table;
    read.offset = offset;
    read.bytes = bytes;
    read.tries = 0;
    read.isVerified = false;
    read.waiters.addLast(waiter);
    pendingBytes += bytes;
    waiting.addLast(read);
    beginWaiting();
    return read;
  }

  /** Whether so many reads are pending that prefetching should stop. */
  boolean isSaturated() {
    return pendingBytes > buffer.capacity();
  }

  /** Strictly in order, or short reads could starve a long one. */
  private void beginWaiting() {
    while (!waiting.isEmpty()
        && knobs.allows(Knob.INFLIGHT_BLOCK_READS, inFlight)
        && takePages(waiting.getFirst())) {
      inFlight++;
      submit(waiting.removeFirst());
    }
  }

  private boolean takePages(Read read) {
    int pages = read.pages();
    int first = usedPages.nextClearBit(0);
    while (first + pages <= buffer.capacity() / Sectors.BLOCK_BYTES) {
      int nextUsed = usedPages.nextSetBit(first);
      if (nextUsed < 0 || nextUsed - first >= pages) {
        read.firstPage = first;
        usedPages.set(first, first + pages);
        return true;
      }
      first = usedPages.nextClearBit(nextUsed);
    }
    return false;
  }

  private void submit(Read read) {
    read.tries++;
    int length = read.pages() * Sectors.BLOCK_BYTES;
    disk.read(read.table().file(), read.fileOffset(), buffer, read.at(), length, read);
  }

  /** Delivers completed reads, within the budget of one turn. */
  void poll() {
    int leftBytes = knobs.get(Knob.BLOCK_DELIVERY_BYTES);
    while (!completed.isEmpty() && knobs.hasLeft(Knob.BLOCK_DELIVERY_BYTES, leftBytes)) {
      Read read = completed.getFirst();
      if (!read.isVerified && !verify(read)) {
        submit(completed.removeFirst());
        continue;
      }
      Waiter waiter = read.waiters.removeFirst();
      if (read.status == DiskStatus.OK) {
        waiter.arrived(buffer, read.at() + read.offset % SsTable.PAGE_BYTES);
      } else {
        waiter.failed();
      }
      leftBytes -= read.bytes;
      if (read.waiters.isEmpty()) {
        release(completed.removeFirst());
      }
    }
    beginWaiting();
  }

  /** False if the read is to be tried again. */
  private boolean verify(Read read) {
    long damagedAt = read.status == DiskStatus.OK ? join(read) : read.fileOffset();
    if (damagedAt != INTACT && read.tries == 1) {
      return false;
    }
    read.isVerified = true;
    long sequence = read.table().sequence();
    if (read.isBlock) {
      shared.remove(BlockCache.cacheKey(sequence, read.offset));
    }
    if (damagedAt != INTACT) {
      read.status = DiskStatus.IO_ERROR;
      corruption.found(read.table(), damagedAt);
    } else if (read.isBlock) {
      int at = read.at() + read.offset % SsTable.PAGE_BYTES;
      cache.add(sequence, read.offset, buffer, at, read.bytes);
    }
    return true;
  }

  /**
   * Verifies the sectors and joins their payloads. Returns a corrupt offset, or {@link #INTACT}.
   */
  private long join(Read read) {
    int begin = read.offset % SsTable.PAGE_BYTES;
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
    return INTACT;
  }

  private void release(Read read) {
    usedPages.clear(read.firstPage, read.firstPage + read.pages());
    inFlight--;
    pendingBytes -= read.bytes;
    Check.that((inFlight == 0) == usedPages.isEmpty(), "only a read in flight holds pages");
    Check.that(inFlight > 0 || !waiting.isEmpty() || pendingBytes == 0, "pending reads add up");
    read.table = null;
    if (unused.size() < 2 * knobs.get(Knob.INFLIGHT_BLOCK_READS)) {
      unused.addLast(read);
    }
  }

  /** Whether {@link #poll} has something to do. */
  boolean hasMore() {
    return !completed.isEmpty();
  }

  long blockReads() {
    return blockReads;
  }
}
