package io.apexkv.kernel.store.wal;

import static io.apexkv.kernel.store.wal.BatchFormat.ENTRY_HEADER_BYTES;

import io.apexkv.kernel.IndexRanges;
import io.apexkv.kernel.IndexRanges.Range;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * Tracks the log entries of one group whose batch is corrupt. Each is an <em>open</em> hole, or was
 * repaired by a FILL record in a later batch.
 */
final class LogHoles {

  /** What {@link #positionOf} answers for an entry that is in its usual place. */
  static final long USUAL = -1;

  /** What it answers for an open hole. */
  static final long OPEN = -2;

  private final IndexRanges ranges = new IndexRanges();

  void open(long firstIndex, long lastIndex) {
    ranges.put(firstIndex, lastIndex, OPEN);
  }

  /** The batch at a position has these entries in its FILL record. */
  void filled(long firstIndex, long lastIndex, long position) {
    ranges.put(firstIndex, lastIndex, position);
  }

  /** The log has these entries no more. */
  void remove(long firstIndex, long lastIndex) {
    ranges.remove(firstIndex, lastIndex);
  }

  /** Opens and shows those of some parked placeholders that have no fill. */
  void openUnfilled(IndexRanges placeholders, LongConsumer opened) {
    for (Range run = placeholders.from(1); run != null; run = placeholders.from(run.last() + 1)) {
      for (long index = run.first(); index <= run.last(); index++) {
        if (positionOf(index) == USUAL) {
          open(index, index);
          opened.accept(index);
        }
      }
    }
  }

  /** Takes over what another one knows of the entries before an index, which may be parked. */
  void inherit(LogHoles other, long endIndex) {
    for (Range run = other.ranges.from(1); run != null; run = other.ranges.from(run.last() + 1)) {
      ranges.put(run.first(), run.last(), run.value());
    }
    ranges.remove(endIndex, Long.MAX_VALUE);
  }

  /**
   * The position of the oldest fill for a parked placeholder after an index; {@link Long#MAX_VALUE}
   * if there is none.
   */
  long oldestFillOf(IndexRanges placeholders, long index) {
    long oldest = Long.MAX_VALUE;
    for (Range run = ranges.from(index + 1); run != null; run = ranges.from(run.last() + 1)) {
      Range placeholder = placeholders.from(Math.max(run.first(), index + 1));
      if (run.value() != OPEN && placeholder != null && placeholder.first() <= run.last()) {
        oldest = Math.min(oldest, run.value());
      }
    }
    return oldest;
  }

  /** The fills in earlier segments are gone. Their entries are covered, or parked whole. */
  void forgetBefore(long segment) {
    for (Range run = ranges.from(1); run != null; run = ranges.from(run.last() + 1)) {
      if (run.value() != OPEN && LogIndex.segmentOf(run.value()) < segment) {
        ranges.remove(run.first(), run.last());
      }
    }
  }

  /** The position of the batch that fills an entry, or {@link #OPEN} or {@link #USUAL}. */
  long positionOf(long index) {
    Range range = ranges.at(index);
    return range == null ? USUAL : range.value();
  }

  /** The last index up to which {@link #positionOf} is the same as for this one. */
  long lastLike(long index) {
    Range range = ranges.from(index);
    if (range == null) {
      return Long.MAX_VALUE;
    }
    return range.first() <= index ? range.last() : range.first() - 1;
  }

  /** Writes a placeholder for each of some entries of a log, from the buffer's start on. */
  static void putPlaceholders(LogIndex log, long firstIndex, int count, ByteBuffer buffer) {
    for (int i = 0; i < count; i++) {
      long term = log.termBefore(firstIndex + i + 1);
      EntryCodec.putHeader(buffer, i * ENTRY_HEADER_BYTES, 0, EntryCodec.PLACEHOLDER, term, 0);
    }
  }
}
