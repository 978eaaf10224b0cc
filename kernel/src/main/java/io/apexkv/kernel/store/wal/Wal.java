package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Known;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Life;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockNotes;
import io.apexkv.kernel.store.superblock.SuperblockPair;
import java.nio.ByteBuffer;
import java.util.function.ObjLongConsumer;

/**
 * The write-ahead log of a node: one for all its groups, written in batches, of which at most one
 * is under way (group commit).
 *
 * <p>Life: {@link #recover} at boot; then, in a flush in which the log is {@link #idle}, every
 * group stages what it has (hard state, truncation, entries) and {@link #submit} makes it one batch
 * on disk. {@link WalListener#batchDurable} says that all of it is durable: only then may a vote or
 * an acknowledgement that depends on it exist. Entries that left memory come back by {@link #read}.
 *
 * <p>Recovery ends with an {@link OpenLog}, which has the {@link LogPhase}. Its {@link GroupCommit}
 * has the state of the write in flight. This class validates what the groups stage. Until the log
 * is open, it is empty and takes nothing.
 *
 * <p>Every effect goes through the {@link Disk} queue. A failed write halts the node; the log stays
 * busy for good then. On a full disk it goes on to the end of its last segment ({@link #isFull}).
 * Format and proofs: {@code docs/reference/disk-format.md}.
 */
public final class Wal implements LogGauge {

  private final LogContext context;
  private final SuperblockPair superblockFiles;
  private final LogWipe wipe;
  private LogLimit limit = LogLimit.NONE;

  /** Set once, by recovery. */
  private @Nullable OpenLog open;

  /** A log that knows nothing yet. Takes three chunks of memory for good. */
  public Wal(Config config, Disk disk, WalListener listener, RepairTracker repairs, Halt halt) {
    Memory memory = config.memory();
    Sectors sectors = Sectors.ofLog(config.cluster(), config.node()).reportingTo(disk::accept);
    context =
        new LogContext(config, disk, sectors, take(memory), take(memory), listener, repairs, halt);
    superblockFiles = new SuperblockPair(disk, take(memory), repairs, halt);
    wipe = new LogWipe(disk, sectors, context.batch(), context.segmentBytes(), halt);
  }

  /** Begins recovery; its end is {@link RecoverySink#recovered} or a halt. */
  public void recover(RecoverySink sink) {
    ParkedScan parkedScan =
        new ParkedScan(context.disk(), context.sectors(), context.window(), context.halt());
    LogReplay replay = new LogReplay(context.config().groups(), sink, parkedScan);
    Settling settling = new Settling(context, replay, superblockFiles, wipe, this::opened);
    new Recovery(context, superblockFiles, replay, settling).begin();
  }

  private void opened(OpenLog log, LogEnd end) {
    Check.that(open == null, "a log recovers once");
    open = log;
    log.start(end, limit);
  }

  /** Whether a batch may be staged and submitted now. */
  public boolean idle() {
    return open != null && open.takesBatch();
  }

  /** True if it is not {@link #idle} for want of room, but {@link #hardState} may be called. */
  public boolean takesOnlyVotes() {
    return open != null && open.takesOnlyVotes();
  }

  /** Whether the log has a {@link #loss}, and is not cut yet. Nobody else may change its files. */
  public boolean isHeld() {
    return open != null && open.phase().isHeld();
  }

  /** Why the log is held; null if it is not. */
  public @Nullable LogLoss loss() {
    return isHeld() ? open().truncation().loss() : null;
  }

  /** Whether the log is held, or was cut and may still lack entries that were durable. */
  public boolean isDamaged() {
    return isHeld() || notes().wasCut();
  }

  /** Whether the log does nothing until it is {@link #cut}, or closed. */
  public boolean awaitsCut() {
    return isHeld() && open().truncation().waits() && !notes().isClosing();
  }

  /** See {@link LogTruncation#begin}. */
  public void cut(long mapCommitIndex) {
    open().truncation().begin(mapCommitIndex);
  }

  /** Does what is due; part of every flush. */
  public void time(long nowNanos) {
    wipe.time(nowNanos);
    if (open != null) {
      open.time(nowNanos);
    }
  }

  /** How much of the disk the log gets. */
  public LogLimit limit() {
    return limit;
  }

  /** Changes that. */
  public void limit(LogLimit newLimit) {
    limit = newLimit;
    if (open != null) {
      open.limit(newLimit);
    }
  }

  /** When {@link #time} has something to do. */
  public long nextDeadlineNanos() {
    long deadline =
        open == null
            ? TimerQueue.NONE
            : Math.min(open.segments.nextDeadlineNanos(), open.reader.nextDeadlineNanos());
    return Math.min(deadline, wipe.nextDeadlineNanos());
  }

