package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Known;
import io.apexkv.kernel.store.superblock.Life;
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockNotes;
import io.apexkv.kernel.store.superblock.SuperblockStore;

/**
 * The result of recovery: all parts of a running log. It owns the {@link LogPhase}, which decides
 * what may be written, and when space is reclaimed.
 */
final class OpenLog {

  final GroupLog[] groups;
  final SuperblockNotes notes;
  final Segments segments;
  final GroupCommit commit;
  final LogFront front;
  final LogReader reader;
  final LogSalvage salvage;
  final LogChainVerifier verifier;
  final ParkedFiles parked;

  private final WalListener listener;
  private final RecoverySink sink;
  private final LogWipe wipe;
  private final int segmentBytes;
  private final long bootCounter;

  /** Null unless recovery has found a {@link LogLoss}. */
  private final @Nullable LogTruncation truncation;

  private LogPhase phase;

  /** Whether the next durable batch makes segments or parked files obsolete. */
  private boolean reclaimsAfterBatch;

  /** Whether the front has yet to follow a new {@link LogLimit}. */
  private boolean isLimitNew;

  /** The superblock with this boot's counter is durable. Nothing happens until {@link #start}. */
  OpenLog(LogContext context, LogReplay replay, SuperblockStore store, LogWipe wipe, LogEnd end) {
    this.wipe = wipe;
    listener = context.listener();
    sink = replay.sink();
    segmentBytes = context.segmentBytes();
    bootCounter = store.current().bootCounter();
    groups = replay.groups();
    notes = new SuperblockNotes(store);
    var disk = context.disk();
    var sectors = context.sectors();
    var halt = context.halt();
    segments = new Segments(disk, sectors, store, segmentBytes, context.maxBatchBytes(), halt);
    commit = new GroupCommit(context, replay, segments, store, notes, this::batchDurable);
    BatchRef last = commit.last;
    LostBatches lost = replay.lost();
    front = new LogFront(groups, lost, segments, segmentBytes, context.config().limits(), listener);
    reader =
        new LogReader(
            disk, sectors, context.window(), segments, lost, last, segmentBytes, this::unreadable);
    SegmentReset renewal = new SegmentReset(disk, sectors, reader, segments, segmentBytes, halt);
    salvage = new LogSalvage(groups, segments, renewal, context.repairs(), commit::boundNextBatch);
    boolean hasBlanks = store.current().has(Superblock.HAS_BLANKS);
    verifier = new LogChainVerifier(sectors, segments, reader, last, segmentBytes, hasBlanks);
    long lastNumber = replay.parked().highestNumber();
    parked =
        new ParkedFiles(
            disk, sectors, reader, groups, bootCounter, lastNumber, this::reclaim, listener, halt);
    truncation = end.loss() == null ? null : new LogTruncation(end, store, wipe, this::resume);
    phase = truncation == null ? LogPhase.OPENING : LogPhase.HELD;
  }

  void start(LogEnd end, LogLimit limit) {
    segments.limit(limit);
    notes.logReached(front.writtenBytes(commit.last));
    wipe.left().forEach(salvage::lost);
    if (end.isTorn()) {
      sink.tornTailCut(segments.file(commit.segment()).id(), commit.last.end());
    }
    if (phase == LogPhase.HELD) {
      announceRecovery();
    } else {
      resume();
    }
  }

  // The phase.

  LogPhase phase() {
    return phase;
  }

  private void enter(LogPhase next) {
    Check.that(phase.mayBecome(next), "the log follows its table of phases", phase.ordinal());
    boolean endsRecovery = next.serves() && !phase.serves();
    phase = next;
    if (endsRecovery) {
      announceRecovery();
    }
  }

  private void announceRecovery() {
    sweepParked();
    sink.recovered(bootCounter, GroupLog.entries(groups));
  }

  LogTruncation truncation() {
    return Known.value(truncation, "only a log with a loss is cut");
  }

  /** The files are ready for the first batch of this boot. */
  private void resume() {
    segments.logReached(commit.segment(), commit.last.end());
    commit.boundNextBatch();
    restoreHardStates();
  }

  /** Writes the batch with all hard states, if it is owed and fits. */
  private void restoreHardStates() {
    if (!phase.owesHardStates() || (phase == LogPhase.HELD && !truncation().takesBatch())) {
      return;
    }
    BatchWriter writer = commit.writer;
    if (commit.isWriting()
        || !commit.hasSpace()
        || !writer.holdsHardStates(GroupLog.heads(groups))) {
      if (phase == LogPhase.OPENING && (segments.isFull() || !wipe.left().isEmpty())) {
        enter(LogPhase.OWES_VOTES);
      }
      return;
    }
    Check.that(writer.isEmpty(), "nothing is staged before the hard states are restored");
    for (GroupLog log : groups) {
      if (log.term > 0 || log.life != Life.FIRST) {
        boolean fits = writer.hardState(log.group, log.term, log.votedFor, log.life);
        Check.that(fits, "a batch holds the hard states of all groups", log.group);
      }
    }
    if (writer.isEmpty()) {
      enter(phase == LogPhase.HELD ? LogPhase.REJOINING : LogPhase.CURRENT);
      return;
    }
    enter(
        switch (phase) {
          case OPENING -> LogPhase.FIRST_BATCH;
          case HELD -> LogPhase.REJOINING;
          default -> LogPhase.CURRENT;
        });
    commit.writeBatch(/* beginsSegment= */ false, /* copiesHardStates= */ phase.serves());
  }

