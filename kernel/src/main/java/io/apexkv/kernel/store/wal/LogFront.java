package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.Limits;

/**
 * Where the log begins. A segment is forgotten if all entries in it are covered or parked, and the
 * log behind it has all that is to be <em>kept</em> ({@link Limits#logToKeep}) for replicas that
 * were away for a short time. A follower that is catching up gets more time: what it still lacks
 * stays, up to {@link LogGauge#mostKeptBytes}. Nothing is kept up to a damaged segment.
 */
final class LogFront {

  private final GroupLog[] groups;
  private final LostBatches lost;
  private final Segments segments;
  private final int segmentBytes;
  private final Limits limits;
  private final WalListener listener;

  private long dataBytes;

  LogFront(
      GroupLog[] groups,
      LostBatches lost,
      Segments segments,
      int segmentBytes,
      Limits limits,
      WalListener listener) {
    this.groups = groups;
    this.lost = lost;
    this.segments = segments;
    this.segmentBytes = segmentBytes;
    this.limits = limits;
    this.listener = listener;
  }

  /** How many bytes of keys and values the node has, which a snapshot of everything would hold. */
  void dataBytes(long bytes) {
    dataBytes = bytes;
  }

  /** Bytes of the segments that are needed, up to the end of the log. */
  long usedBytes(BatchRef last) {
    return last.sequence == 0 ? 0 : bytesFrom(LogIndex.position(segments.begin(), 0), last);
  }

  /** Bytes of all segments that there ever were, up to the end of the log. */
  long writtenBytes(BatchRef last) {
    return last.sequence == 0 ? 0 : bytesFrom(LogIndex.position(1, 0), last);
  }

  /** See {@link Wal#bytesBehind}. */
  long bytesBehind(GroupLog log, long index, BatchRef last) {
    long position = log.positionBehind(index);
    return position < 0 ? 0 : bytesFrom(position, last);
  }

  /** See {@link Wal#pinnedBytes}. */
  long pinnedBytes(GroupLog log, long index, BatchRef last) {
    long bytes = bytesBehind(log, Math.max(index, log.firstPinning() - 1), last);
    ParkedFileIndex outdated = log.outdatedRun();
    if (outdated != null) {
      bytes = Math.max(bytes, bytesFrom(log.oldestFillOf(outdated), last));
    }
    return bytes > last.end() ? bytes : 0;
  }

  private long bytesFrom(long position, BatchRef last) {
    long segmentsBetween = last.segment - LogIndex.segmentOf(position);
    return segmentsBetween * segmentBytes + last.end() - LogIndex.offsetOf(position);
  }

  /** See {@link LogGauge#budgetBytes}. */
  long budgetBytes() {
    return Math.min(limits.logBudgetBytes(), segments.mostBytes());
  }

  /** See {@link LogGauge#mostKeptBytes}. */
  long mostKeptBytes() {
    return budgetBytes() / 4 * 3;
  }

  /** The log has got a segment more, or a snapshot covers more of it; nothing is staged. */
  void update(BatchRef last) {
    long keptBytes = limits.logToKeep(dataBytes, segments.mostBytes());
    long begin = last.segment;
    while (begin > segments.begin() && bytesFrom(LogIndex.position(begin, 0), last) < keptBytes) {
      begin--;
    }
    long unspoiled = segments.firstUnspoiled(last.segment);
    begin = Math.max(begin, unspoiled);
    long oldestKept = Math.max(unspoiled, last.segment + 1 - mostKeptBytes() / segmentBytes);
    long oldestNeeded = Long.MAX_VALUE;
    for (GroupLog log : groups) {
      oldestNeeded = Math.min(oldestNeeded, log.oldestNeededSegment());
      long lacked = log.segmentBehind(listener.replicatedIndex(log.group));
      begin = Math.min(begin, Math.max(lacked, oldestKept));
    }
    begin = Math.min(begin, oldestNeeded);
    // A boot cannot replay from a segment without heads. But a full log needs the previous file to
    // leave that segment. If all entries are covered, a crash meanwhile only puts the node in
    // doubt.
    boolean mayLackHeads = segments.isFull() && oldestNeeded > last.segment;
    while (!mayLackHeads && begin > segments.begin() && lost.lacksHeads(begin)) {
      begin--;
    }
    if (begin > segments.begin()) {
      segments.beginAt(begin);
    }
    forgetEntries();
  }

  private void forgetEntries() {
    for (GroupLog log : groups) {
      if (log.forgetBefore(segments.begin())) {
        long firstIndex = log.index.firstIndex();
        listener.forgotten(log.group, firstIndex - 1, log.index.termBefore(firstIndex));
      }
    }
  }
}
