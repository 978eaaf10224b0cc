package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.FileImage;
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks every byte of a log that no node uses, and names each damage. Recovery stops at the first
 * one, and does not read what snapshots cover.
 *
 * <p>It knows what is there and not what must be there: whether a node can start without the
 * damaged bytes, and whether the end of the log is missing, {@link Recovery} judges.
 */
public final class LogCheck {

  private static final String LOST_WRITE = "Older bytes are there: the device lost a write";

  private static final int MOST_RUNS = 3;

  private final Superblock superblock;
  private final FileImage image;
  private final LogVisitor visitor;
  private final BatchRef last = new BatchRef();
  private final List<DamagedRange> damages = new ArrayList<>();
  private long batches;

  /**
   * A check that has not begun.
   *
   * @param superblock the newest copy
   * @param visitor gets the records of all batches, in the order of the log
   */
  public LogCheck(Superblock superblock, FileImage image, LogVisitor visitor) {
    this.superblock = superblock;
    this.image = image;
    this.visitor = visitor;
  }

  /** Reads all files that the superblock names. */
  public void run() {
    LogFiles log = superblock.log();
    long segment = log.first();
    for (FileId file : log.files()) {
      if (image.bytes(file) < 0) {
        damages.add(new DamagedRange(file, 0, 0, "The file is missing"));
      } else {
        check(file, segment);
      }
      segment++; // behind the last one come spare files, which hold no batch of their segment
    }
  }

  /** What was found, in the order of the log. */
  public List<DamagedRange> damages() {
    return damages;
  }

  /** Intact batches of the log. */
  public long batches() {
    return batches;
  }

  private void check(FileId file, long segment) {
    LogFileScan scan = new LogFileScan(superblock.cluster(), superblock.node(), image, file);
    while (scan.next()) {
      if (scan.isDamaged(superblock)) {
        DamagedRange.add(damages, file, scan.offset(), scan.bytes());
      } else if (scan.kind() == LogFileScan.Kind.BATCH && scan.segment() == segment) {
        batch(scan);
      }
    }
  }

  private void batch(LogFileScan scan) {
    BatchReader batch = scan.reader();
    if (batch.sequence() < last.sequence) {
      return; // it was cut
    }
    if (!batch.follows(last)) {
      lost(batch);
    }
    batches++;
    last.set(batch.sequence(), scan.segment(), (int) scan.offset(), scan.bytes());
    batch.visit(visitor);
  }

  /** A batch names one before it that is not there. What that one had, only this one knows. */
  private void lost(BatchReader batch) {
    BatchRef lost = batch.previous();
    if (lost.segment < superblock.log().first()) {
      return; // the log has forgotten it
    }
    FileId file = superblock.log().file(lost.segment);
    if (image.bytes(file) < 0) {
      return; // that was found already
    }
    long from = lost.offset;
    long to = lost.end();
    String cause = LOST_WRITE;
    for (DamagedRange range : List.copyOf(damages)) {
      if (range.overlaps(file, lost.offset, lost.end())) {
        from = Math.min(from, range.offset());
        to = Math.max(to, range.end());
        cause = DamagedRange.DAMAGED;
        damages.remove(range);
      }
    }
    String what = cause + ". Batch " + BatchRef.show(lost.sequence) + " had " + contents(batch);
    String others = isBehindLast(lost) ? "" : ". Others before it are lost, too";
    damages.add(new DamagedRange(file, from, to - from, what + others));
  }

  private boolean isBehindLast(BatchRef batch) {
    return batch.segment == last.segment
        ? batch.offset == last.end()
        : batch.segment == last.segment + 1 && batch.offset == 0;
  }

  /** What the batch before this one held. */
  private static String contents(BatchReader batch) {
    Directory directory = batch.previousDirectory();
    List<String> runs = new ArrayList<>();
    for (int row = 0; row < Math.min(directory.rows(), MOST_RUNS); row++) {
      long first = directory.firstIndex(row);
      long end = first + directory.count(row) - 1;
      String run = first == end ? "entry " + first : "entries " + first + " to " + end;
      runs.add(run + " of group " + directory.group(row));
    }
    if (directory.rows() > MOST_RUNS) {
      runs.add(directory.rows() - MOST_RUNS + " more runs of entries");
    }
    return runs.isEmpty() ? "no entries" : String.join(", ", runs);
  }
}
