package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.SuperblockNotes;
import io.apexkv.kernel.store.superblock.SuperblockStore;
import java.nio.ByteBuffer;

/**
 * Makes what all groups have staged durable, with at most one write in flight. It owns the end of
 * the log.
 *
 * <p>A full log writes terms and votes to the superblock alone. A replica answers no leader before
 * its term is durable, and only a leader can tell it what to apply or fetch. So a full log could
 * otherwise stay full. Recovery takes the higher of the two terms.
 *
 * <pre>
 * from           to             when
 * -------------  -------------  -----------------------------------------------------
 * STAGING        WRITING_BATCH  {@link #writeBatch}
 * WRITING_BATCH  BATCH_WRITTEN  the log file has the batch
 * WRITING_BATCH  FAILED         the write has failed, and the node halts
 * BATCH_WRITTEN  STAGING        the superblock that the batch depends on is durable too
 * STAGING        VOTES_STAGED   {@link #stageVote}
 * VOTES_STAGED   WRITING_VOTES  {@link #writeVotes}
 * WRITING_VOTES  STAGING        the superblock is durable
 * </pre>
 */
final class GroupCommit {

  private enum State {
    STAGING,
    WRITING_BATCH,
    BATCH_WRITTEN,
    FAILED,
    VOTES_STAGED,
    WRITING_VOTES;

    boolean mayBecome(State next) {
      return switch (this) {
        case STAGING -> next == WRITING_BATCH || next == VOTES_STAGED;
        case WRITING_BATCH -> next == BATCH_WRITTEN || next == FAILED;
        case BATCH_WRITTEN, WRITING_VOTES -> next == STAGING;
        case VOTES_STAGED -> next == WRITING_VOTES;
        case FAILED -> false;
      };
    }
  }

  /** Hears that a batch is durable. */
  interface Listener {
    void batchDurable(boolean beginsSegment);
  }

  /** Has the staged records. It is not changed while a batch is in flight. */
  final BatchWriter writer;

  /** The last durable batch. Others only read it. */
  final BatchRef last;

  private final LogContext context;
  private final GroupLog[] groups;
  private final Segments segments;
  private final SuperblockStore superblocks;
  private final SuperblockNotes notes;
  private final Listener listener;
  private final Disk.Handler written = this::written;
  private final int segmentBytes;
  private final int maxBatchBytes;

  private State state = State.STAGING;

  /** The batch in flight. */
  private final BatchRef next = new BatchRef();

  /** Whether that batch begins a segment before the last one is full. */
  private boolean leavesEarly;

  /** The write in flight counts only when this version of the superblock is durable. */
  private long awaitedVersion;

  /** The segment in which the log ends, or will when the batch in flight is durable. */
  private long segment;

  /** Above the sequence of every batch on the disk, including torn ones. */
  private long nextSequence;

  GroupCommit(
      LogContext context,
      LogReplay replay,
      Segments segments,
      SuperblockStore superblocks,
      SuperblockNotes notes,
      Listener listener) {
    this.context = context;
    this.segments = segments;
    this.superblocks = superblocks;
    this.notes = notes;
    this.listener = listener;
    groups = replay.groups();
    last = replay.last();
    segmentBytes = context.segmentBytes();
    maxBatchBytes = context.maxBatchBytes();
    writer = new BatchWriter(context.batch(), maxBatchBytes, context.config().groups());
    writer.follow(replay.directory());
    segment = last.sequence == 0 ? superblocks.current().log().first() : last.segment;
    nextSequence = BatchRef.firstOf(superblocks.current().bootCounter());
  }

  long segment() {
    return segment;
  }

  boolean hasBatchInFlight() {
    return state == State.WRITING_BATCH || state == State.BATCH_WRITTEN || state == State.FAILED;
  }

  /** Whether a batch or votes are in flight. */
  boolean isWriting() {
    return state != State.STAGING && state != State.VOTES_STAGED;
  }

  /** Whether the files take a batch: any, or on a full disk a short one. */
  boolean hasSpace() {
    return holdsAnyBatch() || (segments.isFull() && writer.holdsHardStates(1));
  }