  /**
   * Whether the disk has no room for another segment. It is tried again each second; until then the
   * log ends with its last segment.
   */
  public boolean isFull() {
    return open != null && open.segments.isFull();
  }

  /** Whether the log {@link #isFull} only until a superblock has recorded its next file. */
  public boolean awaitsSuperblock() {
    return isFull() && open().segments.isRecording();
  }

  /** Bytes that the last segment still takes. */
  public long roomBytes() {
    return open().commit.roomBytes();
  }

  /** See {@link Segments#mostBytes}. */
  public long mostBytes() {
    return open().segments.mostBytes();
  }

  /**
   * Stages a change of a group's term or vote. Durable when both the log and the superblock are.
   *
   * @param votedFor a replica id, 0 for none
   * @return false if the batch is full: stage it into the next one
   */
  public boolean hardState(long group, long term, long votedFor) {
    GroupLog log = staging(group);
    Check.that(term >= log.stagedTerm, "a term never goes back", term);
    boolean changesVote = term == log.stagedTerm && log.stagedVotedFor != 0;
    Check.that(!changesVote || votedFor == log.stagedVotedFor, "one vote a term", votedFor);
    if (takesOnlyVotes()) {
      open().commit.stageVote();
    } else if (!writer().hardState(group, term, votedFor, log.stagedLife)) {
      return false;
    }
    log.stagedTerm = term;
    log.stagedVotedFor = votedFor;
    return true;
  }

  /** The {@link Life} of a group that is durable. */
  public long life(long group) {
    return group(group).life;
  }

  /**
   * Stages a later {@link Life} of a group: from now on its log is empty.
   *
   * @return false if the batch is full, or holds entries of this group already
   */
  public boolean beginLife(long group, long life) {
    GroupLog log = staging(group);
    Check.that(life > log.stagedLife, "no replica lives twice", life);
    if (writer().directory().holds(group)
        || !writer().hardState(group, log.stagedTerm, log.stagedVotedFor, life)) {
      return false;
    }
    log.beginLife(life);
    open().reclaimAfterBatch();
    return true;
  }

  /**
   * Stages a truncation: entries of the group at and above the index are void, and can't be read
   * any more from now on.
   *
   * @return false if the batch is full, or holds entries of this group already
   */
  public boolean truncate(long group, long fromIndex) {
    GroupLog log = staging(group);
    boolean within = fromIndex >= log.index.firstIndex() && fromIndex <= log.stagedLastIndex + 1;
    Check.that(within, "a truncation begins in the log or at its end", fromIndex);
    long termBefore = log.index.termBefore(fromIndex);
    if (writer().directory().holds(group) || !writer().truncate(group, fromIndex, termBefore)) {
      return false;
    }
    if (fromIndex <= log.parked.lastIndex()) {
      open().reclaimAfterBatch();
    }
    log.truncate(fromIndex);
    return true;
  }

  /**
   * Stages that what the log has of a group is void: it begins behind this entry, which a durable
   * snapshot covers.
   *
   * @return false if the batch is full, or holds entries of this group already
   */
  public boolean start(long group, long index, long term) {
    GroupLog log = staging(group);
    if (writer().directory().holds(group) || !writer().start(group, index + 1, term)) {
      return false;
    }
    log.beginBehind(index, term);
    open().reclaimAfterBatch();
    return true;
  }

  /**
   * Tells that a durable snapshot holds the effect of all entries of a group up to this one. The
   * log may forget them from now on.
   */
  public void covered(long group, long index) {
    group(group).covered(index);
    open().reclaim();
  }

  /** A snapshot is lost: the log must keep the entries of its group behind this one after all. */
  public void uncovered(long group, long index) {
    group(group).uncovered(index);
  }

  /** Where entries go that would keep the log from forgetting. */
  public ParkedFiles parked() {
    return open().parked;
  }

  /** How many bytes of keys and values the node has; the log is kept in proportion to them. */
  public void dataBytes(long bytes) {
    open().front.dataBytes(bytes);
  }

  /**
   * Stages entries that follow the group's last staged one; copies them.
   *
   * @param count entries in the range, each whole and encoded
   * @return how many were staged, from the front; fewer than {@code count} if the batch is full
   */
  public int entries(
      long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length) {
    GroupLog log = staging(group);
    Check.that(firstIndex == log.stagedLastIndex + 1, "entries follow the last one", firstIndex);
    int taken = writer().entries(group, firstIndex, count, buffer, offset, length);
    log.stagedLastIndex += taken;
    return taken;
  }

