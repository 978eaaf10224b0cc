package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Life;
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Scans the whole write-ahead log during recovery, and finds its {@link LogEnd}. It reports a
 * {@link LogLoss} only if a second read ends with the same batch, and {@link HoleScan} cannot skip
 * it.
 */
final class LogScan {

  private final LogWindow window;
  private final Sectors sectors;
  private final Superblock superblock;
  private final LogFiles files;
  private final LogReplay replay;
  private final RepairTracker repairs;
  private final Consumer<LogEnd> ended;
  private final ChainScan chain;

  /** What the first read has found, and after which batch. */
  private @Nullable LogLoss suspected;

  private long suspectedBehind;

  /** {@code ended} runs unless the node halts. */
  LogScan(
      LogWindow window,
      Sectors sectors,
      Superblock superblock,
      LogReplay replay,
      RepairTracker repairs,
      Consumer<LogEnd> ended) {
    this.window = window;
    this.sectors = sectors;
    this.superblock = superblock;
    this.files = superblock.log();
    this.replay = replay;
    this.repairs = repairs;
    this.ended = ended;
    chain = new ChainScan(window, sectors, files, replay, this::chainEnded);
  }

  void begin() {
    chain.begin();
  }

  private void chainEnded() {
    TailScan tail =
        new TailScan(window, sectors, replay.last(), chain.segment(), chain.offset(), files);
    tail.findLoss(() -> evaluate(tail));
  }

  private void evaluate(TailScan tail) {
    LogLoss loss = tail.loss() == null ? missingEnd() : tail.loss();
    if (suspected != null && loss != null && suspectedBehind == replay.last().sequence) {
      Runnable lost = () -> tail.finish(() -> end(tail, loss));
      new HoleScan(window, sectors, files, replay, this::steppedOver, lost).begin();
      return;
    }
    if (suspected != null) {
      repairs.found(DamagedPart.LOG, 0, suspected.file(), suspected.offset()); // it was misread
    }
    suspected = loss;
    suspectedBehind = replay.last().sequence;
    if (loss == null) {
      end(tail, null);
    } else {
      chain.begin();
    }
  }

  private void steppedOver() {
    suspected = null;
    chain.resume();
  }

  /** A sector that verifies tells more about a loss than its absence, so this comes after them. */
  private @Nullable LogLoss missingEnd() {
    long last = replay.last().sequence;
    if (last < superblock.durableSequence()) {
      String durable = "batch " + BatchRef.show(superblock.durableSequence()) + " was durable";
      return lossAtEnd("the log ends with batch " + BatchRef.show(last) + ", but " + durable);
    }
    for (GroupLog log : replay.groups()) {
      boolean isRefilled =
          log.group == Config.LOCAL_GROUP && superblock.has(Superblock.LOST_COPIES);
      long saved = isRefilled || Life.isDropped(log.life) ? 0 : replay.sink().savedIndex(log.group);
      if (saved > log.index.lastIndex()) {
        return lossAtEnd(
            "the log of group "
                + log.group
                + " ends at index "
                + log.index.lastIndex()
                + ", but it was durable up to index "
                + saved
                + ", of which there is a snapshot");
      }
    }
    return null;
  }

  private LogLoss lossAtEnd(String what) {
    return new LogLoss(files.file(chain.segment()), chain.offset(), what);
  }

  private void end(TailScan tail, @Nullable LogLoss loss) {
    List<FileId> lost = new ArrayList<>(files.files());
    lost.removeIf(window::isWhole);
    List<DamagedRange> blocks = new ArrayList<>(tail.damaged());
    keepShortFiles(lost, blocks);
    if (loss != null) {
      addBeginnings(blocks);
    }
    long highestBoot = Math.max(chain.highestBoot(), tail.highestBoot());
    ended.accept(new LogEnd(highestBoot, loss == null && tail.isTorn(), loss, lost, blocks));
  }

  /**
   * A short file with batches of the log is not recreated. Blanks after them make it whole, unless
   * holes stand there: then it is renewed after those.
   */
  private void keepShortFiles(List<FileId> lost, List<DamagedRange> blocks) {
    for (long segment = files.first(); segment <= chain.segment(); segment++) {
      FileId file = files.file(segment);
      int batchesEnd = segment < chain.segment() ? window.segmentBytes() : chain.offset();
      int keptBytes = Math.min(window.usableBytes(file), batchesEnd);
      boolean hasHoles = replay.lost().reaches(segment, keptBytes);
      if (keptBytes > 0 && lost.remove(file) && !hasHoles) {
        DamagedRange.add(blocks, file, keptBytes, window.segmentBytes() - keptBytes);
      }
    }
  }

  /** No later boot may take what is after a cut for a successor, or for the start of the log. */
  private void addBeginnings(List<DamagedRange> blocks) {
    for (long segment = chain.segment(); segment <= files.last(); segment++) {
      int offset = segment == chain.segment() ? chain.offset() : 0;
      if (offset < window.segmentBytes() && window.isWhole(files.file(segment))) {
        DamagedRange.addBlock(blocks, files.file(segment), offset);
      }
    }
  }
}
