package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.ItemPage;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.ScanStatistics;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * Reads one page of a range scan: a k-way merge of the sorted runs and a copy of the memtable's
 * part. It reads a large value only if the page returns it.
 *
 * <p>Each <em>pass</em> skips a bounded number of tombstones, shadowed items and due keys, and then
 * yields to the event loop. After many passes or blocks the page ends short, and may be empty.
 */
final class RangeScan {
  /** Skipping a large item takes a disk read, so it counts as this many small items. */
  private static final int LARGE_ITEM_WEIGHT = 64;

  private final Knobs knobs;
  private final BlockReader reads;
  private final ScanStatistics statistics;
  private final LsmVersion runs;
  private final KeySpan whole;
  private final PageBuilder page;
  private final Consumer<@Nullable CopiedPage> reader;
  private final Consumer<Runnable> later;

  private final ItemPage memtable;
  private final ValueRef memtableItem = new ValueRef();
  private boolean hasMemtableItem;

  private final List<RunCursor> cursors = new ArrayList<>();

  /** The cursors that have an item, by key and then newest first. */
  private final PriorityQueue<RunCursor> heap = new PriorityQueue<>(this::compare);

  private final GrowingBuffer lastKey = new GrowingBuffer();

  private int pendingCursors;
  private int pendingValues;
  private boolean isMerged;
  private boolean hasFailed;

  private int passes;
  private int skipsInPass;
  private int blocks;
  private int visited;

  // The weights of the visited items that a compaction would drop, and keep.
  private int garbage;
  private int kept;

  /**
   * @param memtablePage the memtable's part of the range
   * @param later runs a task in the next turn of the event loop
   */
  RangeScan(
      BlockReader reads,
      LsmVersion runs,
      ScanStatistics statistics,
      KeySpan whole,
      PageBuilder memtablePage,
      Consumer<@Nullable CopiedPage> reader,
      Consumer<Runnable> later) {
    knobs = reads.knobs();
    this.reads = reads;
    this.statistics = statistics;
    this.runs = runs;
    this.whole = whole;
    page = memtablePage.newBuilder();
    memtable = memtablePage.page(KeySpan.OPEN);
    hasMemtableItem = memtable.first(memtableItem);
    this.reader = reader;
    this.later = later;
  }

  /** Seeks in all runs concurrently. */
  void start() {
    runs.retain();
    for (int age = 0; age < runs.runs().size(); age++) {
      RunCursor cursor = new RunCursor(reads, runs, age, page.span(), this::cursorReady);
      cursors.add(cursor);
      moved(cursor, cursor.open());
    }
    merge();
  }

  private void moved(RunCursor cursor, boolean isReady) {
    if (!isReady) {
      pendingCursors++;
      return;
    }
    blocks += cursor.blocksRead();
    hasFailed |= cursor.hasFailed();
    if (cursor.hasItem()) {
      heap.add(cursor);
    }
  }

  private void cursorReady(RunCursor cursor) {
    pendingCursors--;
    moved(cursor, true);
    merge();
  }

  private void merge() {
    while (pendingCursors == 0 && !isMerged) {
      if (!knobs.allows(Knob.RANGE_PASS_SKIPS, skipsInPass)) {
        skipsInPass = 0;
        passes++;
        later.accept(this::merge);
        return;
      }
      isMerged = hasFailed || !mergeNext();
    }
    finishIfComplete();
  }

  /** Consumes the first item of all sources; false if the page is complete. */
  private boolean mergeNext() {
    RunCursor first = heap.peek();
    if (hasMemtableItem && (first == null || compareKeys(memtableItem, first.item()) <= 0)) {
      boolean continues = visit(memtableItem, null);
      hasMemtableItem = memtable.step(memtableItem);
      return continues;
    }
    if (first == null || !visit(first.item(), first)) {
      return false;
    }
    heap.remove();
    blocks -= first.blocksRead(); // counted again after the move
    moved(first, first.advance());
    return true;
  }

  /** False if the page ends before this item. */
  private boolean visit(ValueRef item, @Nullable RunCursor source) {
    int order = visited == 0 ? 0 : item.compareKey(lastKey.buffer(), 0, lastKey.length());
    Check.that(whole.isBackwards() ? order <= 0 : order >= 0, "merged runs are in key order");
    boolean isShadowed = visited > 0 && order == 0;
    boolean isLive = !isShadowed && page.takes(item, source == null ? -1 : source.age());
    if (!isShadowed) {
      if (visited > 0 && ((isLive && page.isFull()) || !hasBudget())) {
        page.endAt(
            whole.isBackwards()
                ? KeySpan.copyOf(lastKey.buffer(), 0, lastKey.length())
                : KeySpan.keyOf(item));
        return false;
      }
      lastKey.set(item.buffer(), item.keyOffset(), item.keyLength());
    }
    count(item, isShadowed || item.isTombstone());
    if (!isLive) {
      skipsInPass++;
    } else if (source != null && page.lacksValue(item)) {
      readValue(source);
    } else {
      page.add(item);
    }
    return true;
  }

  /** Each page seeks in every run. It may read as many blocks again, so seeks never dominate. */
  private boolean hasBudget() {
    return knobs.allows(Knob.RANGE_PAGE_PASSES, passes)
        && (blocks < 2 * cursors.size() || knobs.allows(Knob.RANGE_PAGE_BLOCKS, blocks));
  }

  private void count(ValueRef item, boolean isGarbage) {
    int weight =
        Math.min(1 + item.fullItemBytes() / ScanStatistics.SKIP_WORK_BYTES, LARGE_ITEM_WEIGHT);
    garbage += isGarbage ? weight : 0;
    kept += isGarbage ? 0 : weight;
    visited++;
    statistics.countVisit();
  }

  /** Reads a large item into the page, while the merge continues. */
  private void readValue(RunCursor source) {
    int bytes = source.item().fullItemBytes();
    int offset = page.reserve(bytes);
    long address = reads.cache().find(source.itemTable().sequence(), source.itemOffset());
    if (address != BlockCache.NONE) {
      page.fill(offset, reads.cache().buffer(address), BlockCache.offset(address));
      return;
    }
    pendingValues++;
    reads.block(
        source.itemTable(),
        source.itemOffset(),
        bytes,
        new BlockReader.Waiter() {
          @Override
          public void arrived(ByteBuffer buffer, int at) {
            page.fill(offset, buffer, at);
            pendingValues--;
            finishIfComplete();
          }

          @Override
          public void failed() {
            hasFailed = true;
            pendingValues--;
            finishIfComplete();
          }
        });
  }

  private void finishIfComplete() {
    if (!isMerged || pendingValues > 0) {
      return;
    }
    runs.release();
    for (int age = 0; age + 1 < cursors.size(); age++) {
      statistics.chargeSeeks(cursors.get(age).seekReads());
    }
    if (garbage > 2 * kept && !hasFailed) {
      statistics.chargeSkips(page.span(), garbage, reads.knobs());
    }
    ByteBuffer rest = page.span().end();
    reader.accept(hasFailed ? null : page.page(rest.equals(whole.end()) ? KeySpan.OPEN : rest));
  }

  private int compare(RunCursor one, RunCursor other) {
    int order = compareKeys(one.item(), other.item());
    return order != 0 ? order : Integer.compare(one.age(), other.age());
  }

  private int compareKeys(ValueRef one, ValueRef other) {
    int order = one.compareKey(other.buffer(), other.keyOffset(), other.keyLength());
    return whole.isBackwards() ? -order : order;
  }
}
