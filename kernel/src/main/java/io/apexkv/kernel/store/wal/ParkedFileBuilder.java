package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Known;
import java.nio.ByteBuffer;

/**
 * Collects the entries of a group's next {@linkplain ParkedFiles parked log file}. The log may
 * change meanwhile, so each step checks that it {@linkplain #isOfLog still has them}.
 *
 * <p>A small last file is rewritten with the new entries, so that a quiet group has few files.
 *
 * <p>A repaired hole pins the shared log, so its file is rewritten with the entry instead. If the
 * result is too large, the builder takes only the last part, and the next builder takes the part
 * before. Recovery links files backwards, so it finds each part.
 */
final class ParkedFileBuilder {

  /** A file is small if it has less than one part in so many of what it could have. */
  private static final int SMALL_PARTS = 16;

  private final GroupLog log;
  private final int maxBytes;

  /** A new life and a LOG_START give the group another one. */
  private final LogIndex index;

  /** The file whose fills it takes in; null if it adds entries to the chain's end. */
  private final @Nullable ParkedFileIndex outdated;

  /** It takes no entry after this one. */
  private final long lastIndex;

  private ByteBuffer entries = ByteBuffer.allocate(0);
  private long firstIndex;
  private long termBefore;
  private int count;
  private int bytes;
  private long lastTerm;

  ParkedFileBuilder(GroupLog log, int maxBytes) {
    this.log = log;
    this.maxBytes = maxBytes;
    index = log.index;
    outdated = log.outdatedRun();
    lastIndex = outdated == null ? Long.MAX_VALUE : outdated.lastIndex();
    ParkedFileIndex repeated = outdated == null ? smallLastRun() : outdated;
    beginAt(
        repeated == null
            ? log.firstPinning()
            : Math.max(repeated.firstIndex(), log.firstUncovered()));
  }

  private @Nullable ParkedFileIndex smallLastRun() {
    if (log.parked.isEmpty()) {
      return null;
    }
    ParkedFileIndex last = log.parked.runs().getLast();
    return !last.isDamaged() && last.header().bytes() < maxBytes / SMALL_PARTS ? last : null;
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
        maxBytes - bytes,
        (first, found, buffer, offset, length) -> {
          int wanted = (int) Math.min(found - 1, lastIndex - first) + 1;
          int wantedBytes =
              wanted == found ? length : BatchFormat.entriesBytes(buffer, offset, wanted);
          if (take(wanted, buffer, offset, wantedBytes)
              && firstIndex + count <= lastIndex
              && index.holds(firstIndex + count)) {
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
    if (bytes + length > maxBytes && outdated != null) {
      beginAt(firstIndex + count);
      return true;
    }
    if (bytes + length > maxBytes) {
      boolean isAllParked = firstIndex + count <= log.firstPinning();
      if (isAllParked) {
        beginAt(log.firstPinning()); // the next entry needs a file of its own
      }
      return isAllParked;
    }
    if (bytes + length > entries.capacity()) {
      ByteBuffer larger = ByteBuffer.allocate((int) Math.min(maxBytes, 2L * (bytes + length)));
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
    if (count == 0 || !isStillThere()) {
      return false;
    }
    if (outdated != null) {
      return log.parked.runs().contains(outdated) && outdated.lastIndex() == firstIndex + count - 1;
    }
    long pinning = log.firstPinning();
    return firstIndex <= pinning && pinning < firstIndex + count;
  }

  /** Its file is durable, and counts from now on. */
  void addToChain(ParkedHeader header) {
    ParkedFileIndex run = Known.value(ParkedFileIndex.of(header, entries), "entries are whole");
    if (outdated == null) {
      log.parked.add(run);
    } else {
      log.parked.replace(outdated, run);
    }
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
