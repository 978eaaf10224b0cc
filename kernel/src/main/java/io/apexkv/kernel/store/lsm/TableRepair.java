package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The repair of one corrupt SSTable:
 *
 * <ol>
 *   <li>A <em>survey</em> reads the table, and finds its gaps. A corrupt index or filter leaves
 *       none.
 *   <li>A {@link GapPatch} for each gap is fetched from the peers.
 *   <li>A {@link TableRewrite} replaces the table.
 * </ol>
 */
final class TableRepair {

  final LsmEngine engine;
  final SsTable table;
  final long run;
  final SalvageIterator survey;

  /** In key order; empty until the survey has ended. */
  final List<GapPatch> patches = new ArrayList<>();

  private final Supplier<SalvageIterator> iterators;
  private final long generation;
  private boolean isSurveyed;
  private boolean isCancelled;
  private long intactBytes;

  TableRepair(LsmEngine engine, SortedRun run, int position, BlockReader reads, int chunkBytes) {
    this.engine = engine;
    this.run = run.number();
    List<SsTable> tables = run.tables();
    table = tables.get(position);
    ByteBuffer upper =
        position + 1 < tables.size() ? tables.get(position + 1).firstKey() : KeySpan.OPEN;
    iterators = () -> new SalvageIterator(tables.get(position), upper, reads, chunkBytes);
    survey = iterators.get();
    generation = engine.versions().generation();
  }

  SalvageIterator newIterator() {
    return iterators.get();
  }

  /** Surveys the bytes that have been read. */
  void survey() {
    ValueRef item = new ValueRef();
    while (!isSurveyed && survey.peek(item) == TableSource.Next.ITEM) {
      intactBytes += item.itemBytes();
      survey.advance(item);
    }
    if (!isSurveyed && survey.peek(item) == TableSource.Next.END) {
      isSurveyed = true;
      restartPatches();
    }
  }

  void restartPatches() {
    patches.clear();
    if (isSurveyed) {
      survey.gaps().forEach(gap -> patches.add(new GapPatch(engine, run, gap)));
    }
  }

  boolean isSurveyed() {
    return isSurveyed;
  }

  boolean isPatched() {
    for (GapPatch patch : patches) {
      if (patch.rest() != null) {
        return false;
      }
    }
    return isSurveyed && !hasEnded();
  }

  /** Whether the loss suggests a failing device, whose data may become readable again. */
  boolean isLargeLoss() {
    return isSurveyed
        && !engine
            .knobs()
            .allows(Knob.REPAIR_LARGE_LOSS_BYTES, table.itemBytes() - intactBytes - 1);
  }

  long patchBytes() {
    long bytes = 0;
    for (GapPatch patch : patches) {
      bytes += patch.bytes();
    }
    return bytes;
  }

  /** Ends this repair. Another one starts if the table is still in use. */
  void cancel() {
    isCancelled = true;
  }

  /** A snapshot transfer may also replace the state, or overwrite the table with an intact copy. */
  boolean hasEnded() {
    VersionSet versions = engine.versions();
    return isCancelled || generation != versions.generation() || !versions.isDamaged(table.file());
  }

  /** Whether it only waits for ranges that no peer supplies. */
  boolean isBackedOff() {
    for (GapPatch patch : patches) {
      if (patch.rest() != null && !patch.isBackedOff()) {
        return false;
      }
    }
    return isSurveyed && !isPatched();
  }
}
