package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.AppendAnswer;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.HeartbeatRow;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import io.apexkv.kernel.wire.VoteAnswer;
import io.apexkv.kernel.wire.VoteRequest;
import io.apexkv.kernel.wire.WantedEntries;
import java.nio.ByteBuffer;

/**
 * Decodes Raft's messages, validates every field, and calls a typed method of a group with them.
 */
final class RaftMessages {

  /**
   * A term may be so far ahead of a replica's own: more than ten elections a second lead to in
   * eight months. Who says a much greater one would use terms up, and there is no election without
   * a next one.
   */
  static final long MOST_TERMS_AHEAD = 1L << 28;

  private final GroupRegistry groups;
  private final RaftNode node;

  RaftMessages(GroupRegistry groups, RaftNode node) {
    this.groups = groups;
    this.node = node;
  }

  private @Nullable Group find(long id) {
    return id == Config.LOCAL_GROUP ? null : groups.find(id);
  }

  /** Takes a frame that {@code PeerRouter} has checked; null if it was taken. */
  @Nullable
  FrameError accept(
      long nowNanos, long wallMillis, int peer, ByteBuffer buffer, int offset, int length) {
    int body = offset + PeerFrame.HEADER_BYTES;
    int bodyBytes = length - PeerFrame.HEADER_BYTES;
    int kind = PeerFrame.kind(buffer, offset);
    return kind == PeerFrame.HEARTBEAT || kind == PeerFrame.HEARTBEAT_ANSWER
        ? acceptRows(nowNanos, peer, kind, buffer, body, bodyBytes)
        : acceptForGroup(nowNanos, wallMillis, peer, buffer, offset, body, bodyBytes);
  }

  private @Nullable FrameError acceptForGroup(
      long nowNanos,
      long wallMillis,
      int peer,
      ByteBuffer buffer,
      int offset,
      int body,
      int bodyBytes) {
    Group group = find(PeerFrame.group(buffer, offset));
    if (group == null) {
      return FrameError.GROUP;
    }
    Replica sender = group.replicas().sender(peer, PeerFrame.sender(buffer, offset));
    if (sender == null) {
      return FrameError.SENDER;
    }
    if (!isFor(group, PeerFrame.receiver(buffer, offset))) {
      return FrameError.RECEIVER;
    }
    long term = PeerFrame.term(buffer, offset);
    int kind = PeerFrame.kind(buffer, offset);
    if (term < 0 || !isValidBody(kind, term, buffer, body, bodyBytes)) {
      return FrameError.BODY;
    }
    if (!isPlausible(term, group)) {
      return FrameError.TERM;
    }
    dispatch(nowNanos, wallMillis, group, sender, kind, term, buffer, body, bodyBytes);
    return null;
  }

  private static boolean isFor(Group group, long receiver) {
    return receiver == group.view().replica() && receiver != Replicas.NONE;
  }

  private static boolean isPlausible(long term, Group group) {
    return term - group.view().term() <= MOST_TERMS_AHEAD;
  }

  private static boolean isValidBody(
      int kind, long term, ByteBuffer buffer, int body, int bodyBytes) {
    return switch (kind) {
      case PeerFrame.PRE_VOTE, PeerFrame.VOTE -> VoteRequest.valid(buffer, body, bodyBytes);
      case PeerFrame.PRE_VOTE_ANSWER, PeerFrame.VOTE_ANSWER ->
          VoteAnswer.valid(buffer, body, bodyBytes);
      case PeerFrame.TRANSFER -> bodyBytes == 0;
      case PeerFrame.APPEND -> Append.valid(buffer, body, bodyBytes, term);
      case PeerFrame.SNAPSHOT -> SnapshotOffer.valid(buffer, body, bodyBytes, term);
      case PeerFrame.WANT_ENTRIES -> WantedEntries.isValidRequest(buffer, body, bodyBytes);
      case PeerFrame.WANTED_ENTRIES -> WantedEntries.isValidAnswer(buffer, body, bodyBytes);
      default -> AppendAnswer.valid(buffer, body, bodyBytes);
    };
  }

