package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Merges the intact items of a corrupt SSTable with its patches, and replaces it in its run. */
final class TableRewrite implements TableSource {
  private final TableRepair repair;
  private final SalvageIterator intact;
  private final ValueRef patched = new ValueRef();
  private final List<SsTable> outputs = new ArrayList<>();

  /** Protects the outputs from deletion until all of them are installed together. */
  private final List<LsmVersion> retained = new ArrayList<>();

  // The remaining items of the patches.
  private final ArrayDeque<ByteBuffer> pages = new ArrayDeque<>();
  private int offset;

  /** Negative if the next item is intact, positive if it is patched, and 0 if it is both. */
  private int order;

  private int checkedGaps;
  private long remainingBytes;
  private boolean isAtEnd;

  TableRewrite(TableRepair repair) {
    this.repair = repair;
    intact = repair.newIterator();
    repair.patches.forEach(patch -> pages.addAll(patch.pages()));
    remainingBytes = repair.table.itemBytes() + repair.patchBytes();
  }

  /** A small table may get a large patch, which must not become thousands of files. */
  long outputFileBytes() {
    long patchShare = repair.patchBytes() / 16 & -Sectors.BLOCK_BYTES;
    return Math.max(repair.table.fileBytes(), patchShare) + 4L * Sectors.BLOCK_BYTES;
  }

  @Override
  public LsmEngine engine() {
    return repair.engine;
  }

  @Override
  public boolean isInvalid() {
    return repair.hasEnded();
  }

  @Override
  public long remainingBytes() {
    return remainingBytes;
  }

  @Override
  public Next peek(ValueRef item) {
    Next next = intact.peek(item);
    if (hasNewGap() || (next == Next.END && checkedGaps < repair.survey.gaps().size())) {
      repair.cancel();
    }
    if (next == Next.WAIT) {
      return next;
    }
    boolean hasPatched = peekPatched();
    isAtEnd = !hasPatched && next == Next.END;
    order =
        !hasPatched
            ? -1
            : next == Next.END
                ? 1
                : item.compareKey(patched.buffer(), patched.keyOffset(), patched.keyLength());
    if (order > 0) {
      item.set(patched);
    }
    return isAtEnd ? Next.END : Next.ITEM;
  }

  /** Whether the corruption has changed since the survey. */
  private boolean hasNewGap() {
    for (; checkedGaps < intact.gaps().size(); checkedGaps++) {
      if (checkedGaps == repair.survey.gaps().size()
          || !repair
              .survey
              .gaps()
              .get(checkedGaps)
              .span()
              .equals(intact.gaps().get(checkedGaps).span())) {
        return true;
      }
    }
    return false;
  }

  private boolean peekPatched() {
    for (; !pages.isEmpty(); pages.removeFirst(), offset = 0) {
      if (offset < pages.getFirst().capacity()) {
        patched.set(pages.getFirst(), offset);
        return true;
      }
    }
    return false;
  }

  @Override
  public void take(ValueRef item) {
    remainingBytes -= item.itemBytes();
    if (order >= 0) {
      offset += patched.itemBytes();
    }
    if (order <= 0) {
      intact.advance(item);
    }
  }

  @Override
  public boolean install(@Nullable SsTable table, BooleanSupplier mayChange, int budgetBytes) {
    if (table != null) {
      outputs.add(table);
      retained.add(versions().retain(table));
    }
    if (isAtEnd) {
      LsmVersion current = versions().current();
      List<SsTable> tables =
          new ArrayList<>(current.runs().get(current.positionOf(repair.run)).tables());
      int position = tables.indexOf(repair.table);
      tables.remove(position);
      tables.addAll(position, outputs);
      engine().repair().rewritten(repair);
      versions().install(current.with(List.of(SortedRun.of(repair.run, tables))));
      for (GapPatch patch : repair.patches) {
        if (patch.omitsExpiringItems()) {
          engine().rewindExpiryIndexes();
          break;
        }
      }
      // A patch omits what older runs yield anyway, so those must not look unchanged for longer.
      engine()
          .history()
          .compacted(List.of(), repair.run, !repair.patches.isEmpty(), versions().current());
    }
    return true;
  }

  void close() {
    retained.forEach(LsmVersion::release);
  }
}