  // Writing.

  /** See {@link Wal#idle}. */
  boolean takesBatch() {
    return phase.serves()
        && !phase.owesHardStates()
        && !notes.isClosing()
        && !notes.isSavingFence()
        && !commit.isWriting()
        && commit.hasSpace();
  }

  /** See {@link Wal#takesOnlyVotes}. */
  boolean takesOnlyVotes() {
    return segments.isFull()
        && (phase == LogPhase.OWES_VOTES || (phase == LogPhase.CURRENT && !commit.hasSpace()))
        && !notes.isClosing()
        && !commit.isWriting()
        && commit.writer.isEmpty();
  }

  void submit() {
    if (takesOnlyVotes()) {
      if (commit.writeVotes() && phase == LogPhase.CURRENT) {
        enter(LogPhase.OWES_VOTES);
      }
    } else if (!commit.writer.isEmpty()) {
      Check.that(!phase.owesHardStates(), "the log has all hard states before anything new");
      commit.writeBatch(/* beginsSegment= */ false, /* copiesHardStates= */ true);
    }
  }

  /** Leaves the last segment as soon as it can, if that is spoiled; nothing is staged. */
  void leaveSpoiledFile() {
    if (phase.isHeld()) {
      return;
    }
    boolean isSpoiled = segments.isSpoiled(segments.file(commit.segment()));
    if (!commit.hasBatchInFlight()) {
      segments.logReached(commit.segment(), isSpoiled ? segmentBytes : commit.last.end());
    }
    if (isSpoiled && takesBatch() && segments.hasNext(commit.segment())) {
      // A boot expects no batch there. So this one holds nothing new, and later ones count only
      // when a superblock names it.
      GroupLog log = GroupLog.of(groups, 1);
      boolean fits = commit.writer.hardState(log.group, log.term, log.votedFor, log.life);
      commit.writeBatch(/* beginsSegment= */ fits, /* copiesHardStates= */ true);
    }
  }

  /** A superblock became durable. */
  void superblockDurable() {
    if (truncation != null) {
      truncation.superblockDurable();
    }
    segments.superblockDurable();
    commit.boundNextBatch();
    commit.complete();
    restoreHardStates();
  }

  private void batchDurable(boolean beginsSegment) {
    boolean wasServing = phase.serves();
    if (phase != LogPhase.CURRENT) {
      enter(LogPhase.CURRENT);
    }
    if (wasServing) {
      notes.logReached(front.writtenBytes(commit.last));
      listener.batchDurable();
    }
    if (beginsSegment || reclaimsAfterBatch) {
      reclaimsAfterBatch = false;
      reclaimNow();
    }
    segments.logReached(commit.last.segment, commit.last.end());
  }

  // Reclaiming space.

  /** Part of every flush. */
  void time(long nowNanos) {
    reader.time(nowNanos);
    segments.time(nowNanos);
    // Before it serves, the groups do not know yet what their snapshots cover.
    if (phase.serves()) {
      if (!commit.hasBatchInFlight() && (segments.isFull() || (isLimitNew && !phase.isHeld()))) {
        isLimitNew = false;
        front.update(commit.last); // it keeps less now, and so may have a spare file
      }
      if (!phase.isHeld() && !notes.isClosing()) {
        BatchRef last = commit.last;
        segments.giveBack(last.sequence == 0 ? commit.segment() : last.segment, last.end());
      }
    }
    restoreHardStates(); // they may fit now that the disk is known to be full
  }

  void limit(LogLimit limit) {
    isLimitNew = limit.maxFiles() < LogFiles.MAX_FILES;
    segments.limit(limit);
  }

  /** Gives up the segments and the parked files that are not needed; nothing is staged. */
  void reclaim() {
    if (commit.hasBatchInFlight()) {
      reclaimAfterBatch(); // what the batch truncates is needed until then
    } else {
      reclaimNow();
    }
  }

  void reclaimAfterBatch() {
    reclaimsAfterBatch = true;
  }

  private void reclaimNow() {
    front.update(commit.last);
    sweepParked();
  }

  private void sweepParked() {
    if (phase.isHeld()) {
      reclaimAfterBatch();
    } else {
      parked.sweep();
    }
  }

  private void unreadable(long group, long index, FileId file, long fileOffset) {
    salvage.damaged(file, fileOffset);
    salvage.unreadable(group, index);
  }
}
