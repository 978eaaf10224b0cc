package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.IndexBlock;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads one page of a range scan. It copies the memtable's part at once, and then overlays the runs
 * one at a time, oldest first. The oldest run has the most keys, so it narrows the range for the
 * others.
 *
 * <p>If newer runs have deleted too many of these keys, another <em>pass</em> follows. After many
 * blocks or passes the page ends short, which bounds its latency.
 */
final class RangeScan extends TableSearch {

  /** Read-ahead is half of the blocks read from a run so far, up to this limit. */
  private static final int MAX_BLOCKS_AHEAD = 16;

  private final Knobs knobs;
  private final BlockReader reads;

  private final KeySpan whole;
  private final VersionSet group;
  private final LsmVersion runs;
  private final PageBuilder memtablePage;
  private final PageBuilder page;
  private final int maxBytes;
  private final Consumer<@Nullable CopiedPage> reader;
  private final Consumer<Runnable> later;
  private final ValueRef item = new ValueRef();
  private int maxKeys;
  private int passes;
  private int blocksOfPage;
  private int blocksOfRun;

  /** The merged items of the older runs. */
  private PageBuilder result;

  private PageBuilder ofRun;
  private int run;

  /** The seek key of the next block. */
  private ByteBuffer key = KeySpan.OPEN;

  private @Nullable ByteBuffer nextKey;

  /**
   * @param memtablePage the memtable's part of the range
   * @param later runs a task in the next turn of the event loop
   */
  RangeScan(
      BlockReader reads,
      VersionSet group,
      KeySpan whole,
      PageBuilder memtablePage,
      int maxKeys,
      int maxBytes,
      Consumer<@Nullable CopiedPage> reader,
      Consumer<Runnable> later) {
    super(reads);
    knobs = reads.knobs();
    this.reads = reads;
    this.group = group;
    runs = group.current();
    this.whole = whole;
    this.memtablePage = memtablePage;
    page = memtablePage.newBuilder(memtablePage.span(), maxKeys, maxBytes);
    // A pass needs one key more than the page, to show that the range continues.
    this.maxKeys = maxKeys + 1;
    this.maxBytes = maxBytes + SsTable.PAGE_BYTES;
    this.reader = reader;
    this.later = later;
    result = newBuilder(memtablePage.span());
    ofRun = result;
    runs.retain();
  }

  /** Reads all runs once. */
  void pass() {
    run = runs.runs().size();
    enterNextRun();
    proceed();
  }

  private PageBuilder newBuilder(KeySpan span) {
    return memtablePage.newBuilder(span, maxKeys, maxBytes);
  }

  private void enterNextRun() {
    while (--run >= 0) {
      KeySpan span = result.span();
      ofRun = newBuilder(span);
      blocksOfRun = 0;
      if (seek(span.isBackwards() ? span.upper() : span.lower())) {
        return;
      }
    }
    endPass();
  }

  /** Enters the table with the next keys from a bound on; false if the run has none. */
  private boolean seek(ByteBuffer bound) {
    SortedRun present = runs.runs().get(run);
    List<SsTable> tables = present.tables();
    key = bound;
    int position = isAtEnd() ? tables.size() - 1 : present.floor(key, 0, key.capacity(), isBack());
    if (position < 0 && isBack()) {
      return false;
    }
    if (position < 0) {
      key = tables.getFirst().firstKey();
      position = 0;
    }
    nextKey = position + 1 < tables.size() ? tables.get(position + 1).firstKey() : null;
    enter(tables.get(position));
    return true;
  }

  @Override
  int choose(BlockKind of, IndexBlock blocks) {
    int block = isAtEnd() ? blocks.count() - 1 : blocks.floor(key, 0, key.capacity(), isBack());
    if (isBack()) {
      ByteBuffer first = blocks.key(block);
      nextKey = KeySpan.compare(first, table().firstKey()) > 0 ? first : table().firstKey();
    } else if (block + 1 < blocks.count()) {
      nextKey = blocks.key(block + 1);
    }
    if (of == BlockKind.SECTION) {
      readAhead(blocks, block);
    }
    return block;
  }

  @Override
  boolean waitsFor(BlockKind of) {
    if (blocksOfRun == 0 && run < runs.runs().size() - 1) {
      group.chargeSeek();
    }
    return true;
  }

  private void readAhead(IndexBlock blocks, int present) {
    int count =
        Math.min(
            Math.min(blocksOfRun / 2, MAX_BLOCKS_AHEAD),
            knobs.get(Knob.RANGE_PAGE_BLOCKS) - blocksOfRun - 1);
    for (int i = 1; i <= count && !reads.isSaturated(); i++) {
      int block = isBack() ? present - i : present + i;
      if (block >= 0 && block < blocks.count()) {
        reads.prefetch(runs, table(), blocks.offset(block), blocks.bytes(block));
      }
    }
  }

  @Override
  void takeItems(ByteBuffer buffer, int from, int to) {
    int[] offsets = new int[Math.min(to - from, 2 * SsTable.PAGE_BYTES) / Items.HEADER_BYTES + 1];
    int count = 0;
    ByteBuffer firstKey = table().firstKey();
    for (int at = from; at < to; at += Items.bytes(buffer, at)) {
      item.set(buffer, at);
      if (item.compareKey(firstKey, 0, firstKey.capacity()) >= 0) {
        offsets[count++] = at;
      }
    }
    boolean wantsMore = true;
    for (int i = 0; wantsMore && i < count; i++) {
      item.set(buffer, offsets[isBack() ? count - 1 - i : i]);
      wantsMore = ofRun.offer(item);
    }
    blocksOfPage++;
    ByteBuffer more = wantsMore && nextKey != null && isInSpan(nextKey) ? nextKey : null;
    boolean endsShort = more != null && !knobs.allows(Knob.RANGE_PAGE_BLOCKS, ++blocksOfRun);
    if (more == null || endsShort || !seek(more)) {
      KeySpan span = more != null && endsShort ? ofRun.span().until(more) : ofRun.span();
      result = newBuilder(span).merge(result, ofRun);
      enterNextRun();
    }
  }

  /** Whether the range has keys beyond a bound. */
  private boolean isInSpan(ByteBuffer bound) {
    ByteBuffer end = ofRun.span().end();
    int order = KeySpan.compare(bound, end);
    return end.capacity() == 0 || (isBack() ? order > 0 : order < 0);
  }

  private void endPass() {
    end();
    result = newBuilder(result.span()).merge(result, memtablePage);
    ByteBuffer passed = result.span().end();
    boolean wantsMore = page.takeAll(result) && !passed.equals(memtablePage.span().end());
    if (wantsMore
        && knobs.allows(Knob.RANGE_PAGE_PASSES, ++passes)
        && knobs.allows(Knob.RANGE_PAGE_BLOCKS, blocksOfPage)) {
      maxKeys = Math.min(2 * maxKeys, knobs.get(Knob.RANGE_PAGE_KEYS));
      result = newBuilder(memtablePage.span().from(passed));
      later.accept(this::pass);
    } else {
      ByteBuffer rest = wantsMore ? passed : page.span().end();
      runs.release();
      reader.accept(page.page(rest.equals(whole.end()) ? KeySpan.OPEN : rest));
    }
  }

  @Override
  public void failed() {
    end();
    runs.release();
    reader.accept(null);
  }

  private boolean isBack() {
    return whole.isBackwards();
  }

  private boolean isAtEnd() {
    return isBack() && key.capacity() == 0;
  }
}
