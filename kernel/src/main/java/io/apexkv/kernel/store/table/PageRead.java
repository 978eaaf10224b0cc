package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads one page of a span. It copies the memtable's part at once, and then lays the runs over each
 * other, the oldest first. That one has most keys, so it shortens the span for all others. Only one
 * run is read at a time. If newer runs have deleted too many of these keys, another such
 * <em>pass</em> follows. After many blocks or passes the page ends short, so that its answer is in
 * time.
 */
final class PageRead extends TableDescent {

  /** A run's next blocks are asked for together: half as many as it has given, up to so many. */
  private static final int MOST_BLOCKS_AHEAD = 16;

  private final Knobs knobs;
  private final BlockReads reads;

  private final KeySpan whole;
  private final GroupTables group;
  private final Runs runs;
  private final PageList newest;
  private final PageList page;
  private final int mostBytes;
  private final Consumer<@Nullable CopiedPage> reader;
  private final Consumer<Runnable> later;
  private final ValueRef item = new ValueRef();
  private int mostKeys;
  private int passes;
  private int blocksOfPage;
  private int blocksOfRun;

  /** What the runs before the present one have made, and what that one has. */
  private PageList result;

  private PageList ofRun;
  private int run;

  /** Where the next block is looked for, and where the one behind it will be; null at the end. */
  private ByteBuffer key = KeySpan.OPEN;

  private @Nullable ByteBuffer nextKey;

  /**
   * @param newest the memtable's part of the span
   * @param later runs something in the next flush
   */
  PageRead(
      BlockReads reads,
      GroupTables group,
      KeySpan whole,
      PageList newest,
      int mostKeys,
      int mostBytes,
      Consumer<@Nullable CopiedPage> reader,
      Consumer<Runnable> later) {
    super(reads);
    knobs = reads.knobs();
    this.reads = reads;
    this.group = group;
    runs = group.runs();
    this.whole = whole;
    this.newest = newest;
    page = newest.another(newest.span(), mostKeys, mostBytes);
    // A pass needs one key more than the page, to show that the span goes on.
    this.mostKeys = mostKeys + 1;
    this.mostBytes = mostBytes + SortedTable.PAGE_BYTES;
    this.reader = reader;
    this.later = later;
    result = list(newest.span());
    ofRun = result;
    runs.beginRead();
  }

  /** Reads all runs once. */
  void pass() {
    run = runs.list().size();
    enterNextRun();
    proceed();
  }

  private PageList list(KeySpan span) {
    return newest.another(span, mostKeys, mostBytes);
  }

  private void enterNextRun() {
    while (--run >= 0) {
      KeySpan span = result.span();
      ofRun = list(span);
      blocksOfRun = 0;
      if (seek(span.isBackwards() ? span.upper() : span.lower())) {
        return;
      }
    }
    endPass();
  }

  /** Enters the table with the next keys from a bound on; false if the run has none. */
  private boolean seek(ByteBuffer bound) {
    SortedRun present = runs.list().get(run);
    List<SortedTable> tables = present.tables();
    key = bound;
    int place = isAtEnd() ? tables.size() - 1 : present.floor(key, 0, key.capacity(), isBack());
    if (place < 0 && isBack()) {
      return false;
    }
    if (place < 0) {
      key = tables.getFirst().firstKey();
      place = 0;
    }
    nextKey = place + 1 < tables.size() ? tables.get(place + 1).firstKey() : null;
    enter(tables.get(place));
    return true;
  }

  @Override
  int choose(Level of, IndexBlock blocks) {
    int block = isAtEnd() ? blocks.count() - 1 : blocks.floor(key, 0, key.capacity(), isBack());
    if (isBack()) {
      ByteBuffer first = blocks.key(block);
      nextKey = KeySpan.compare(first, table().firstKey()) > 0 ? first : table().firstKey();
    } else if (block + 1 < blocks.count()) {
      nextKey = blocks.key(block + 1);
    }
    if (of == Level.SECTION) {
      readAhead(blocks, block);
    }
    return block;
  }

  @Override
  boolean waitsFor(Level of) {
    if (blocksOfRun == 0 && run < runs.list().size() - 1) {
      group.tookDetour();
    }
    return true;
  }

  private void readAhead(IndexBlock blocks, int present) {
    int count =
        Math.min(
            Math.min(blocksOfRun / 2, MOST_BLOCKS_AHEAD),
            knobs.get(Knob.RANGE_PAGE_BLOCKS) - blocksOfRun - 1);
    for (int i = 1; i <= count && !reads.isCrowded(); i++) {
      int block = isBack() ? present - i : present + i;
      if (block >= 0 && block < blocks.count()) {
        reads.prefetch(runs, table(), blocks.offset(block), blocks.bytes(block));
      }
    }
  }

  @Override
  void takeItems(ByteBuffer buffer, int from, int to) {
    int[] offsets =
        new int[Math.min(to - from, 2 * SortedTable.PAGE_BYTES) / Items.HEADER_BYTES + 1];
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
      result = list(span).merge(result, ofRun);
      enterNextRun();
    }
  }

  /** Whether the span has keys beyond a bound. */
  private boolean isInSpan(ByteBuffer bound) {
    ByteBuffer end = ofRun.span().end();
    int order = KeySpan.compare(bound, end);
    return end.capacity() == 0 || (isBack() ? order > 0 : order < 0);
  }

  private void endPass() {
    end();
    result = list(result.span()).merge(result, newest);
    ByteBuffer passed = result.span().end();
    boolean wantsMore = page.takeAll(result) && !passed.equals(newest.span().end());
    if (wantsMore
        && knobs.allows(Knob.RANGE_PAGE_PASSES, ++passes)
        && knobs.allows(Knob.RANGE_PAGE_BLOCKS, blocksOfPage)) {
      mostKeys = Math.min(2 * mostKeys, knobs.get(Knob.RANGE_PAGE_KEYS));
      result = list(newest.span().from(passed));
      later.accept(this::pass);
    } else {
      ByteBuffer rest = wantsMore ? passed : page.span().end();
      runs.endRead();
      reader.accept(page.page(rest.equals(whole.end()) ? KeySpan.OPEN : rest));
    }
  }

  @Override
  public void failed() {
    end();
    runs.endRead();
    reader.accept(null);
  }

  private boolean isBack() {
    return whole.isBackwards();
  }

  private boolean isAtEnd() {
    return isBack() && key.capacity() == 0;
  }
}
