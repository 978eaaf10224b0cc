package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.LogFiles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Judges every sector behind the last intact batch, to the end of the last segment, by {@link
 * TailRule} and {@link SuccessorCandidate}: either no durable batch was there, or it finds a {@link
 * LogLoss}.
 */
final class TailScan {

  private final LogWindow window;
  private final Sectors sectors;
  private final BatchRef last;
  private final long lastSegment;
  private final int end;
  private final LogFiles files;

  /** Where the log ends, and the start of the next segment. */
  private final SuccessorCandidate[] places;

  /** What is read next. */
  private long segment;

  private int offset;

  private Runnable ended = () -> {};
  private boolean stopsAtLoss;

  private final List<DamagedRange> damaged = new ArrayList<>();
  private @Nullable LogLoss laterBatch;
  private @Nullable LogLoss loss;
  private long highestBoot;
  private boolean torn;

  /**
   * A scan from where the log ends.
   *
   * @param last the last intact batch, all zero if there is none
   * @param lastSegment the segment in which the log ends
   * @param end where in it
   */
  TailScan(
      LogWindow window, Sectors sectors, BatchRef last, long lastSegment, int end, LogFiles files) {
    this.window = window;
    this.sectors = sectors;
    this.last = last;
    this.lastSegment = lastSegment;
    this.end = end;
    this.files = files;
    this.segment = lastSegment;
    this.offset = end;
    int longest = Math.min(window.capacity(), window.segmentBytes());
    places =
        new SuccessorCandidate[] {
          new SuccessorCandidate(end, longest, true),
          new SuccessorCandidate(0, longest, window.segmentBytes() - end < longest)
        };
  }

  /** Reads up to the first loss, or to the end. */
  void findLoss(Runnable then) {
    stopsAtLoss = true;
    ended = then;
    readOn();
  }

  /** Reads the rest. */
  void finish(Runnable then) {
    stopsAtLoss = false;
    ended = then;
    readOn();
  }

  @Nullable
  LogLoss loss() {
    return loss;
  }

  /** The blocks with invalid sectors, but for those of files that are not whole. */
  List<DamagedRange> damaged() {
    return damaged;
  }

  /** Whether parts of batches that were never acknowledged stand behind the end. */
  boolean isTorn() {
    return torn;
  }

  /** The highest boot counter in any valid stamp. */
  long highestBoot() {
    return highestBoot;
  }

  private void readOn() {
    while (segment <= files.last() && !(stopsAtLoss && loss != null)) {
      FileId file = files.file(segment);
      if (offset < window.segmentBytes() && window.isWhole(file)) {
        window.read(file, offset, this::judgeWindow);
        return;
      }
      // Zeros prove nothing here: a write behind the end of a short file leaves them too.
      SuccessorCandidate place = place();
      if (place != null && offset < window.segmentBytes()) {
        place.damaged(offset);
        findFirstLoss();
      }
      segment++;
      offset = 0;
    }
    ended.run();
  }

  private @Nullable SuccessorCandidate place() {
    return segment - lastSegment < places.length ? places[(int) (segment - lastSegment)] : null;
  }

  private void judgeWindow() {
    for (int at = 0; at < window.bytes(); at += Sectors.SECTOR_BYTES) {
      judgeSector(at, window.offset() + at);
    }
    findFirstLoss();
    offset += window.bytes();
    readOn();
  }

  private void judgeSector(int at, int fileOffset) {
    ByteBuffer buffer = window.buffer();
    Sectors.Kind kind = sectors.classify(window.file(), fileOffset, buffer, at);
    long sequence = Sectors.sequence(buffer, at);
    long number = Sectors.number(buffer, at) & 0xFFFF_FFFFL;
    SuccessorCandidate place = place();
    boolean beginsAtEnd =
        place != null && fileOffset - number * Sectors.SECTOR_BYTES == place.offset();
    boolean namesLast = number != 0 || BatchFormat.namesPrevious(buffer, at, last);
    TailRule.Verdict verdict =
        TailRule.judge(kind, last.sequence, sequence, beginsAtEnd, namesLast);
    if (kind == Sectors.Kind.VALID) {
      highestBoot = Math.max(highestBoot, BatchRef.bootOf(sequence));
    } else if (kind == Sectors.Kind.INVALID) {
      DamagedRange.addBlock(damaged, window.file(), fileOffset);
    }
    if (verdict == TailRule.Verdict.LATER_BATCH && laterBatch == null) {
      String found = "a sector of batch " + BatchRef.show(sequence);
      laterBatch = loss(fileOffset, found + ", which proves that one before it was durable");
    }
    if (place != null) {
      tell(place, verdict, at, fileOffset);
    }
  }

  private void tell(SuccessorCandidate place, TailRule.Verdict verdict, int at, int fileOffset) {
    switch (verdict) {
      case DAMAGED -> place.damaged(fileOffset);
      case OLDER -> place.older(fileOffset);
      case TORN -> {
        long sequence = Sectors.sequence(window.buffer(), at);
        if (fileOffset == place.offset()) {
          int contentBytes = window.buffer().getInt(at + BatchFormat.CONTENT_BYTES_AT);
          place.begins(sequence, Sectors.sectoredBytes(contentBytes));
        }
        place.torn(sequence);
        torn = true;
      }
      case NEVER_WRITTEN, LATER_BATCH -> {}
    }
  }

  private void findFirstLoss() {
    SuccessorCandidate place = place();
    if (loss != null) {
      return;
    }
    if (place != null && place.mayHideBatch()) {
      loss = loss(place.damagedAt(), window.describeDamage(files.file(segment)));
    } else if (place != null && place.hasWholeBatch()) {
      loss = loss(place.offset(), "a batch that reads differently each time");
    } else {
      loss = laterBatch;
    }
  }

  private LogLoss loss(int fileOffset, String found) {
    String expected =
        last.sequence == 0
            ? "expected the first batch of the log, or nothing"
            : "expected nothing, or what a crash left of the successor of batch "
                + BatchRef.show(last.sequence)
                + ", the last intact one, which ends at offset "
                + end
                + " of file "
                + files.file(lastSegment).id();
    return new LogLoss(files.file(segment), fileOffset, expected + "; found " + found);
  }
}
