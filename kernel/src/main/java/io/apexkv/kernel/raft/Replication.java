package io.apexkv.kernel.raft;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.Replica.Owed;
import io.apexkv.kernel.raft.log.LogReads;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A leader's side of replication (Raft, 5.3): what each follower has, what is sent to it next, and
 * when it was last heard.
 */
final class Replication {

  /** Election timeouts after which an empty learner gets the log, or an older snapshot. */
  private static final int LEARNER_SNAPSHOT_TIMEOUTS = 32;

  /** The learner waits one more election timeout for each such amount of data. */
  private static final int SNAPSHOT_BYTES_PER_TIMEOUT = 1 << 20;

  private final long group;
  private final Replicas replicas;
  private final RaftLog log;
  private final LogReads reads;
  private final RaftListener listener;
  private final SnapshotTransfer transfer;
  private final Outbox outbox;
  private final int appendBytes;
  private final long electionTimeoutNanos;

  /** A part of what a full disk keeps for deletions. */
  private final int mostLagBytes;

  /** What each voter holds. It is a field, because a commit must not allocate. */
  private final VoterSet.Measure heldIndex;

  private final VoterSet.Test holdsCommit;

  Replication(long group, RaftNode node, Replicas replicas, RaftLog log) {
    this.group = group;
    this.replicas = replicas;
    this.log = log;
    reads = node.reads();
    listener = node.listener();
    transfer = node.transfer();
    outbox = node.outbox();
    appendBytes = node.config().limits().appendBytes();
    electionTimeoutNanos = node.config().timing().electionTimeoutNanos();
    mostLagBytes = node.config().limits().walSegmentBytes() / 16;
    heldIndex = voter -> voter == replicas.self() ? log.heldIndex() : voter.progress.matchIndex();
    holdsCommit = voter -> heldIndex.of(voter) >= log.commitIndex();
  }

  /** Leadership begins, before the leader appends anything; or the leader has new followers. */
  void lead(long nowNanos, long term) {
    for (Replica follower : replicas.followers()) {
      if (follower.progress.term() != term) {
        follower.progress.begin(term, log.lastIndex() + 1);
        follower.health.begin(nowNanos);
        follower.rounds.beginTerm();
        follower.settle(Owed.SNAPSHOT_OFFER);
      }
    }
  }

  /** The largest index that a majority holds: this replica counts like any other. */
  long reachedByMajority() {

    return replicas.voters().reachedByMajority(heldIndex);
  }

  /** Counts the replicas, where {@link #reachedByMajority} compares them. */
  boolean isCommitHeldByMajority() {
    return replicas.voters().isMajority(holdsCommit);
  }

  /** The node could neither ask nor listen for so long, so that time is no silence of others. */
  void missed(long nowNanos, long missedNanos) {
    for (Replica follower : replicas.followers()) {
      follower.health.missed(nowNanos, missedNanos);
    }
  }

  /** Whether any link was congested during the time that a leadership transfer may take. */
  boolean wasCongested(long nowNanos) {
    long sinceNanos = nowNanos - OutageTracker.MAX_TRANSFER_MILLIS * 1_000_000;
    return outbox.requestDeadlineNanos(Outbox.ANY_PEER, sinceNanos, 0) > sinceNanos;
  }

  /** When a majority was last heard, this replica included (CheckQuorum; thesis, 6.2). */
  long majorityHeardNanos(long nowNanos) {
    replicas.self().health.heard(nowNanos);
    return replicas.voters().reachedByMajority(voter -> voter.health.aliveNanos());
  }

  /** Answers that may be waiting on a slow link are not missing. */
  void postponeTimeouts() {
    for (Replica follower : replicas.followers()) {
      follower.health.postpone(outbox, follower.node(), electionTimeoutNanos);
      follower.progress.postponeRetry(outbox, follower.node());
    }
  }

  /** Whether a majority, as far as this leader was told, has less memory than enough. */
  boolean majorityIsShortOfMemory() {
    return replicas.voters().isMajority(voter -> voter.health.memoryLevel() != RoomLevel.ENOUGH);
  }

