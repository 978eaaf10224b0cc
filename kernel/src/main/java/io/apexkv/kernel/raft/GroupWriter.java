package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.AppendAnswer;
import io.apexkv.kernel.wire.Ballot;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import io.apexkv.kernel.wire.VoteAnswer;
import io.apexkv.kernel.wire.VoteRequest;
import io.apexkv.kernel.wire.WantedEntries;
import java.nio.ByteBuffer;

/**
 * Writes one group's messages into the outbox, in the name of this replica and its term. Every
 * method returns false if there was no room, in which case nothing was written.
 */
final class GroupWriter {

  private final Outbox outbox;
  private final SnapshotTransfer transfer;
  private final long group;
  private final Replicas replicas;
  private final HardState hardState;
  private final LogTimeSync time;

  /** Whether a message to a connected peer was not written, so that it is to be tried again. */
  private boolean foundNoRoom;

  GroupWriter(RaftNode node, long group, Replicas replicas, HardState hardState, LogTimeSync time) {
    outbox = node.outbox();
    transfer = node.transfer();
    this.group = group;
    this.replicas = replicas;
    this.hardState = hardState;
    this.time = time;
  }

  /** Whether a message to a connected peer found no room since this was last asked. */
  boolean takeFoundNoRoom() {
    boolean found = foundNoRoom;
    foundNoRoom = false;
    return found;
  }

  /** Whether a replica's server is connected. */
  boolean reaches(Replica to) {
    return outbox.isUp(to.node());
  }

  boolean preVote(Replica to, long campaignTerm, long lastIndex, long lastTerm, boolean takesOver) {
    return voteRequest(to, PeerFrame.PRE_VOTE, campaignTerm, lastIndex, lastTerm, takesOver);
  }

  boolean vote(Replica to, long lastIndex, long lastTerm, boolean takesOver) {
    Check.that(
        hasDurableVote(replicas.self(), hardState.term()),
        "a candidate asks once its own vote is durable");
    return voteRequest(to, PeerFrame.VOTE, hardState.term(), lastIndex, lastTerm, takesOver);
  }

  boolean transfer(Replica to) {
    if (begin(to, PeerFrame.TRANSFER, hardState.term(), 0) < 0) {
      return false;
    }
    outbox.end(0);
    return true;
  }

  boolean preVoteAnswer(long nowNanos, Replica to, Ballot ballot, long asked) {
    return voteAnswer(nowNanos, to, PeerFrame.PRE_VOTE_ANSWER, ballot, asked);
  }

  boolean voteAnswer(long nowNanos, Replica to, Ballot ballot, long asked) {
    Check.that(
        !ballot.isGranted() || hasDurableVote(to, asked),
        "a vote is durable before it is sent",
        asked);
    return voteAnswer(nowNanos, to, PeerFrame.VOTE_ANSWER, ballot, asked);
  }

  boolean appendAnswer(Replica to, boolean accepted, long index, long hintTerm, long readRound) {
    int body = begin(to, PeerFrame.APPEND_ANSWER, hardState.term(), AppendAnswer.BYTES);
    if (body < 0) {
      return false;
    }
    AppendAnswer.put(outbox.buffer(), body, accepted, index, hintTerm, readRound);
    outbox.end(AppendAnswer.BYTES);
    return true;
  }

  /** Offers this node's newest snapshot instead of entries that are gone. */
  boolean snapshot(Replica to, long commit) {
    int bytes = transfer.offerBytes(group);
    int body = begin(to, PeerFrame.SNAPSHOT, hardState.term(), bytes);
    if (body < 0) {
      return false;
    }
    transfer.putOffer(group, outbox.buffer(), body);
    SnapshotOffer.putCommit(outbox.buffer(), body, commit);
    outbox.end(bytes);
    return true;
  }

  /** Asks for the entry of a hole. Neither this nor its answer has a term of the sender. */
  boolean wantEntries(Replica to, long index, long term) {
    int body = begin(to, PeerFrame.WANT_ENTRIES, 0, WantedEntries.FIXED_BYTES);
    if (body < 0) {
      return false;
    }
    WantedEntries.putRequest(outbox.buffer(), body, index, term);
    outbox.end(WantedEntries.FIXED_BYTES);
    return true;
  }

