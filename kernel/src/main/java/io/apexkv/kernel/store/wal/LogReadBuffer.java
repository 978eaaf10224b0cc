package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;

/**
 * The log batches of one disk read. They are verified once, and then any group can gather its
 * entries from them.
 *
 * <pre>
 * | gathered entries →        | batches |
 * </pre>
 *
 * <p>Batches that take more than half of the buffer may be overwritten by the gathered entries, and
 * then cannot be reused.
 */
final class LogReadBuffer {

  private final BatchReader reader;
  private final ByteBuffer window;

  /** Where the first batch is in the window, and in the log. */
  private int begin;

  private long position;

  /** The size of the intact batches. */
  private int bytes;

  private int count;
  private int gatheredBytes;

  /** The next entry to gather; and whether it is known that it is not to be had. */
  private long nextIndex;

  private boolean hasEnded;

  LogReadBuffer(Sectors sectors, ByteBuffer window) {
    this.reader = new BatchReader(sectors);
    this.window = window;
  }

  /** Where in the window a read of this many bytes belongs. */
  int placeFor(int readBytes) {
    return (window.capacity() & -Sectors.BLOCK_BYTES) - readBytes;
  }

  /**
   * Verifies what was read from a position of the log, as far as whole batches go.
   *
   * @return the bytes that the next read needs at least; negative if damage follows
   */
  int open(FileId file, long readPosition, int readBytes) {
    begin = placeFor(readBytes);
    position = readPosition;
    for (bytes = 0; bytes < readBytes; bytes += reader.bytes()) {
      BatchReader.Outcome outcome =
          reader.open(file, endOffset(), window, begin + bytes, readBytes - bytes);
      if (outcome == BatchReader.Outcome.SHORT) {
        return reader.bytes();
      }
      if (outcome != BatchReader.Outcome.INTACT
          || reader.segment() != LogIndex.segmentOf(position)) {
        return -1;
      }
    }
    return Sectors.BLOCK_BYTES;
  }

  /** Where in their file the intact batches end. */
  int endOffset() {
    return LogIndex.offsetOf(position) + bytes;
  }

  /**
   * Moves a group's entries together at the front of the window, from an index on. The first one
   * comes even if it is longer than wanted.
   *
   * @return how many; 0 if the batches lack the first one
   */
  int gather(GroupLog group, long index, int maxBytes) {
    LogIndex log = group.index;
    count = 0;
    gatheredBytes = 0;
    nextIndex = index;
    long fill = log.holes().positionOf(index);
    hasEnded = !log.holds(index) || (fill == LogHoles.USUAL && !log.isLogged(index));
    long lastIndex = Math.min(log.lastIndex(), log.holes().lastLike(index));
    int mark = hasEnded || fill != LogHoles.USUAL ? 0 : log.markOf(index);
    for (int at = 0; at < bytes && !hasEnded && nextIndex <= lastIndex; at += reader.bytes()) {
      reader.openAgain(begin + at);
      if (position + at == fill) {
        gatherBatch(BatchFormat.FILL, group.group, lastIndex, maxBytes);
      } else if (fill == LogHoles.USUAL) {
        mark += nextIndex > log.lastOf(mark) ? 1 : 0;
        if (position + at >= log.positionOf(mark)) { // before it, the same indexes may be void
          long lastMarked = Math.min(lastIndex, log.lastOf(mark));
          gatherBatch(BatchFormat.ENTRIES, group.group, lastMarked, maxBytes);
        }
      }
    }
    bytes = gatheredBytes > begin ? 0 : bytes;
    return count;
  }

  /** The length of the entries that were gathered last. */
  int gatheredBytes() {
    return gatheredBytes;
  }

  private void gatherBatch(int recordType, long group, long lastIndex, int maxBytes) {
    while (!hasEnded && reader.next()) {
      if (reader.type() == recordType && reader.group() == group) {
        gatherRecord(lastIndex, maxBytes);
      }
    }
  }

  private void gatherRecord(long lastIndex, int maxBytes) {
    long index = reader.firstIndex();
    long endIndex = Math.min(index + reader.count(), lastIndex + 1);
    hasEnded = index > nextIndex && nextIndex <= lastIndex;
    long passed = Math.max(0, Math.min(nextIndex, endIndex) - index);
    int from = reader.entriesOffset();
    from += BatchFormat.entriesBytes(window, from, passed);
    index += passed;
    int length = 0;
    while (!hasEnded && index == nextIndex && index < endIndex) {
      int entryBytes = (int) BatchFormat.entryBytes(window, from + length);
      hasEnded = count > 0 && gatheredBytes + length + entryBytes > maxBytes;
      if (!hasEnded) {
        length += entryBytes;
        count++;
        nextIndex = ++index;
      }
    }
    Bytes.copy(window, from, window, gatheredBytes, length);
    gatheredBytes += length;
  }
}
