package io.apexkv.kernel.raft;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Replica.Owed;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/**
 * A follower's side of replication (Raft, figure 2, "AppendEntries RPC, receiver implementation"):
 * takes entries from the current leader and owes it answers until it {@linkplain RaftLog#heldIndex
 * holds} them.
 */
final class AppendReceiver {

  /**
   * An entry is <em>overdue</em> if its leader has offered it so often, each half election timeout,
   * and has not committed it without this replica.
   */
  private static final int OVERDUE_OFFERS = 16;

  private final long group;
  private final Replicas replicas;
  private final RaftLog log;
  private final HardState hardState;
  private final DiskRoom room;
  private final RaftListener listener;

  /** The leader, if this replica follows one now. */
  private @Nullable Replica leader;

  /**
   * The fields below belong to the leader of this term. It has but one, whose log only grows, so
   * what that one proved stays true while this replica looks elsewhere and comes back.
   */
  private long term;

  /** The last index up to which messages of this leader proved that the logs match. */
  private long verifiedIndex;

  /** The commit index in the last append. A restarted follower gets one; heartbeats say less. */
  private long announcedCommit = Long.MAX_VALUE;

  /** The last index that was acknowledged to this leader. */
  private long answeredIndex;

  /** A message wants an answer, even if nothing new becomes durable. */
  private boolean answerOwed;

  /** Whether the log has taken an entry of the message at hand. */
  private boolean took;

  /** How often uncommitted entries were offered in vain since the log is over its budget. */
  private int vainOffers;

  private boolean refusalOwed;

  private long hintIndex;

  /** The latest round of reads that this leader announced; every answer echoes it. */
  private long readRound;

  /** The term of the last leader at whose word this replica has committed, or a later one. */
  private long commitTerm;

  AppendReceiver(
      long group,
      Replicas replicas,
      RaftLog log,
      HardState hardState,
      DiskRoom room,
      RaftListener listener) {
    this.group = group;
    this.replicas = replicas;
    this.log = log;
    this.hardState = hardState;
    this.room = room;
    this.listener = listener;
  }

  /** Follows a leader, or none. What the leader of an earlier term proved or is owed is void. */
  void follow(@Nullable Replica newLeader) {
    leader = newLeader;
    for (Replica other : replicas.others()) {
      other.settle(Owed.TERM); // if it has to hear of a term by now, it hears by other means
    }
    if (term == hardState.term()) {
      return;
    }
    term = hardState.term();
    verifiedIndex = 0;
    answeredIndex = 0;
    answerOwed = false;
    refusalOwed = false;
    readRound = 0;
  }

  long readRound() {
    return readRound;
  }

  /** Recovery is over. Nobody knows at whose word it has committed what its snapshot holds. */
  void recovered() {
    commitTerm = log.commitIndex() == 0 ? 0 : hardState.term();
  }

  /** Whether it has committed at a leader's word, but lacks entries from before that one's term. */
  boolean lagsBehindTerm() {
    return log.lastTerm() < commitTerm;
  }

  /**
   * Takes what a leader's append brings; the entries are whole and valid.
   *
   * @return whether the log has entries that it had not
   */
  boolean append(
      long previousIndex,
      long previousTerm,
      long leaderCommit,
      long round,
      int count,
      ByteBuffer buffer,
      int offset) {
    readRound = Math.max(readRound, round);
    announcedCommit = leaderCommit;
    if (!log.matches(previousIndex, previousTerm)) {
      Check.that(
          previousIndex > log.commitIndex(), "a leader has every committed entry", previousIndex);
      refusalOwed = true;
      hintIndex = ConflictHint.index(log, previousIndex, previousTerm);
      return false;
    }
    long index = previousIndex;
    int at = offset;
    int added = 0;
    took = false;
    while (added < count && addIfNew(index + 1, buffer, at)) {
      at += EntryCodec.bytes(buffer, at);
      index++;
      added++;
    }
    countOffer(added < count, leaderCommit > index);
    verifiedIndex = Math.max(verifiedIndex, index);
    // With no memory or no disk for the rest there is no answer, only what becomes durable: the
    // leader tries again when it has waited.
    answerOwed |= added == count;
    learnCommit(leaderCommit);
    return took;
  }

  private void countOffer(boolean isRefused, boolean isCommitted) {
    if (!room.isOverBudget() || isCommitted) {
      vainOffers = 0;
    } else if (isRefused && vainOffers < OVERDUE_OFFERS) {
      vainOffers++;
    }
  }

  /** The log matches the leader's up to an index for another reason than its appends. */
  void matchesTo(long lastIndex) {
    verifiedIndex = Math.max(verifiedIndex, lastIndex);
    commitTerm = hardState.term();
    answerOwed = true;
  }

