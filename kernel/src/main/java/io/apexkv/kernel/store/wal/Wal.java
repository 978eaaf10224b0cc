package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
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
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockNotes;
import io.apexkv.kernel.store.superblock.SuperblockPair;
import io.apexkv.kernel.store.superblock.SuperblockStore;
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
 * <p>Every effect goes through the {@link Disk} queue. A failed write halts the node; the log stays
 * busy for good then. On a full disk it goes on to the end of its last segment ({@link #isFull}).
 * Format and proofs: {@code docs/reference/disk-format.md}.
 */
public final class Wal implements LogGauge {

  private final Config config;
  private final Disk disk;
  private final WalListener listener;
  private final RepairTracker repairs;
  private final Halt halt;
  private final Disk.Handler written = this::written;
  private final int segmentBytes;
  private final int maxBatchBytes;

  private final ByteBuffer batch;
  private final ByteBuffer window;
  private final SuperblockPair superblockFiles;
  private final Sectors sectors;
  private final BatchWriter writer;
  private final LogWipe wipe;

  /** The last durable batch. */
  private BatchRef last = new BatchRef();

  /** The batch under way. */
  private final BatchRef next = new BatchRef();

  private boolean underWay;

  /** A snapshot covers more of the log since the batch is under way. */
  private boolean coversMore;

  /** The batch under way begins a segment before the last one is full. */
  private boolean leavesEarly;

  private boolean batchWritten;
  private long superblockVersion;

  /** The segment in which the log ends. */
  private long segment = 1;

  /** What recovery gave; null until then. */
  private GroupLog @Nullable [] groups;

  private @Nullable SuperblockStore superblocks;
  private @Nullable SuperblockNotes notes;
  private @Nullable Segments segments;
  private @Nullable LogFront front;
  private @Nullable LogReader logReader;
  private @Nullable LogSalvage salvage;
  private @Nullable LogChainVerifier probe;
  private @Nullable ParkedFiles parked;
  private @Nullable RecoverySink sink;
  private long nextSequence;
  private LogLimit limit = LogLimit.NONE;

  /** Whether the front has not heard of that limit yet. */
  private boolean isLimitNew;

  /** Set when recovery has ended. */
  private boolean serving;

  /** Whether the first batch of this boot, with all hard states, is still to be written. */
  private boolean owesHardStates = true;

  private @Nullable HardStateFallback bareVotes;

  /** From a boot that has found a {@link LogLoss} until the first batch behind it is durable. */
  private @Nullable LogTruncation cut;

  /** A log that knows nothing yet. Takes three chunks of memory for good. */
  public Wal(Config config, Disk disk, WalListener listener, RepairTracker repairs, Halt halt) {
    this.config = config;
    this.disk = disk;
    this.listener = listener;
    this.repairs = repairs;
    this.halt = halt;
    Memory memory = config.memory();
    this.segmentBytes = config.limits().walSegmentBytes();
    this.maxBatchBytes = Math.min(memory.chunkBytes(), segmentBytes) & -Sectors.BLOCK_BYTES;
    this.batch = take(memory);
    this.window = take(memory);
    this.superblockFiles = new SuperblockPair(disk, take(memory), repairs, halt);
    this.sectors = Sectors.ofLog(config.cluster(), config.node()).reportingTo(disk::accept);
    this.writer = new BatchWriter(batch, maxBatchBytes, config.groups());
    this.wipe = new LogWipe(disk, sectors, batch, segmentBytes, halt);
  }

  /** Begins recovery; its end is {@link RecoverySink#recovered} or a halt. */
  public void recover(RecoverySink sink) {
    Check.that(this.sink == null, "a log recovers once");
    this.sink = sink;
    LogReplay replay =
        new LogReplay(config.groups(), sink, new ParkedScan(disk, sectors, window, halt));
    Settling settling =
        new Settling(
            disk, sectors, replay, segmentBytes, superblockFiles, wipe, repairs, this, halt);
    new Recovery(config, disk, sectors, window, superblockFiles, replay, settling, repairs, halt)
        .begin();
  }

  /** True if a batch may be staged and submitted now. */
  public boolean idle() {
    return serving
        && !owesHardStates
        && !notes().isClosing()
        && !notes().isSavingFence()
        && isIdle();
  }

  /** True if it is not {@link #idle} for want of room, but {@link #hardState} may be called. */
  public boolean takesOnlyVotes() {
    return isFull()
        && serving
        && !isHeld()
        && !isWriting()
        && writer.isEmpty()
        && !notes().isClosing()
        && (owesHardStates || !isIdle());
  }

  /** Whether the log has a {@link #loss}, and is not cut yet. Nobody else may change its files. */
  public boolean isHeld() {
    return cut != null;
  }

  /** Why the log is held; null if it is not. */
  public @Nullable LogLoss loss() {
    return cut == null ? null : cut.loss();
  }

  /** Whether the log is held, or was cut and may still lack entries that were durable. */
  public boolean isDamaged() {
    return isHeld() || notes().wasCut();
  }

  /** Whether the log does nothing until it is {@link #cut}, or closed. */
  public boolean awaitsCut() {
    return cut != null && cut.waits() && !notes().isClosing();
  }

  /** See {@link LogTruncation#begin}. */
  public void cut(long mapCommitIndex) {
    Known.value(cut, "only a log with a loss is cut").begin(mapCommitIndex);
  }

  private boolean isIdle() {
    return !isWriting() && (holdsAnyBatch() || (isFull() && writer.holdsHardStates(1)));
  }

  private boolean holdsAnyBatch() {
    return segmentBytes - last.end() >= maxBatchBytes || segments().hasNext(segment);
  }

  /** How large the next batch may be; to be asked when the log has moved or has got a segment. */
  private void boundNextBatch() {
    writer.heads(GroupLog.heads(groups()));
    if (holdsAnyBatch()) {
      writer.unbound();
    } else {
      writer.bound(segmentBytes - last.end());
    }
  }

  /** Does what is due; part of every flush. */
  public void time(long nowNanos) {
    wipe.time(nowNanos);
    if (logReader != null) {
      logReader.time(nowNanos);
    }
    if (segments != null) {
      segments.time(nowNanos);
      // Before it serves, the groups do not know yet what their snapshots cover.
      if (serving && !underWay && (isFull() || (isLimitNew && !isHeld()))) {
        isLimitNew = false;
        front().update(last); // it keeps less now, and so may have a spare file
      }
      if (serving && !isHeld() && !notes().isClosing()) {
        segments.giveBack(last.sequence == 0 ? segment : last.segment, last.end());
      }
      restoreHardStates(); // they may fit now that the disk is known to be full
    }
  }

  /** How much of the disk the log gets. */
  public LogLimit limit() {
    return limit;
  }

  /** Changes that. */
  public void limit(LogLimit newLimit) {
    limit = newLimit;
    if (segments != null) {
      isLimitNew = newLimit.maxFiles() < LogFiles.MAX_FILES;
      segments.limit(newLimit);
    }
  }

  /** When {@link #time} has something to do. */
  public long nextDeadlineNanos() {
    long deadline = segments == null ? TimerQueue.NONE : segments.nextDeadlineNanos();
    deadline = logReader == null ? deadline : Math.min(deadline, logReader.nextDeadlineNanos());
    return Math.min(deadline, wipe.nextDeadlineNanos());
  }

  /**
   * Whether the disk has no room for another segment. It is tried again each second; until then the
   * log ends with its last segment.
   */
  public boolean isFull() {
    return segments != null && segments.isFull();
  }

  /** Whether the log {@link #isFull} only until a superblock has recorded its next file. */
  public boolean awaitsSuperblock() {
    return isFull() && segments().isRecording();
  }

  /** Bytes that the last segment still takes. */
  public long roomBytes() {
    return Sectors.payloadCapacity(segmentBytes - (underWay ? next.end() : last.end()));
  }

  /** See {@link Segments#mostBytes}. */
  public long mostBytes() {
    return segments().mostBytes();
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
      bareVotes().staged();
    } else if (!writer.hardState(group, term, votedFor, log.stagedLife)) {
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
    if (writer.directory().holds(group)
        || !writer.hardState(group, log.stagedTerm, log.stagedVotedFor, life)) {
      return false;
    }
    log.beginLife(life);
    coversMore = true;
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
    if (writer.directory().holds(group) || !writer.truncate(group, fromIndex, termBefore)) {
      return false;
    }
    coversMore |= fromIndex <= log.parked.lastIndex();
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
    if (writer.directory().holds(group) || !writer.start(group, index + 1, term)) {
      return false;
    }
    log.beginBehind(index, term);
    coversMore = true;
    return true;
  }

  /**
   * Tells that a durable snapshot holds the effect of all entries of a group up to this one. The
   * log may forget them from now on.
   */
  public void covered(long group, long index) {
    group(group).covered(index);
    needsLess();
  }

  private void needsLess() {
    if (underWay) {
      coversMore = true; // what is being cut may still be needed
    } else {
      forget();
    }
  }

  /** A snapshot is lost: the log must keep the entries of its group behind this one after all. */
  public void uncovered(long group, long index) {
    group(group).uncovered(index);
  }

  /** Gives up the segments and the parked files that are not needed; nothing is staged. */
  private void forget() {
    front().update(last);
    sweepParked();
  }

  /** While the log is held, nothing is destroyed. */
  private void sweepParked() {
    if (isHeld()) {
      coversMore = true;
    } else {
      parked().sweep();
    }
  }

  /** Where entries go that would keep the log from forgetting. */
  public ParkedFiles parked() {
    return Known.value(parked, "parked files are known after recovery");
  }

  /** How many bytes of keys and values the node has; the log is kept in proportion to them. */
  public void dataBytes(long bytes) {
    front().dataBytes(bytes);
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
    int taken = writer.entries(group, firstIndex, count, buffer, offset, length);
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
    log.fillCount = writer.fill(group, firstIndex, count, entries);
    return log.fillCount;
  }

  /** Puts what was staged under way, as one batch; nothing if nothing was staged. */
  public void submit() {
    if (takesOnlyVotes()) {
      owesHardStates |= bareVotes().submit();
      return;
    }
    if (writer.isEmpty()) {
      return;
    }
    Check.that(isIdle(), "one batch is under way");
    int offset = last.end();
    if (leavesEarly || offset + writer.sectoredBytes(offset == 0) > segmentBytes) {
      segment++;
      offset = 0;
    }
    FileId file = segments().file(segment);
    int bytes = writer.build(sectors, segment, file, offset, nextSequence, last, groups());
    next.set(nextSequence, segment, offset, bytes);
    nextSequence++;
    underWay = true;
    batchWritten = false;
    superblockVersion = notes().awaitedVersion();
    disk.write(file, offset, batch, 0, bytes, true, written);
    if (serving && writer.hasHardState()) {
      SuperblockStore store = superblocks();
      superblockVersion = store.write(GroupLog.withHardStates(store.current(), groups()));
    }
  }

  /** What the superblock says besides the files of the log and the hard states. */
  public SuperblockNotes notes() {
    return Known.value(notes, "notes are known after recovery");
  }

  /**
   * Reads durable entries back; several reads may wait, and are answered in any order. An open hole
   * is read as a {@linkplain io.apexkv.kernel.wire.EntryCodec#PLACEHOLDER placeholder}.
   *
   * @param index of the first one wanted, which must be durable and not truncated
   * @param maxBytes wanted at most; at least one entry comes all the same
   */
  public void read(long group, long index, int maxBytes, ReadHandler handler) {
    Known.value(logReader, "reads come after recovery")
        .read(group(group), index, maxBytes, handler);
  }

  /** Tells the file and offset at which {@link #read} would search, if that is in a segment. */
  public void locate(long group, long index, ObjLongConsumer<FileId> visitor) {
    long position = group(group).searchPosition(index);
    if (position >= 0) {
      visitor.accept(segments().file(LogIndex.segmentOf(position)), LogIndex.offsetOf(position));
    }
  }

  /** A handler calls this to keep its entries; nothing else is read until {@link #endRead}. */
  public void keepRead() {
    Known.value(logReader, "reads come after recovery").keep();
  }

  /** The entries that were kept are not needed any more. */
  public void endRead() {
    Known.value(logReader, "reads come after recovery").end();
  }

  /** The files of the log, for a scrub. */
  public LogChainVerifier probe() {
    return Known.value(probe, "a scrub comes after recovery");
  }

  /** What takes the damage that the running node finds in them. */
  public LogSalvage salvage() {
    return Known.value(salvage, "a salvage comes after recovery");
  }

  private void unreadable(long group, long index, FileId file, long fileOffset) {
    salvage().damaged(file, fileOffset);
    salvage().unreadable(group, index);
  }

  /** Leaves the last segment as soon as it can, if that is spoiled; nothing is staged. */
  public void leaveSpoiledFile() {
    if (isHeld()) {
      return;
    }
    boolean isSpoiled = segments().isSpoiled(segments().file(segment));
    if (!underWay) {
      segments().logReached(segment, isSpoiled ? segmentBytes : last.end());
    }
    if (isSpoiled) {
      leaveEarly();
    }
  }

  /**
   * Begins the next segment, if it can. A boot expects no batch there. So this one holds nothing
   * new, and later ones count only when a superblock names it.
   */
  private void leaveEarly() {
    if (idle() && segments().hasNext(segment)) {
      GroupLog log = group(1);
      leavesEarly = writer.hardState(log.group, log.term, log.votedFor, log.life);
      submit();
    }
  }

  /**
   * The entry of a group that a snapshot must cover, so that the log can forget its damage; or 0.
   */
  public long lastSpoiledIndex(long group) {
    return salvage().lastSpoiledIndex(group, last.segment);
  }

  /** Forgets and renews the spoiled files, as far as snapshots allow; nothing is staged. */
  public void renewSpoiledFiles() {
    if (isHeld()) {
      return;
    }
    needsLess();
    salvage().resume(segment);
  }

  @Override
  public long usedBytes() {
    return front == null ? 0 : front.usedBytes(last);
  }

  @Override
  public long budgetBytes() {
    return front == null ? 0 : front.budgetBytes();
  }

  @Override
  public long mostKeptBytes() {
    return front == null ? 0 : front.mostKeptBytes();
  }

  @Override
  public long writtenBytes() {
    return front == null ? 0 : front.writtenBytes(last);
  }

  /**
   * Bytes of log from where the first entry behind an index stands that is not parked, or a little
   * before, to the end.
   */
  public long bytesBehind(long group, long index) {
    return front().bytesBehind(group(group), index, last);
  }

  /**
   * The same for an entry that is not covered either, or for the fill of a parked hole. It is 0 in
   * the last segment, which the log could not forget anyway.
   */
  public long pinnedBytes(long group, long index) {
    return front().pinnedBytes(group(group), index, last);
  }

  @Override
  public boolean isWriting() {
    return underWay || (bareVotes != null && bareVotes.isInFlight());
  }

  /** Recovery ended: the superblock with the new boot counter is durable. */
  void recovered(LogReplay replay, SuperblockStore store, LogEnd end) {
    RecoverySink recoverySink = Known.value(sink, "somebody waits for recovery");
    long bootCounter = store.current().bootCounter();
    groups = replay.groups();
    superblocks = store;
    bareVotes = new HardStateFallback(store, groups);
    last = replay.last();
    writer.follow(replay.directory());
    segment = last.sequence == 0 ? store.current().log().first() : last.segment;
    nextSequence = BatchRef.firstOf(bootCounter);
    segments = new Segments(disk, sectors, store, segmentBytes, maxBatchBytes, halt);
    segments.limit(limit);
    front =
        new LogFront(
            replay.groups(), replay.lost(), segments, segmentBytes, config.limits(), listener);
    logReader =
        new LogReader(
            disk, sectors, window, segments, replay.lost(), last, segmentBytes, this::unreadable);
    SegmentReset renewal = new SegmentReset(disk, sectors, logReader, segments, segmentBytes, halt);
    salvage = new LogSalvage(replay.groups(), segments, renewal, repairs, this::boundNextBatch);
    boolean hasBlanks = store.current().has(Superblock.HAS_BLANKS);
    probe = new LogChainVerifier(sectors, segments, logReader, last, segmentBytes, hasBlanks);
    long lastNumber = replay.parked().highestNumber();
    parked =
        new ParkedFiles(
            disk,
            sectors,
            logReader,
            groups,
            bootCounter,
            lastNumber,
            this::needsLess,
            listener,
            halt);
    notes = new SuperblockNotes(store);
    notes.logReached(writtenBytes());
    wipe.left().forEach(salvage::lost);
    if (end.isTorn()) {
      recoverySink.tornTailCut(segments.file(segment).id(), last.end());
    }
    if (end.loss() == null) {
      goOn();
    } else {
      cut = new LogTruncation(end, store, wipe, this::goOn);
      serve();
    }
  }

  private void goOn() {
    segments().logReached(segment, last.end());
    boundNextBatch();
    restoreHardStates();
  }

  /**
   * Ends recovery with a batch of every hard state, since some may have been found only in the
   * superblock: from here on each stands in two places again. It waits for a segment if the last
   * one has no room for that. If the disk has none, the node serves meanwhile and writes nothing:
   * only its snapshots can free a file.
   */
  private void restoreHardStates() {
    boolean isDue = owesHardStates && (cut == null || cut.takesBatch());
    if (!isDue || !isIdle() || !writer.holdsHardStates(GroupLog.heads(groups()))) {
      if (isDue && !serving && (isFull() || !wipe.left().isEmpty())) {
        serve();
      }
      return;
    }
    owesHardStates = false;
    for (GroupLog log : groups()) {
      if (log.term > 0 || log.life != Life.FIRST) {
        boolean fits = writer.hardState(log.group, log.term, log.votedFor, log.life);
        Check.that(fits, "a batch holds the hard states of all groups", log.group);
      }
    }
    if (writer.isEmpty() && !serving) {
      serve();
    } else {
      submit();
    }
  }

  private void serve() {
    serving = true;
    sweepParked();
    Known.value(sink, "somebody waits for recovery")
        .recovered(BatchRef.bootOf(nextSequence), GroupLog.entries(groups()));
  }

  /** A superblock became durable after recovery. */
  void superblockDurable() {
    if (cut != null) {
      cut.superblockDurable();
    }
    segments().superblockDurable();
    boundNextBatch();
    completeBatch();
    if (bareVotes().complete()) {
      listener.batchDurable();
    }
    restoreHardStates();
  }

  private void written(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status != DiskStatus.OK) {
      halt.halt(
          HaltReason.DISK_FAILURE,
          "writing log file "
              + segments().file(next.segment).id()
              + " at offset "
              + next.offset
              + " failed with "
              + status
              + "; see the device and its free space");
      return;
    }
    batchWritten = true;
    completeBatch();
  }

  private void completeBatch() {
    if (!underWay || !batchWritten || superblocks().durableVersion() < superblockVersion) {
      return;
    }
    long position = LogIndex.position(next.segment, next.offset);
    GroupLog.index(groups(), writer.directory(), position);
    for (GroupLog log : groups()) {
      log.becameDurable(position);
    }
    boolean isFartherOn = next.segment > last.segment;
    last.set(next.sequence, next.segment, next.offset, next.bytes);
    writer.next();
    boundNextBatch();
    underWay = false;
    cut = null;
    superblocks().logDurable(last.sequence);
    if (leavesEarly) {
      leavesEarly = false;
      notes().saveLogEnd();
    }
    if (serving) {
      notes().logReached(writtenBytes());
      listener.batchDurable();
    } else {
      serve();
    }
    if (isFartherOn || coversMore) {
      coversMore = false;
      forget();
    }
    segments().logReached(last.segment, last.end());
  }

  private GroupLog staging(long group) {
    Check.that(serving && !underWay, "batches are staged one after the other", group);
    return group(group);
  }

  private GroupLog group(long group) {
    return GroupLog.of(groups(), group);
  }

  private GroupLog[] groups() {
    return Known.value(groups, "the log is used after recovery");
  }

  private SuperblockStore superblocks() {
    return Known.value(superblocks, "superblocks are written after recovery");
  }

  private HardStateFallback bareVotes() {
    return Known.value(bareVotes, "votes are staged after recovery");
  }

  private LogFront front() {
    return Known.value(front, "the front is known after recovery");
  }

  private Segments segments() {
    return Known.value(segments, "segments are known after recovery");
  }

  private static ByteBuffer take(Memory memory) {
    return Known.value(memory.take(), "a config has memory for the log");
  }
}