  /**
   * The nodes whose disks are too full, if this one's is, or if no majority has room and was heard;
   * else none.
   *
   * @param most a {@link RoomLevel}; disks beyond it are too full
   */
  List<Integer> fullDisks(long heardSinceNanos, int ownLevel, int most) {
    replicas.self().health.reported(RoomLevel.ENOUGH, ownLevel, false);
    replicas.self().health.heard(heardSinceNanos);
    // Each write asks, so these tests capture nothing: that would allocate.
    List<Integer> full =
        replicas.nodesWith(
            most == RoomLevel.ENOUGH
                ? replica -> replica.health.diskLevel() > RoomLevel.ENOUGH
                : replica -> replica.health.diskLevel() > RoomLevel.SHORT);
    if (ownLevel > most || full.isEmpty()) {
      return full;
    }
    boolean hasRoom =
        replicas
            .voters()
            .isMajority(
                voter -> voter.health.diskLevel() <= most && keepsUp(voter, heardSinceNanos));
    return hasRoom ? List.of() : full;
  }

  /**
   * Whether commits can do without a full disk, because this voter takes the entries. To be heard
   * is not enough: an election makes all count as heard, and a node whose disk hangs answers too.
   */
  private boolean keepsUp(Replica voter, long heardSinceNanos) {
    long match = voter.progress.matchIndex();
    return voter.health.heardNanos() >= heardSinceNanos
        && (voter == replicas.self()
            || match >= log.commitIndex()
            || log.bytesFrom(match + 1) - log.uncommittedBytes() <= mostLagBytes);
  }

  /** A follower acknowledged everything up to an index. */
  void accepted(long nowNanos, Replica follower, long index) {
    if (index <= log.lastIndex()) {
      follower.progress.accepted(nowNanos, index);
    }
  }

  /** A follower refused, with a hint where the logs may match. */
  void refused(Replica follower, long hintIndex, long hintTerm) {
    if (follower.progress.refused(ConflictHint.nextIndex(log, hintIndex, hintTerm))) {
      listener.trace(Trace.CONFLICT, group, follower.node(), follower.progress.nextIndex());
    }
  }

  /**
   * Sends again where no answer came in time. A follower with a full disk can't take even the
   * deletions that would free it. So it is also offered a snapshot, and fetches it once that fits.
   * One that needs a snapshot anyway may lack the room for the last one, too.
   */
  void onTime(long nowNanos) {
    for (Replica follower : replicas.followers()) {
      if (nowNanos >= follower.progress.retryAtNanos()) {
        follower.progress.restart();
        boolean isFull =
            follower.health.diskLevel() != RoomLevel.ENOUGH
                && follower.health.memoryLevel() != RoomLevel.NONE;
        if ((isFull || follower.progress.nextIndex() < log.firstIndex())
            && transfer.hasBeyond(group, follower.progress.assumedIndex())) {
          follower.owe(Owed.SNAPSHOT_OFFER);
        }
      }
    }
  }

  /** Whether every follower has the whole log and can apply it, and no answer is awaited. */
  boolean isComplete() {
    for (Replica follower : replicas.followers()) {
      if (follower.progress.matchIndex() < log.lastIndex()
          || follower.progress.wantsAppend(0)
          || follower.health.memoryLevel() == RoomLevel.NONE) {
        return false;
      }
    }
    return nextRetryNanos() == TimerQueue.NONE;
  }

  long nextRetryNanos() {
    long next = TimerQueue.NONE;
    for (Replica follower : replicas.followers()) {
      next = Math.min(next, follower.progress.retryAtNanos());
    }
    return next;
  }

  /** Writes all that windows and credit allow, to everyone. */
  void send(long nowNanos, long readRound, GroupWriter writer) {
    for (Replica follower : replicas.followers()) {
      if (follower.isOwed(Owed.SNAPSHOT_OFFER)
          && follower.progress.nextIndex() >= log.firstIndex()) {
        writer.snapshot(follower, log.commitIndex());
      }
      follower.settle(Owed.SNAPSHOT_OFFER);
      boolean more = true;
      while (more && follower.progress.wantsAppend(waitingBytes(follower))) {
        more = sendNext(nowNanos, follower, readRound, writer);
      }
    }
  }

  /** Entries that had left memory were read back for a follower. */
  void onLogRead(
      long nowNanos,
      long term,
      Replica follower,
      long readRound,
      GroupWriter writer,
      long firstIndex,
      int count,
      ByteBuffer buffer,
      int offset) {
    Progress each = follower.progress;
    if (!each.endedReading(term, firstIndex) || firstIndex < log.firstIndex()) {
      return;
    }
    // Behind the durable entries the disk may still have others, which were truncated in memory.
    long end = Math.min(firstIndex + count, log.durableIndex() + 1);
    int at = offset;
    for (long first = firstIndex; first < end && each.wantsAppend(waitingBytes(follower)); ) {
      int limit = limitBytes(each.roomBytes(waitingBytes(follower)), follower, writer);
      int taken = 1;
      int bytes = EntryCodec.bytes(buffer, at);
      while (first + taken < end && bytes + EntryCodec.bytes(buffer, at + bytes) <= limit) {
        bytes += EntryCodec.bytes(buffer, at + bytes);
        taken++;
      }
      int target = begin(nowNanos, follower, readRound, writer, first, taken, bytes);
      if (target < 0) {
        each.readFoundNoRoom(bytes);
        return;
      }
      Bytes.copy(buffer, at, writer.buffer(), target, bytes);
      writer.endAppend(bytes);
      each.sent(nowNanos, first + taken - 1, bytes);
      follower.rounds.sent(readRound);
      listener.trace(Trace.LOG_READ_BACK, group, first, bytes);
      first += taken;
      at += bytes;
    }
  }