  private static void dispatch(
      long nowNanos,
      long wallMillis,
      Group group,
      Replica sender,
      int kind,
      long term,
      ByteBuffer buffer,
      int body,
      int bodyBytes) {
    if (kind == PeerFrame.PRE_VOTE_ANSWER || kind == PeerFrame.VOTE_ANSWER) {
      group.time().heard(nowNanos, sender, buffer, body, bodyBytes);
    }
    switch (kind) {
      case PeerFrame.PRE_VOTE ->
          group.onPreVote(
              nowNanos,
              sender,
              term,
              VoteRequest.lastIndex(buffer, body),
              VoteRequest.lastTerm(buffer, body),
              VoteRequest.isTakeover(buffer, body, bodyBytes));
      case PeerFrame.PRE_VOTE_ANSWER ->
          group.onPreVoteAnswer(
              nowNanos,
              sender,
              term,
              VoteAnswer.ballot(buffer, body),
              VoteAnswer.asked(buffer, body));
      case PeerFrame.VOTE ->
          group.onVote(
              nowNanos,
              sender,
              term,
              VoteRequest.lastIndex(buffer, body),
              VoteRequest.lastTerm(buffer, body),
              VoteRequest.isTakeover(buffer, body, bodyBytes));
      case PeerFrame.VOTE_ANSWER ->
          group.onVoteAnswer(
              nowNanos,
              wallMillis,
              sender,
              term,
              VoteAnswer.ballot(buffer, body),
              VoteAnswer.asked(buffer, body));
      case PeerFrame.TRANSFER -> group.onTransfer(nowNanos, sender, term);
      case PeerFrame.APPEND ->
          group.onAppend(
              nowNanos,
              sender,
              term,
              Append.previousIndex(buffer, body),
              Append.previousTerm(buffer, body),
              Append.commit(buffer, body),
              Append.readRound(buffer, body),
              Append.count(buffer, body),
              buffer,
              body + Append.FIXED_BYTES);
      case PeerFrame.SNAPSHOT ->
          group.snapshots().onOffer(nowNanos, sender, term, buffer, body, bodyBytes);
      case PeerFrame.WANT_ENTRIES ->
          group
              .holeAnswers()
              .onWant(
                  sender, WantedEntries.firstIndex(buffer, body), WantedEntries.term(buffer, body));
      case PeerFrame.WANTED_ENTRIES -> group.onWantedEntries(buffer, body);
      default ->
          group.onAppendAnswer(
              nowNanos,
              sender,
              term,
              AppendAnswer.accepted(buffer, body),
              AppendAnswer.index(buffer, body),
              AppendAnswer.hintTerm(buffer, body),
              AppendAnswer.readRound(buffer, body));
    }
    if (kind == PeerFrame.APPEND) {
      long lastIndex = Append.previousIndex(buffer, body) + Append.count(buffer, body);
      group.time().onAppend(nowNanos, term, lastIndex, Append.ageMillis(buffer, body));
    }
  }

  /** Takes heartbeats or answers to them, a row for each group. */
  private @Nullable FrameError acceptRows(
      long nowNanos, int peer, int kind, ByteBuffer buffer, int body, int bodyBytes) {
    if (!HeartbeatRow.valid(buffer, body, bodyBytes)) {
      return FrameError.BODY;
    }
    FrameError error = null;
    for (int row = body; row < body + bodyBytes; row += HeartbeatRow.BYTES) {
      FrameError rowError = acceptRow(nowNanos, peer, kind, buffer, row);
      error = rowError == null ? error : rowError;
    }
    return error;
  }

  /** Takes one row; a wrong one does not keep the others from being taken. */
  private @Nullable FrameError acceptRow(
      long nowNanos, int peer, int kind, ByteBuffer buffer, int row) {
    Group group = find(HeartbeatRow.group(buffer, row));
    if (group == null) {
      return FrameError.GROUP;
    }

    long term = HeartbeatRow.term(buffer, row);
    if (!isPlausible(term, group)) {
      return FrameError.TERM;
    }
    if (kind == PeerFrame.HEARTBEAT_ANSWER && HeartbeatRow.sender(buffer, row) == Replicas.NONE) {
      group.onTerm(nowNanos, term);
      return null;
    }
    Replica sender = group.replicas().sender(peer, HeartbeatRow.sender(buffer, row));
    if (sender == null) {
      return FrameError.SENDER;
    }
    long receiver = HeartbeatRow.receiver(buffer, row);
    boolean isForNode =
        receiver == Replicas.NONE || Configuration.isIdOn(node.config().node(), receiver);
    if (!isFor(group, receiver) && !(kind == PeerFrame.HEARTBEAT && isForNode)) {
      return FrameError.RECEIVER;
    }
    if (!isFor(group, receiver)) {
      group.onLeaderSeen(nowNanos, sender, receiver, term);
    } else if (kind == PeerFrame.HEARTBEAT) {
      group.onHeartbeat(
          nowNanos,
          sender,
          term,
          HeartbeatRow.commit(buffer, row),
          HeartbeatRow.readRound(buffer, row));
    } else {
      sender.health.declines = term == group.view().term() && HeartbeatRow.declines(buffer, row);
      group.onHeartbeatAnswer(
          nowNanos,
          sender,
          term,
          HeartbeatRow.answeredRound(buffer, row),
          HeartbeatRow.memoryLevel(buffer, row),
          HeartbeatRow.diskLevel(buffer, row),
          HeartbeatRow.canTakeOver(buffer, row));
    }
    return null;
  }
}
