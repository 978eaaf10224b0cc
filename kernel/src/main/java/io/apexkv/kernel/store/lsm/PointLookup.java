package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.BloomFilter;
import io.apexkv.kernel.store.lsm.sstable.IndexBlock;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/** Looks up one key in the sorted runs, newest first. Instances are pooled. */
final class PointLookup extends TableSearch {
  /** What a lookup does on a cache miss. */
  enum Mode {

    /** Reads the block, unless the disk is saturated. */
    PREFETCH,
    REQUIRED
  }

  private final BlockReader reads;
  private final ReadScheduler scheduler;
  private final GrowingBuffer key = new GrowingBuffer();
  private final ValueRef item = new ValueRef();
  private @Nullable LsmVersion runs;
  private Engine.@Nullable ReadCallback reader;
  private Mode mode = Mode.REQUIRED;
  private int cookie;
  private long dueMillis;
  private boolean needsValue;
  private int nextRun;
  private long hash;

  /** The lookup of the same key that waits for this one. */
  private @Nullable PointLookup next;

  private int foundBytes;

  PointLookup(BlockReader reads, ReadScheduler scheduler) {
    super(reads);
    this.reads = reads;
    this.scheduler = scheduler;
  }

  /** Sets the key. */
  PointLookup of(ByteBuffer buffer, int keyOffset, int keyLength) {
    key.set(buffer, keyOffset, keyLength);
    hash = BloomFilter.hash(buffer, keyOffset, keyLength);
    dueMillis = Long.MIN_VALUE;
    needsValue = true;
    return this;
  }

  /**
   * If the value is not needed, a large item is found {@linkplain ValueRef#isTruncated truncated}.
   */
  PointLookup withValue(boolean isNeeded) {
    needsValue = isNeeded;
    return this;
  }

  @Override
  boolean needsValue() {
    return needsValue;
  }

  /** A key that expires by then counts as absent. */
  PointLookup asOf(long millis) {
    dueMillis = millis;
    return this;
  }

  void begin(LsmVersion in, Mode newMode, Engine.ReadCallback newReader, int newCookie) {
    runs = in;
    mode = newMode;
    reader = newReader;
    cookie = newCookie;
    nextRun = 0;
    in.retain();
    if (mode == Mode.PREFETCH || scheduler.mayBegin(this)) {
      search();
    }
  }

  long hash() {
    return hash;
  }

  void comesBefore(PointLookup later) {
    next = later;
  }

  /** Returns the size of the item if it is found without waiting, else 0. */
  int search() {
    foundBytes = 0;
    if (reads.prefetched().find(hash, Objects.requireNonNull(runs), reads.cache(), item)
        && item.compareKey(key.buffer(), 0, key.length()) == 0) {
      foundNewestItem();
    } else {
      enterNextRun();
      proceed();
    }
    return foundBytes;
  }

  private void enterNextRun() {
    List<SortedRun> index = Objects.requireNonNull(runs).runs();
    while (nextRun < index.size()) {
      SortedRun run = index.get(nextRun++);
      int position = run.floor(key.buffer(), 0, key.length(), false);
      if (position >= 0) {
        enter(run.tables().get(position));
        return;
      }
    }
    found(null);
  }

  @Override
  int choose(BlockKind of, IndexBlock blocks) {
    if (of == BlockKind.SECTION && !blocks.mayContain(hash)) {
      enterNextRun();
      return -1;
    }
    return blocks.floor(key.buffer(), 0, key.length(), false);
  }

  @Override
  void takeItems(ByteBuffer buffer, int from, int to) {
    for (int at = from; at < to; at += Items.bytes(buffer, at)) {
      item.set(buffer, at);
      int order = item.compareKey(key.buffer(), 0, key.length());
      if (order == 0) {
        if (mode == Mode.PREFETCH && item.fullItemBytes() <= SsTable.MAX_SHARED_BLOCK_BYTES) {
          reads
              .prefetched()
              .add(
                  hash, Objects.requireNonNull(runs), table().sequence(), blockOffset(), at - from);
        }
        foundNewestItem();
        return;
      }
      if (order > 0) {
        break;
      }
    }
    enterNextRun();
  }

  @Override
  boolean waitsFor(BlockKind of) {
    boolean waits = mode == Mode.REQUIRED || !reads.isSaturated();
    if (!waits) {
      failed();
    } else if (mode == Mode.REQUIRED) {
      scheduler.waits(this);
    }
    return waits;
  }

  private void foundNewestItem() {
    found(item.isTombstone() || item.expiresAtMillis() <= dueMillis ? null : item);
  }

  private void found(@Nullable ValueRef result) {
    foundBytes = result == null ? 0 : result.itemBytes();
    Objects.requireNonNull(reader).found(cookie, result);
    free();
  }

  @Override
  public void failed() {
    Objects.requireNonNull(reader).failed(cookie);
    free();
  }

  private void free() {
    end();
    Objects.requireNonNull(runs).release();
    runs = null;
    reader = null;
    PointLookup later = next;
    next = null;
    scheduler.ended(this, later);
  }
}