  /** Sends one message; false if nothing more can be sent now. */
  private boolean sendNext(long nowNanos, Replica follower, long readRound, GroupWriter writer) {
    Progress each = follower.progress;
    long first = each.nextIndex();
    if (first == 1 && prefersSnapshot(nowNanos, follower)) {
      if (transfer.hasBeyond(group, each.firstSnapshotIndex() - 1)) {
        writer.snapshot(follower, log.commitIndex());
      }
      each.offered(nowNanos); // the retry also polls for the snapshot
      return false;
    }
    if (first < log.firstIndex()) {
      if (writer.snapshot(follower, log.commitIndex())) {
        each.offered(nowNanos);
      }
      return false;
    }
    if (first <= log.lastIndex() && !log.isInTail(first)) {
      writer.want(follower, each.readWaitsForBytes());
      int sendBytes = writer.appendRoom(follower);
      int readBytes = (int) Math.min(each.readBytes(appendBytes), sendBytes);
      if (each.wantsRead(appendBytes, sendBytes)
          && reads.read(group, first, readBytes, follower.node())) {
        each.beganReading();
      }
      return false;
    }
    long roomBytes = each.roomBytes(waitingBytes(follower));
    int limit = limitBytes(roomBytes, follower, writer);
    int bytes = 0;
    int count = 0;
    while (first + count <= log.lastIndex()) {
      int entryBytes = log.entryBytes(first + count);
      boolean fits = count == 0 ? entryBytes <= roomBytes : bytes + entryBytes <= limit;
      if (!fits) {
        break;
      }
      bytes += entryBytes;
      count++;
    }
    if (count == 0 && first <= log.lastIndex()) {
      return false; // the window has no room for the next entry
    }
    int at = begin(nowNanos, follower, readRound, writer, first, count, bytes);
    if (at < 0) {
      return false;
    }
    log.copyEntries(first, count, writer.buffer(), at);
    writer.endAppend(bytes);
    each.sent(nowNanos, first + count - 1, bytes);
    follower.rounds.sent(readRound);
    return true;
  }

  /**
   * Whether an empty follower should start from a recent snapshot. Reading a long log back for it
   * would delay the leader's writes. Only learners wait for one, because no commit needs them.
   */
  private boolean prefersSnapshot(long nowNanos, Replica follower) {
    if (follower.isVoter() || log.isInTail(1)) {
      return false;
    }
    long index = follower.progress.firstSnapshotIndex() == 0 ? transfer.indexForLearner(group) : 0;
    if (index > 0) {
      long timeouts =
          LEARNER_SNAPSHOT_TIMEOUTS + transfer.itemBytes(group) / SNAPSHOT_BYTES_PER_TIMEOUT;
      follower.progress.awaitFirstSnapshot(index, nowNanos + timeouts * electionTimeoutNanos);
    }
    return follower.progress.awaitsFirstSnapshot(nowNanos);
  }

  private int begin(
      long nowNanos,
      Replica follower,
      long readRound,
      GroupWriter writer,
      long first,
      int count,
      int bytes) {
    Check.that(
        count <= 1 || bytes <= appendBytes, "only a single entry may exceed an append", bytes);
    long previous = first - 1;
    return writer.beginAppend(
        nowNanos,
        follower,
        previous,
        log.termAt(previous),
        CommitRule.toldTo(follower, log),
        readRound,
        count,
        bytes);
  }

  /** Bytes of the log that are still to be sent; large if some of them have left memory. */
  private long waitingBytes(Replica follower) {
    return log.bytesFrom(follower.progress.nextIndex());
  }

  /** Bytes of entries that one message may carry now; one larger entry may travel alone. */
  private int limitBytes(long roomBytes, Replica follower, GroupWriter writer) {
    return (int) Math.min(Math.min(roomBytes, appendBytes), writer.appendRoom(follower));
  }
}
