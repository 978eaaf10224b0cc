package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.IndexBlock;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * A position in a key range of one sorted run, in either direction. It copies one data block at a
 * time from the block cache, and truncates large items. The owner retains the version.
 */
final class RunCursor extends TableSearch {
  /** Read-ahead is half of the blocks read so far, up to this limit. */
  private static final int MAX_BLOCKS_AHEAD = 16;

  private final BlockReader reads;
  private final LsmVersion version;
  private final int age;
  private final SortedRun run;
  private final KeySpan span;
  private final Consumer<RunCursor> onReady;
  private final ValueRef item = new ValueRef();

  private int tablePosition;
  private ByteBuffer seekKey = KeySpan.OPEN;

  /** The seek key of the next section; null in the last section. */
  private @Nullable ByteBuffer nextKey;

  // The data blocks of the section that overlap the range, in scan order.
  private int[] blockOffsets = new int[0];
  private int[] blockBytes = new int[0];
  private int block;
  private int prefetched;

  // The items of the block that are in the range.
  private final GrowingBuffer copy = new GrowingBuffer();
  private int[] itemOffsets = new int[32];
  private int items;
  private int position;

  private int blocksRead;
  private int seekReads;
  private boolean hasFailed;

  /**
   * @param age the position of the run in the version
   * @param onReady is called when a move that had to wait has completed or failed
   */
  RunCursor(
      BlockReader reads, LsmVersion version, int age, KeySpan span, Consumer<RunCursor> onReady) {
    super(reads);
    this.reads = reads;
    this.version = version;
    this.age = age;
    run = version.runs().get(age);
    this.span = span;
    this.onReady = onReady;
  }

  /** Moves to the first item; false if that waits for the disk. */
  boolean open() {
    seek(span.isBackwards() ? span.upper() : span.lower());
    proceed();
    return !isSearching();
  }

  /** Moves to the next item; false if that waits for the disk. */
  boolean advance() {
    if (++position < items) {
      point();
      return true;
    }
    nextBlock();
    proceed();
    return !isSearching();
  }

  boolean hasItem() {
    return position < items;
  }

  ValueRef item() {
    return item;
  }

  SsTable itemTable() {
    return run.tables().get(tablePosition);
  }

  /** The payload offset of the item in its table. */
  int itemOffset() {
    return blockOffsets[block] + item.item();
  }

  /** The live payload of the run before the item; without an item, all of it. */
  long bytesBefore() {
    long bytes = hasItem() ? itemOffset() - itemTable().fromOffset() : 0;
    for (SsTable table : hasItem() ? run.tables().subList(0, tablePosition) : run.tables()) {
      bytes += table.itemsEnd() - table.fromOffset();
    }
    return bytes;
  }

  int age() {
    return age;
  }

  int blocksRead() {
    return blocksRead;
  }

  /** The disk reads up to the first data block. */
  int seekReads() {
    return seekReads;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  private void seek(ByteBuffer bound) {
    List<SsTable> tables = run.tables();
    seekKey = bound;
    tablePosition =
        seeksEnd() ? tables.size() - 1 : run.floor(bound, 0, bound.capacity(), span.isBackwards());
    if (tablePosition >= 0) {
      nextKey = tablePosition + 1 < tables.size() ? tables.get(tablePosition + 1).firstKey() : null;
      enter(itemTable());
    } else {
      seekIfInRange(span.isBackwards() ? null : tables.getFirst().firstKey());
    }
  }

  private void seekIfInRange(@Nullable ByteBuffer bound) {
    if (bound != null && span.continuesAfter(bound)) {
      seek(bound);
    } else {
      end();
    }
  }

  private boolean seeksEnd() {
    return span.isBackwards() && seekKey.capacity() == 0;
  }

  @Override
  int choose(BlockKind of, IndexBlock index) {
    int first = seeksEnd() ? index.count() - 1 : floor(index, seekKey, span.isBackwards());
    if (of == BlockKind.SECTION) {
      listBlocks(index, first);
    } else if (span.isBackwards()) {
      nextKey = KeySpan.max(index.key(first), table().firstKey());
    } else if (first + 1 < index.count()) {
      nextKey = index.key(first + 1);
    }
    return first;
  }

  private void listBlocks(IndexBlock index, int first) {
    int last;
    if (span.isBackwards()) {
      last = floor(index, KeySpan.max(span.lower(), table().firstKey()), false);
    } else {
      last = span.upper().capacity() == 0 ? index.count() - 1 : floor(index, span.upper(), true);
    }
    int step = span.isBackwards() ? -1 : 1;
    blockOffsets = new int[1 + Math.max(0, (last - first) * step)];
    blockBytes = new int[blockOffsets.length];
    for (int i = 0; i < blockOffsets.length; i++) {
      blockOffsets[i] = index.offset(first + i * step);
      blockBytes[i] = index.bytes(first + i * step);
    }
    block = 0;
    prefetched = 0;
    readAhead();
  }

  private static int floor(IndexBlock index, ByteBuffer key, boolean isBefore) {
    return index.floor(key, 0, key.capacity(), isBefore);
  }

  private void nextBlock() {
    if (++block == blockOffsets.length) {
      seekIfInRange(nextKey);
      return;
    }
    enterBlock(itemTable(), blockOffsets[block], blockBytes[block]);
    readAhead();
  }

  private void readAhead() {
    int last =
        Math.min(block + Math.min(blocksRead / 2, MAX_BLOCKS_AHEAD), blockOffsets.length - 1);
    for (prefetched = Math.max(prefetched, block); prefetched < last && !reads.isSaturated(); ) {
      prefetched++;
      reads.prefetch(version, table(), blockOffsets[prefetched], blockBytes[prefetched]);
    }
  }

  @Override
  void takeItems(ByteBuffer buffer, int from, int to) {
    blocksRead++;
    copy.set(buffer, from, to - from);
    items = 0;
    position = 0;
    boolean isInterior = block > 0 && block + 1 < blockOffsets.length;
    int trimmedBytes = Math.max(0, table().fromOffset() - blockOffsets[block]);
    for (int at = trimmedBytes; at < copy.length(); at += item.itemBytes()) {
      item.set(copy.buffer(), at);
      if (isInterior || !(span.beginsAfter(item) || span.endsBefore(item))) {
        itemOffsets =
            items < itemOffsets.length ? itemOffsets : Arrays.copyOf(itemOffsets, 2 * items);
        itemOffsets[items++] = at;
      }
    }
    if (hasItem()) {
      item.set(copy.buffer(), itemOffsets[0]);
      ByteBuffer firstKey = table().firstKey();
      Check.that(
          item.compareKey(firstKey, 0, firstKey.capacity()) >= 0,
          "a scan reads only the live part of a table");
      point();
      end();
    } else {
      nextBlock();
    }
  }

  private void point() {
    item.set(copy.buffer(), itemOffsets[span.isBackwards() ? items - 1 - position : position]);
  }

  @Override
  boolean needsValue() {
    return false;
  }

  @Override
  boolean waitsFor(BlockKind of) {
    seekReads += blocksRead == 0 ? 1 : 0;
    return true;
  }

  @Override
  void resumed() {
    if (!isSearching()) {
      onReady.accept(this);
    }
  }

  @Override
  public void failed() {
    hasFailed = true;
    end();
    onReady.accept(this);
  }
}