  /** An entry of the log is committed, by the word of a replica whose term this one knows. */
  void committed(long index) {
    log.commitTo(index);
    commitTerm = hardState.term();
  }

  long announcedCommit() {
    return announcedCommit;
  }

  /** A heartbeat of the leader. */
  void heartbeat(long leaderCommit, long round) {
    readRound = Math.max(readRound, round);
    learnCommit(leaderCommit);
  }

  /**
   * The answer of a term's leader to a READ_INDEX. It saves the wait for the next heartbeat, but
   * not for a learner: {@link CommitRule#toldTo} says why.
   */
  void readIndex(long leaderTerm, long index) {
    long known = Math.min(index, verifiedIndex);
    if (leaderTerm == term
        && known > log.commitIndex()
        && CommitRule.votes(replicas.self(), log.configurations().at(known))) {
      log.commitTo(known);
      commitTerm = term;
    }
  }

  /** Notes who sent an append of an older term, and is to be told the newer one. */
  void refuseStale(Replica staleLeader) {
    staleLeader.owe(Owed.TERM);
  }

  /**
   * Sends what is owed: a refusal once the term is durable, an acknowledgement once the entries are
   * held. Nobody hears of a term that a crash might take.
   */
  void sendAnswers(GroupWriter writer) {
    Replica current = leader;
    if (current != null && hardState.isDurable()) {
      answer(current, writer);
    }
    for (Replica other : replicas.others()) {
      if (other.isOwed(Owed.TERM)
          && hardState.isDurable()
          && writer.appendAnswer(other, false, 0, 0, 0)) {
        other.settle(Owed.TERM);
      }
    }
  }

  private void answer(Replica current, GroupWriter writer) {
    if (refusalOwed && writer.appendAnswer(current, false, hintIndex, hintTerm(), readRound)) {
      refusalOwed = false;
    }
    long acknowledged = Math.min(verifiedIndex, log.heldIndex());
    boolean complete = acknowledged == verifiedIndex;
    if ((acknowledged > answeredIndex || (answerOwed && complete))
        && writer.appendAnswer(current, true, acknowledged, 0, readRound)) {
      answeredIndex = acknowledged;
      answerOwed &= !complete;
    }
  }

  private long hintTerm() {
    // The entry at the hint may be replaced or forgotten by now; then the leader has moved on too.
    hintIndex = Math.clamp(hintIndex, log.firstIndex() - 1, log.lastIndex());
    return log.termAt(hintIndex);
  }

  /** Adds an entry unless it is there; an entry of another term gives way, with all that follow. */
  private boolean addIfNew(long index, ByteBuffer buffer, int at) {
    if (index <= log.lastIndex()) {
      if (log.matches(index, EntryCodec.term(buffer, at))) {
        return true;
      }
      if (index < log.firstIndex()) {
        return false; // only a snapshot can replace what is lost
      }
      listener.trace(Trace.TRUNCATED, group, index, log.lastIndex());
      log.truncateFrom(index);
    }
    boolean fits = hasRoomFor(buffer, at) && log.appendEncoded(buffer, at);
    took |= fits;
    return fits;
  }

  /** A follower's gate: whether its disk and the log's budget take a leader's entry. */
  private boolean hasRoomFor(ByteBuffer buffer, int at) {
    // The first entry of a term is what reads wait for, and small: a full disk has room for it.
    boolean first =
        (EntryCodec.kind(buffer, at) == EntryCodec.NOOP
                || EntryCodec.kind(buffer, at) == EntryCodec.JUMP)
            && EntryCodec.term(buffer, at) > log.lastTerm();
    // Entries of older terms stand before it, so they may exceed the budget.
    boolean isAllowed = !room.isOverBudget() || EntryCodec.term(buffer, at) < term;
    // An uncommitted entry keeps its leader's log from forgetting. Two nodes that each refuse the
    // other's entries would wait for ever.
    isAllowed |= vainOffers == OVERDUE_OFFERS && room.takesOverdue();
    isAllowed &= room.takesMoreOf(group);
    // A change of the cluster may be what lets the log forget again.
    isAllowed |=
        group == ClusterMap.GROUP || EntryCodec.kind(buffer, at) == EntryCodec.CONFIGURATION;
    return first || (isAllowed && room.takes(EntryCodec.bytes(buffer, at)));
  }

  /** Entries behind what was verified may still conflict with the leader's. */
  private void learnCommit(long leaderCommit) {
    long known = Math.min(leaderCommit, verifiedIndex);
    if (known > log.commitIndex()) {
      log.commitTo(known);
      commitTerm = term;
    }
  }
}