  boolean wantedEntries(
      Replica to, long firstIndex, int count, ByteBuffer entries, int offset, int bytes) {
    int body = begin(to, PeerFrame.WANTED_ENTRIES, 0, WantedEntries.FIXED_BYTES + bytes);
    if (body < 0) {
      return false;
    }
    WantedEntries.putAnswer(outbox.buffer(), body, firstIndex, count);
    Bytes.copy(entries, offset, outbox.buffer(), body + WantedEntries.FIXED_BYTES, bytes);
    outbox.end(WantedEntries.FIXED_BYTES + bytes);
    return true;
  }

  /** Bytes of entries that an append to this replica may have now; may be negative. */
  int appendRoom(Replica to) {
    return outbox.room(to.node()) - Append.FIXED_BYTES;
  }

  /**
   * Begins an append and writes everything before its entries, which the caller copies to where the
   * answer says in {@link #buffer} before it calls {@link #endAppend}.
   *
   * @return where the entries begin, or {@link Outbox#NO_ROOM}
   */
  int beginAppend(
      long nowNanos,
      Replica to,
      long previousIndex,
      long previousTerm,
      long commit,
      long readRound,
      int count,
      int entriesBytes) {
    int bodyBytes = Append.FIXED_BYTES + entriesBytes;
    int body = begin(to, PeerFrame.APPEND, hardState.term(), bodyBytes);
    if (body < 0) {
      want(to, entriesBytes);
      return Outbox.NO_ROOM;
    }
    Append.put(outbox.buffer(), body, previousIndex, previousTerm, commit, readRound, count);
    Append.putAge(
        outbox.buffer(),
        body,
        time.ageForAppend(nowNanos, hardState.term(), previousIndex + count));
    return body + Append.FIXED_BYTES;
  }

  /** So many bytes of entries wait for room: client frames have to leave it to them. */
  void want(Replica to, int entriesBytes) {
    outbox.want(to.node(), entriesBytes);
    foundNoRoom |= reaches(to);
  }

  ByteBuffer buffer() {
    return outbox.buffer();
  }

  void endAppend(int entriesBytes) {
    outbox.end(Append.FIXED_BYTES + entriesBytes);
  }

  private boolean hasDurableVote(Replica candidate, long term) {
    return hardState.durableTerm() == term && hardState.durableVote() == candidate.id();
  }

  private boolean voteRequest(
      Replica to, int kind, long term, long lastIndex, long lastTerm, boolean takesOver) {
    int bytes = takesOver ? VoteRequest.TAKEOVER_BYTES : VoteRequest.BYTES;
    int body = begin(to, kind, term, bytes);
    if (body < 0) {
      return false;
    }
    VoteRequest.put(outbox.buffer(), body, lastIndex, lastTerm);
    if (takesOver) {
      VoteRequest.putTakeover(outbox.buffer(), body);
    }
    outbox.end(bytes);
    return true;
  }

  private boolean voteAnswer(long nowNanos, Replica to, int kind, Ballot ballot, long asked) {
    int bytes = time.isOn() ? VoteAnswer.READING_BYTES : VoteAnswer.BYTES;
    int body = begin(to, kind, hardState.term(), bytes);
    if (body < 0) {
      return false;
    }
    VoteAnswer.put(outbox.buffer(), body, ballot, asked);
    if (time.isOn()) {
      time.putReading(nowNanos, outbox.buffer(), body);
    }
    outbox.end(bytes);
    return true;
  }

  private int begin(Replica to, int kind, long term, int bodyBytes) {
    boolean isPreVote = kind == PeerFrame.PRE_VOTE || kind == PeerFrame.PRE_VOTE_ANSWER;
    Check.that(
        isPreVote || term <= hardState.durableTerm(), "a term is durable before it is sent", kind);
    int body = outbox.begin(to.node(), kind, group, replicas.self().id(), to.id(), term, bodyBytes);
    foundNoRoom |= body < 0 && reaches(to);
    return body;
  }
}
