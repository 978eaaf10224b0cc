package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.CopiedPage;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.version.ApplyPosition;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Reads one group's {@link RangePage}s. A callback gets null if its read meets a corrupt block. */
final class RangePageReader {
  /** A gap, and the number of readable runs above it. */
  private record Obstruction(SalvageIterator.Gap gap, long run, int newerRuns) {
    boolean mayShadow(ValueRef item, int age) {
      return age >= newerRuns && gap.mayContain(item.buffer(), item.keyOffset(), item.keyLength());
    }
  }

  private final LsmEngine engine;
  private final LsmDiskTier diskTier;
  private final List<TableRepair> tables;
  private final Knobs knobs;
  private final int chunkBytes;

  RangePageReader(
      LsmEngine engine,
      LsmDiskTier diskTier,
      List<TableRepair> tables,
      Knobs knobs,
      int chunkBytes) {
    this.engine = engine;
    this.diskTier = diskTier;
    this.tables = tables;
    this.knobs = knobs;
    this.chunkBytes = chunkBytes;
  }

  /** Reads the first page of a range from the memtable and these runs. */
  void read(
      KeySpan whole,
      LsmVersion runs,
      PageBuilder.@Nullable Filter filter,
      Consumer<@Nullable RangePage> then) {
    KeySpan span = clipAtCorruption(whole);
    ApplyPosition position = engine.position();
    int maxBytes = Math.min(knobs.get(Knob.REPAIR_PAGE_BYTES), chunkBytes / 8);
    LsmVersion files = engine.versions().current();
    files.retain();
    diskTier.scan(
        runs,
        new PageBuilder(span, maxBytes, maxBytes, Long.MIN_VALUE, true, knobs).with(filter),
        page -> {
          files.release();
          if (page != null && page.items().position() >= maxBytes) {
            knobs.reached(Knob.REPAIR_PAGE_BYTES);
          }
          then.accept(
              page == null
                  ? null
                  : new RangePage(position, span.clip(page.rest()), flushable(page)));
        });
  }

  /** Reads a partial page, without the runs that have a gap at the start of the range. */
  void readAroundGaps(KeySpan whole, Consumer<@Nullable RangePage> then) {
    LsmVersion current = engine.versions().current();
    List<SortedRun> readable = new ArrayList<>();
    List<Obstruction> gaps = new ArrayList<>();
    KeySpan common = whole.until(KeySpan.OPEN);
    for (SortedRun run : current.runs()) {
      SalvageIterator.Gap gap = gapAt(run, whole.lower());
      if (gap == null) {
        readable.add(run);
      } else {
        gaps.add(new Obstruction(gap, run.number(), readable.size()));
        common = common.clip(gap.span().upper());
      }
    }
    if (gaps.isEmpty()) {
      then.accept(null);
      return;
    }
    ByteBuffer gapEnd = common.upper();
    long index = engine.history().endOf(current, gaps.getFirst().run);
    read(
        whole.clip(gapEnd),
        new LsmVersion(readable),
        (item, age) -> isCurrent(item, age, gaps),
        page ->
            then.accept(
                page == null
                    ? null
                    : new RangePage(page.position(), page.span(), page.items(), index, gapEnd)));
  }

  private static boolean isCurrent(ValueRef item, int age, List<Obstruction> gaps) {
    for (Obstruction gap : gaps) {
      if (gap.mayShadow(item, age)) {
        return false;
      }
    }
    return true;
  }

  private SalvageIterator.@Nullable Gap gapAt(SortedRun run, ByteBuffer key) {
    for (TableRepair table : tables) {
      if (table.run == run.number() && !table.hasEnded()) {
        for (SalvageIterator.Gap gap : table.survey.gaps()) {
          if (gap.wholeBlock().span().contains(key, 0, key.capacity())) {
            return gap.wholeBlock();
          }
        }
      }
    }
    return null;
  }

  /** A scan fails as a whole, and the rest of the range may be intact on another replica. */
  private KeySpan clipAtCorruption(KeySpan whole) {
    KeySpan span = whole;
    for (TableRepair table : tables) {
      span =
          span.clip(
              Objects.requireNonNullElse(table.survey.boundaryAfter(span.lower()), KeySpan.OPEN));
    }
    return span;
  }

  private ByteBuffer flushable(CopiedPage page) {
    GrowingBuffer items = new GrowingBuffer();
    ValueRef item = new ValueRef();
    for (boolean hasItem = page.first(item); hasItem; hasItem = page.step(item)) {
      if (!engine.schema().staysInMemory(item.buffer(), item.keyOffset(), item.keyLength())) {
        items.add(item);
      }
    }
    return items.buffer().slice(0, items.length());
  }
}
