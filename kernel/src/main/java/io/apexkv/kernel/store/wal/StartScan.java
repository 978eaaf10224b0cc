package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.LogFiles;
import java.util.function.LongConsumer;

/**
 * Finds the segment from which recovery reads the log: the latest one where no group needs an entry
 * before it, since snapshots cover them. The heads at the beginning of a segment tell.
 *
 * <p>Nearly always a later segment needs more of the snapshots than an earlier one, so this halves
 * the segments that are in question. Where that is wrong it finds an earlier one than it could. A
 * segment without intact heads tells nothing, so the next one answers in its place.
 */
final class StartScan {

  private final LogWindow window;
  private final BatchReader reader;
  private final LogFiles files;
  private final GroupLog[] groups;
  private final LongConsumer found;

  /** The log can begin with this segment. */
  private long low;

  /** It can't begin behind this one. */
  private long high;

  /**
   * A scan of these segments.
   *
   * @param groups which know what snapshots cover
   * @param found gets the number of the segment
   */
  StartScan(
      LogWindow window, Sectors sectors, LogFiles files, GroupLog[] groups, LongConsumer found) {
    this.window = window;
    this.reader = new BatchReader(sectors);
    this.files = files;
    this.groups = groups;
    this.found = found;
    this.low = files.first();
    this.high = files.last();
  }

  void goOn() {
    if (low == high) {
      found.accept(low);
    } else {
      probe(middle());
    }
  }

  private long middle() {
    return (low + high + 1) >>> 1;
  }

  private void probe(long first) {
    long segment = first;
    while (segment <= high && window.isLost(files.file(segment))) {
      segment++;
    }
    if (segment > high) {
      high = middle() - 1;
      goOn();
    } else {
      long probed = segment;
      window.read(files.file(probed), 0, () -> judge(probed));
    }
  }

  private void judge(long segment) {
    BatchReader.Outcome outcome = reader.open(window.file(), 0, window.buffer(), 0, window.bytes());
    if (outcome != BatchReader.Outcome.INTACT || reader.segment() != segment) {
      probe(segment + 1);
      return;
    }
    if (isCovered()) {
      low = segment;
    } else {
      high = middle() - 1;
    }
    goOn();
  }

  /** Whether snapshots cover all that came before the segment whose first batch is open. */
  private boolean isCovered() {
    reader.rewind();
    while (reader.next() && reader.type() == BatchFormat.GROUP_HEAD) {
      int place = GroupLog.place(groups, reader.group());
      if (place < 0 || !groups[place].covers(reader.number(2))) {
        return false;
      }
    }
    return true;
  }
}
