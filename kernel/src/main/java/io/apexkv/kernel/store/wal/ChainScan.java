package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.LogFiles;

/**
 * Follows the log from its first segment along the chain of intact batches, each of which names the
 * one before, and replays them. Where no successor stands the log ends, or is damaged: {@link
 * TailScan} finds out.
 */
final class ChainScan {

  private enum Found {
    SUCCESSOR,
    BEYOND_WINDOW,
    NONE,
    HALTED
  }

  private final LogWindow window;
  private final BatchReader reader;
  private final LogFiles files;
  private final LogReplay replay;
  private final Runnable ended;

  /** Where the next batch is expected; at the end, where the log ends. */
  private long segment;

  private int offset;
  private long highestBoot;

  /** Reads these segments; {@code ended} runs unless the node halts. */
  ChainScan(LogWindow window, Sectors sectors, LogFiles files, LogReplay replay, Runnable ended) {
    this.window = window;
    this.reader = new BatchReader(sectors);
    this.files = files;
    this.segment = files.first();
    this.replay = replay;
    this.ended = ended;
  }

  /** Reads on from where the last batch ends; also again, after {@code ended}. */
  void begin() {
    if (window.isLost(files.file(segment))) {
      ended.run();
    } else if (offset < window.segmentBytes()) {
      window.read(files.file(segment), offset, this::follow);
    } else {
      probeNextSegment();
    }
  }

  /** Reads on behind a damaged batch that {@link HoleScan} has stepped over. */
  void resume() {
    segment = replay.last().segment;
    offset = replay.last().end();
    begin();
  }

  /** The segment in which the log ends. */
  long segment() {
    return segment;
  }

  /** Where in it. */
  int offset() {
    return offset;
  }

  /** The highest boot counter of any batch. */
  long highestBoot() {
    return highestBoot;
  }

  /** The window begins where a batch is expected. */
  private void follow() {
    int at = 0;
    while (at < window.bytes()) {
      switch (open(segment, at)) {
        case SUCCESSOR -> {
          if (!apply()) {
            return;
          }
          at += reader.bytes();
        }
        case BEYOND_WINDOW -> {
          begin();
          return;
        }
        case NONE -> {
          probeNextSegment();
          return;
        }
        case HALTED -> {
          return;
        }
      }
    }
    begin();
  }

  /** No batch where the last one ends: the next one starts the next segment, or there is none. */
  private void probeNextSegment() {
    if (segment == files.last() || window.isLost(files.file(segment + 1))) {
      ended.run();
    } else {
      window.read(files.file(segment + 1), 0, this::nextSegmentRead);
    }
  }

  private void nextSegmentRead() {
    switch (open(segment + 1, 0)) {
      case SUCCESSOR -> {
        segment++;
        offset = 0;
        begin(); // opening used the window up
      }
      case NONE, BEYOND_WINDOW -> ended.run();
      case HALTED -> {}
    }
  }

  /** Looks for the successor of the last batch at a place of the window. */
  private Found open(long expectedSegment, int at) {
    int fileOffset = window.offset() + at;
    BatchReader.Outcome outcome =
        reader.open(window.file(), fileOffset, window.buffer(), at, window.bytes() - at);
    if (reader.sequence() <= replay.last().sequence) {
      return Found.NONE;
    }
    return switch (outcome) {
      case INTACT -> {
        // What came before the first segment of a trimmed log is gone.
        boolean isFirst = expectedSegment == files.first() && fileOffset == 0 && files.first() > 1;
        if (!isFirst && !reader.follows(replay.last())) {
          yield Found.NONE; // the tail scan says what that means
        }
        if (replay.last().sequence == 0 && reader.segment() < expectedSegment) {
          yield Found.NONE; // the first batch is damaged, and this is left from the file's last use
        }
        boolean placed =
            reader.startsSegment() == (fileOffset == 0) && reader.segment() == expectedSegment;
        yield placed ? Found.SUCCESSOR : refuse(fileOffset, "a header of another place");
      }
      case SHORT -> goesBeyond(fileOffset);
      case NOT_INTACT -> Found.NONE;
      case OTHER_VERSION -> {
        window.refuse(
            HaltReason.WRONG_IDENTITY,
            fileOffset,
            "the log has format version "
                + reader.version()
                + ", but this program reads version "
                + BatchFormat.VERSION
                + ": start the version that wrote it");
        yield Found.HALTED;
      }
      case MALFORMED -> refuse(fileOffset, "content that contradicts itself");
    };
  }

  private Found goesBeyond(int fileOffset) {
    if (fileOffset + (long) reader.bytes() > window.segmentBytes()) {
      return refuse(fileOffset, "a length that crosses the segment's end");
    }
    if (reader.bytes() > window.capacity()) {
      window.refuse(
          HaltReason.OUT_OF_MEMORY,
          fileOffset,
          "a batch has "
              + reader.bytes()
              + " bytes, but a chunk of memory "
              + window.capacity()
              + ": configure chunks as large as when it was written");
      return Found.HALTED;
    }
    return Found.BEYOND_WINDOW;
  }

  private boolean apply() {
    highestBoot = Math.max(highestBoot, BatchRef.bootOf(reader.sequence()));
    String problem = replay.apply(reader, segment, offset);
    if (problem != null) {
      refuse(offset, problem);
      return false;
    }
    offset += reader.bytes();
    return true;
  }

  /** Every stamp verifies, so no medium did this: a program wrote it wrong. */
  private Found refuse(int fileOffset, String problem) {
    String batch = "batch " + BatchRef.show(reader.sequence());
    String message = batch + " verifies, but holds " + problem + "; " + Damage.WHAT_TO_DO;
    window.refuse(HaltReason.DAMAGE, fileOffset, message);
    return Found.HALTED;
  }
}
