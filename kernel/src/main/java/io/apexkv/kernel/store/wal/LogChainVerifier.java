package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies the chain of batches in a running node's write-ahead log, for the scrubber. This finds
 * lost writes, which no sector checksum shows: zeros or older bytes in place of a batch. Segments
 * must be read in log order.
 */
public final class LogChainVerifier {

  /** How far the chain was followed. */
  private record Chain(long segment, long offset, long whole, long wholeEnd, long open, int left) {
    static final Chain NONE = new Chain(0, 0, 0, 0, 0, 0);

    /**
     * In place of the sectors that the open batch has left: the chain has ended in this segment.
     */
    static final int ENDED = -1;
  }

  /** Where the chain is broken. */
  public record Break(FileId file, long offset) {}

  private final Sectors sectors;
  private final Segments segments;
  private final LogReader reader;
  private final BatchRef last;
  private final int segmentBytes;

  /** See {@code Superblock.HAS_BLANKS}. */
  private final boolean hasBlanks;

  /** The last durable batch when the window was asked for. */
  private final BatchRef asked = new BatchRef();

  private Chain chain = Chain.NONE;
  private Chain next = Chain.NONE;

  LogChainVerifier(
      Sectors sectors,
      Segments segments,
      LogReader reader,
      BatchRef last,
      int segmentBytes,
      boolean hasBlanks) {
    this.hasBlanks = hasBlanks;
    this.sectors = sectors;
    this.segments = segments;
    this.reader = reader;
    this.last = last;
    this.segmentBytes = segmentBytes;
  }

  /** All files, those of the segments first and in their order. */
  public List<FileId> files() {
    return new ArrayList<>(segments.allFiles());
  }

  /** The size that a file must have; 0 if the log does not have it, or knows of its damage. */
  public long bytes(FileId file) {
    return segments.names(file) && !segments.isSpoiled(file) ? segmentBytes : 0;
  }

  /** Runs a job when it can have the {@link #window}, which is its own until {@link #release}. */
  public void borrow(Runnable job) {
    reader.borrow(job);
  }

  public ByteBuffer window() {
    return reader.window();
  }

  public void release() {
    reader.end();
  }

  /** A read begins. */
  public void beginRead() {
    asked.set(last.sequence, last.segment, last.offset, last.bytes);
  }

  /** Follows the chain through a window in which no sector is invalid; null if it is not broken. */
  public @Nullable Break follow(FileId file, long offset, int length) {
    long segment = segments.recordedSegment(file);
    next = Chain.NONE;
    for (int at = 0; hasBlanks && at < length; at += Sectors.SECTOR_BYTES) {
      if (Sectors.isZero(window(), at)) {
        return new Break(file, offset + at);
      }
    }
    if (segment < segments.begin() || segment > asked.segment) {
      return null;
    }
    Chain from = chain;
    if (offset == 0) {
      if (beginsBatch(file, 0, 0) && lacksEndOf(segment - 1)) {
        return new Break(segments.file(segment - 1), chain.wholeEnd());
      }
      from = new Chain(segment, 0, 0, 0, 0, 0);
    } else if (chain.segment() != segment || chain.offset() != offset) {
      return null;
    }
    long end = segment == asked.segment ? Math.min(offset + length, asked.end()) : offset + length;
    Chain to = follow(file, from, end);
    boolean hasEnded = to.left() == Chain.ENDED;
    if (hasEnded && (segment == asked.segment || to.whole() == 0)) {
      return new Break(file, to.wholeEnd());
    }
    next = to;
    return null;
  }

  /** Moves past the window that was verified last. */
  public void advance() {
    chain = next;
    next = Chain.NONE;
  }

  /** The window begins the segment after this one, and names the last batch before it. */
  private boolean lacksEndOf(long segment) {
    return segment >= segments.begin()
        && chain.segment() == segment
        && chain.offset() == segmentBytes
        && window().getLong(BatchFormat.PREVIOUS_SEQUENCE_AT) != chain.whole();
  }

  private Chain follow(FileId file, Chain from, long end) {
    ByteBuffer window = window();
    long whole = from.whole();
    long wholeEnd = from.wholeEnd();
    long open = from.open();
    int left = from.left();
    for (int at = 0; from.offset() + at < end && left != Chain.ENDED; at += Sectors.SECTOR_BYTES) {
      if (left == 0 && beginsSuccessor(file, from, at, whole)) {
        open = Sectors.sequence(window, at);
        int contentBytes = window.getInt(at + BatchFormat.CONTENT_BYTES_AT);
        left = Sectors.sectoredBytes(contentBytes) / Sectors.SECTOR_BYTES;
      }
      left = left > 0 && Sectors.sequence(window, at) == open ? left - 1 : Chain.ENDED;
      if (left == 0) {
        whole = open;
        wholeEnd = from.offset() + at + Sectors.SECTOR_BYTES;
      }
    }
    return new Chain(from.segment(), end, whole, wholeEnd, open, left);
  }

  private boolean beginsSuccessor(FileId file, Chain from, int at, long previous) {
    return beginsBatch(file, from.offset() + at, at)
        && window().getLong(at + BatchFormat.SEGMENT_AT) == from.segment()
        && (previous == 0 || window().getLong(at + BatchFormat.PREVIOUS_SEQUENCE_AT) == previous);
  }

  private boolean beginsBatch(FileId file, long fileOffset, int at) {
    return sectors.classify(file, fileOffset, window(), at) == Sectors.Kind.VALID
        && Sectors.number(window(), at) == 0;
  }
}
