package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;

/**
 * One replica of a group, as this one sees it: who it is, what is known of it, and which messages
 * are owed to it.
 *
 * <p>Each part has private state, so only the class of its type can change it. A part with states
 * lists and checks their transitions.
 */
final class Replica {

  /** Its place in the newest configuration. A truncation of the log can undo any change. */
  enum Membership {
    /** Not in the configuration. It is answered, but gets no entries and counts for nothing. */
    STRANGER,
    /** A learner; or a voter that leaves, and counts only in the old half of a joint quorum. */
    NON_VOTER,
    VOTER
  }

  /**
   * A message that a flush sends when the connection has room. It is written from the state of that
   * moment, so to owe it twice is to owe it once. Only the named class owes and settles each.
   */
  enum Owed {
    /** {@link VoteCount}: the question of the current campaign. */
    VOTE_REQUEST,
    /** {@link VoteAnswers}. */
    PRE_VOTE_ANSWER,
    /** {@link VoteAnswers}, once term and vote are durable. */
    VOTE_ANSWER,
    /** {@link GroupHeartbeats}, once the term is durable. */
    HEARTBEAT_ANSWER,
    /** {@link AppendReceiver}: tells a stale leader the current term, once that is durable. */
    TERM,
    /** {@link Replication}: a snapshot in the place of entries that it has no space for. */
    SNAPSHOT_OFFER,
    /** {@link LogHoleFiller}: asks for this replica's first hole. */
    HOLE_REQUEST,
    /** {@link LogHoleResponder}: entries for its hole, once the disk has read them. */
    HOLE_ENTRIES
  }

  // While this replica leads.
  final Progress progress;
  final FollowerHealth health = new FollowerHealth();

  /** The commit index in the last heartbeat to it. */
  long toldCommit;

  // In any role.
  final ReadRounds rounds = new ReadRounds();
  final VoteCount.Vote vote = new VoteCount.Vote();
  final VoteAnswers.Questions questions = new VoteAnswers.Questions();
  final ClockReading reading = new ClockReading();
  final Rest.LastRow lastRow = new Rest.LastRow();

  private final long id;
  private final int node;
  private Membership membership = Membership.STRANGER;

  /** One bit for each {@link Owed}. */
  private int owed;

  /** Which start of its server is connected, or was last; 0 if none was. */
  private long bootId;

  Replica(long id, int node, Config config) {
    this.id = id;
    this.node = node;
    progress = new Progress(config);
  }

  /** Its id, which no other replica ever has. */
  long id() {
    return id;
  }

  /** The server that it is on. */
  int node() {
    return node;
  }

  boolean isMember() {
    return membership != Membership.STRANGER;
  }

  /** Whether it votes from now on. */
  boolean isVoter() {
    return membership == Membership.VOTER;
  }

  /** For {@link Replicas} alone. */
  void configure(Membership next) {

    membership = next;
  }

  boolean isOwed(Owed message) {
    return (owed & 1 << message.ordinal()) != 0;
  }

  void owe(Owed message) {
    owed |= 1 << message.ordinal();
  }

  /** The message is sent, or no longer needed. */
  void settle(Owed message) {
    owed &= ~(1 << message.ordinal());
  }

  /**
   * Its server is connected. What it acknowledged before it was started again no longer counts,
   * since a damaged disk may have lost it: else an entry could be committed that only the leader
   * has.
   */
  void connected(long newBootId) {
    if (newBootId != bootId) {
      bootId = newBootId;
      health.restarted();
      progress.forgetMatch();
    }
  }
}