  /** The payload that the last segment still takes. */
  long roomBytes() {
    return Sectors.payloadCapacity(segmentBytes - (hasBatchInFlight() ? next.end() : last.end()));
  }

  private boolean holdsAnyBatch() {
    return segmentBytes - last.end() >= maxBatchBytes || segments.hasNext(segment);
  }

  /** Limits the next batch. Call it when the log has moved, or has gained or lost a segment. */
  void boundNextBatch() {
    writer.heads(GroupLog.heads(groups));
    if (holdsAnyBatch()) {
      writer.unbound();
    } else {
      writer.bound(segmentBytes - last.end());
    }
  }

  /**
   * Writes what is staged.
   *
   * @param beginsSegment whether it does so even if the batch fits the last segment
   * @param copiesHardStates false if the superblock has the batch's hard states already
   */
  void writeBatch(boolean beginsSegment, boolean copiesHardStates) {
    enter(State.WRITING_BATCH);
    Check.that(hasSpace(), "a batch is staged only if the log has space");
    leavesEarly = beginsSegment;
    int offset = last.end();
    if (leavesEarly || offset + writer.sectoredBytes(offset == 0) > segmentBytes) {
      Check.that(segments.hasNext(segment), "the log enters only a recorded segment", segment);
      segment++;
      offset = 0;
    }
    FileId file = segments.file(segment);
    int bytes = writer.build(context.sectors(), segment, file, offset, nextSequence, last, groups);
    next.set(nextSequence++, segment, offset, bytes);
    Check.that(next.sequence > last.sequence, "sequences ascend across boots", next.sequence);
    Check.that(next.end() <= segmentBytes, "a batch ends within its segment", next.end());
    awaitedVersion = notes.awaitedVersion();
    context.disk().write(file, offset, context.batch(), 0, bytes, true, written);
    if (copiesHardStates && writer.hasHardState()) {
      writeSuperblock();
    }
  }

  /** A group has a staged term or vote that no batch will have. */
  void stageVote() {
    if (state != State.VOTES_STAGED) {
      enter(State.VOTES_STAGED);
    }
  }

  /** Writes the staged votes; false if there are none. */
  boolean writeVotes() {
    if (state != State.VOTES_STAGED) {
      return false;
    }
    enter(State.WRITING_VOTES);
    writeSuperblock();
    return true;
  }

  private void writeSuperblock() {
    awaitedVersion = superblocks.write(GroupLog.withHardStates(superblocks.current(), groups));
  }

  private void written(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status != DiskStatus.OK) {
      enter(State.FAILED);
      String what = "writing log file " + segments.file(segment).id() + " at offset " + next.offset;
      String advice = "; see the device and its free space";
      context.halt().halt(HaltReason.DISK_FAILURE, what + " failed with " + status + advice);
      return;
    }
    enter(State.BATCH_WRITTEN);
    complete();
  }

  /** Completes the write in flight, if all its parts are durable. */
  void complete() {
    if (superblocks.durableVersion() < awaitedVersion) {
      return;
    }
    if (state == State.BATCH_WRITTEN) {
      completeBatch();
    } else if (state == State.WRITING_VOTES) {
      for (GroupLog log : groups) {
        log.voteBecameDurable();
      }
      boundNextBatch(); // a group's first term adds its head
      enter(State.STAGING);
      context.listener().batchDurable();
    }
  }

  private void completeBatch() {
    long position = LogIndex.position(next.segment, next.offset);
    GroupLog.index(groups, writer.directory(), position);
    for (GroupLog log : groups) {
      log.becameDurable(position);
    }
    boolean beginsSegment = next.segment > last.segment;
    last.set(next.sequence, next.segment, next.offset, next.bytes);
    writer.next();
    boundNextBatch();
    enter(State.STAGING);
    superblocks.logDurable(last.sequence);
    if (leavesEarly) {
      notes.saveLogEnd();
    }
    listener.batchDurable(beginsSegment);
  }

  private void enter(State newState) {
    Check.that(state.mayBecome(newState), "one write of the log is in flight", state.ordinal());
    state = newState;
  }
}