  /**
   * Stages entries for holes, which begin the buffer; copies them. A batch has one such call for a
   * group, behind all its others.
   *
   * @return how many were staged, from the front
   */
  public int fill(long group, long firstIndex, int count, ByteBuffer entries) {
    GroupLog log = staging(group);
    Check.that(log.index.holds(firstIndex + count - 1), "holes are in the log", firstIndex);
    log.fillIndex = firstIndex;
    log.fillCount = writer().fill(group, firstIndex, count, entries);
    return log.fillCount;
  }

  /** Puts what was staged under way, as one batch; nothing if nothing was staged. */
  public void submit() {
    open().submit();
  }

  /** What the superblock says besides the files of the log and the hard states. */
  public SuperblockNotes notes() {
    return open().notes;
  }

  /**
   * Reads durable entries back; several reads may wait, and are answered in any order. An open hole
   * is read as a {@linkplain io.apexkv.kernel.wire.EntryCodec#PLACEHOLDER placeholder}.
   *
   * @param index of the first one wanted, which must be durable and not truncated
   * @param maxBytes wanted at most; at least one entry comes all the same
   */
  public void read(long group, long index, int maxBytes, ReadHandler handler) {
    open().reader.read(group(group), index, maxBytes, handler);
  }

  /** Tells the file and offset at which {@link #read} would search, if that is in a segment. */
  public void locate(long group, long index, ObjLongConsumer<FileId> visitor) {
    long position = group(group).searchPosition(index);
    if (position >= 0) {
      visitor.accept(
          open().segments.file(LogIndex.segmentOf(position)), LogIndex.offsetOf(position));
    }
  }

  /** A handler calls this to keep its entries; nothing else is read until {@link #endRead}. */
  public void keepRead() {
    open().reader.keep();
  }

  /** The entries that were kept are not needed any more. */
  public void endRead() {
    open().reader.end();
  }

  /** The files of the log, for a scrub. */
  public LogChainVerifier probe() {
    return open().verifier;
  }

  /** What takes the damage that the running node finds in them. */
  public LogSalvage salvage() {
    return open().salvage;
  }

  /** See {@link OpenLog#leaveSpoiledFile}. */
  public void leaveSpoiledFile() {
    open().leaveSpoiledFile();
  }

  /**
   * The entry of a group that a snapshot must cover, so that the log can forget its damage; or 0.
   */
  public long lastSpoiledIndex(long group) {
    return salvage().lastSpoiledIndex(group, open().commit.last.segment);
  }

  /** Forgets and renews the spoiled files, as far as snapshots allow; nothing is staged. */
  public void renewSpoiledFiles() {
    if (isHeld()) {
      return;
    }
    open().reclaim();
    salvage().resume(open().commit.segment());
  }

  @Override
  public long usedBytes() {
    return open == null ? 0 : open.front.usedBytes(open.commit.last);
  }

  @Override
  public long budgetBytes() {
    return open == null ? 0 : open.front.budgetBytes();
  }

  @Override
  public long mostKeptBytes() {
    return open == null ? 0 : open.front.mostKeptBytes();
  }

  @Override
  public long writtenBytes() {
    return open == null ? 0 : open.front.writtenBytes(open.commit.last);
  }

  /**
   * Bytes of log from where the first entry behind an index stands that is not parked, or a little
   * before, to the end.
   */
  public long bytesBehind(long group, long index) {
    return open().front.bytesBehind(group(group), index, open().commit.last);
  }

  /**
   * The same for an entry that is not covered either, or for the fill of a parked hole. It is 0 in
   * the last segment, which the log could not forget anyway.
   */
  public long pinnedBytes(long group, long index) {
    return open().front.pinnedBytes(group(group), index, open().commit.last);
  }

  @Override
  public boolean isWriting() {
    return open != null && open.commit.isWriting();
  }

  /** Checks each group's index of the log against the segments and the parked files. */
  public void audit() {
    if (open != null) {
      long end = LogIndex.position(open.commit.last.segment, open.commit.last.offset);
      for (GroupLog log : open.groups) {
        log.audit(LogIndex.position(open.segments.begin(), 0), end);
      }
      for (Superblock.HardState row : notes().hardStates()) {
        GroupLog log = group(row.group());
        boolean hasVote = log.votedFor == 0 || log.votedFor == row.votedFor();
        Check.that(
            row.term() > log.term || (row.term() == log.term && hasVote), "a vote is stored twice");
      }
    }
  }

  private GroupLog staging(long group) {
    boolean isOpen = open().phase().serves() && !open().commit.isWriting();
    Check.that(isOpen, "batches are staged one after the other", group);
    return group(group);
  }

  private GroupLog group(long group) {
    return GroupLog.of(open().groups, group);
  }

  private BatchWriter writer() {
    return open().commit.writer;
  }

  private OpenLog open() {
    return Known.value(open, "the log is used after recovery");
  }

  private static ByteBuffer take(Memory memory) {
    return Known.value(memory.take(), "a config has memory for the log");
  }
}
