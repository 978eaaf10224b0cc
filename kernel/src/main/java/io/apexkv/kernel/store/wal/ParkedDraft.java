package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/**
 * The entries of a group's next parked file, while they are gathered and written. The log goes on
 * meanwhile, so each step asks whether it {@linkplain #isOfLog still has them}.
 *
 * <p>If the group's last file is small, the draft repeats it. So a group that gets an entry now and
 * then has few files.
 */
final class ParkedDraft {

  /** A file is small if it has less than one part in so many of what it could have. */
  private static final int SMALL_PARTS = 16;

  private final GroupLog log;
  private final int mostBytes;

  /** A new life and a LOG_START give the group another one. */
  private final LogIndex index;

  private ByteBuffer entries = ByteBuffer.allocate(0);
  private long firstIndex;
  private long termBefore;
  private int count;
  private int bytes;
  private long lastTerm;

  ParkedDraft(GroupLog log, int mostBytes) {
    this.log = log;
    this.mostBytes = mostBytes;
    index = log.index;
    ParkedRun last = log.parked.isEmpty() ? null : log.parked.runs().getLast();
    beginAt(
        last != null && !last.isDamaged && last.header().bytes() < mostBytes / SMALL_PARTS
            ? Math.max(last.firstIndex(), log.firstUncovered())
            : log.firstPinning());
  }

  private void beginAt(long first) {
    firstIndex = first;
    termBefore = index.termBefore(first);
    lastTerm = termBefore;
    count = 0;
    bytes = 0;
  }

  /** Reads entries until the file is full, or the log has no more. */
  void gather(LogReader reader, Runnable then) {
    reader.read(
        log,
        firstIndex + count,
        mostBytes - bytes,
        (first, found, buffer, offset, length) -> {
          if (take(found, buffer, offset, length) && index.holds(firstIndex + count)) {
            gather(reader, then);
          } else {
            then.run();
          }
        });
  }

  /** Returns whether more may follow. */
  private boolean take(int found, ByteBuffer buffer, int offset, int length) {
    if (found == 0 || !isStillThere()) {
      count = 0;
      return false;
    }
    if (bytes + length > mostBytes) {
      boolean isAllParked = firstIndex + count <= log.firstPinning();
      if (isAllParked) {
        beginAt(log.firstPinning()); // the next entry needs a file of its own
      }
      return isAllParked;
    }
    if (bytes + length > entries.capacity()) {
      ByteBuffer larger = ByteBuffer.allocate((int) Math.min(mostBytes, 2L * (bytes + length)));
      Bytes.copy(entries, 0, larger, 0, bytes);
      entries = larger;
    }
    Bytes.copy(buffer, offset, entries, bytes, length);
    bytes += length;
    count += found;
    lastTerm = index.termBefore(firstIndex + count);
    return true;
  }

  /** Whether the log has these entries, and needs a segment for some of them. */
  boolean isOfLog() {
    long pinning = log.firstPinning();
    return count > 0 && isStillThere() && firstIndex <= pinning && pinning < firstIndex + count;
  }

  /** A log with the same last entry has the same entries (Raft, Log Matching). */
  @SuppressWarnings("ReferenceEquality")
  private boolean isStillThere() {
    long end = firstIndex + count;
    return log.index == index
        && end >= index.firstIndex()
        && end <= index.lastIndex() + 1
        && index.termBefore(end) == lastTerm;
  }

  GroupLog log() {
    return log;
  }

  /** From offset 0. */
  ByteBuffer entries() {
    return entries;
  }

  ParkedHeader header(FileId file, long sequence) {
    return new ParkedHeader(file, sequence, log.stagedLife, firstIndex, termBefore, count, bytes);
  }
}
