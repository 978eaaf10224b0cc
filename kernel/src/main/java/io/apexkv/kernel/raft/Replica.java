package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.wire.Ballot;

/**
 * One replica of a group, as this one sees it: who it is, what is known of it, and what is owed to
 * it. Each section of fields belongs to the parts of this package that it names.
 */
final class Replica {

  private final long id;
  private final int node;

  // By the newest configuration: Replicas.

  /** Whether it is in the configuration. If not, it is a <em>stranger</em> that asked something. */
  boolean isMember;

  /** Whether it votes from now on. */
  boolean isVoter;

  // While this replica leads: Replication and ReadIndex.

  /** The term in which this replica last began to send it entries. */
  long ledInTerm;

  /** What it has of the log, and what is under way to it. */
  final Progress progress;

  /** Which start of its server is connected, or was last; 0 if none was. */
  private long bootId;

  /** The last index that it holds: see {@code RaftLog.heldIndex}. */
  long heldIndex;

  /** What it had at the last look of {@link LaggingPeers}; 0 if that is not known. */
  long lookedIndex;

  /** When it last answered in this term. */
  long heardNanos;

  /** The latest round of reads that it has answered. */
  long answeredRound;

  /** Whether its answer was among those that confirmed the last round: {@link ReadIndexTargets}. */
  boolean hasConfirmed;

  /** What it said last of its memory for values: a {@link RoomLevel}. */
  int memoryLevel;

  /** The same of the disk under its log. */
  int diskLevel;

  /** Whether it has no disk or no memory for entries, and a snapshot could take their place. */
  boolean isOfferOwed;

  /** As an empty learner: the index that its first snapshot should cover; 0 if none is chosen. */
  long snapshotIndex;

  /** When the leader stops waiting for that snapshot to be saved and fetched. */
  long snapshotUntilNanos;

  /** Whether it said last, in this term, that the leader may hand over to it. */
  boolean canTakeOver;

  /** When it was last found unfit to lead; see {@link Reconfiguration}. */
  long unfitNanos;

  /** When a hand-over to it last failed in this term; {@link Long#MIN_VALUE} if none did. */
  long takeoverFailedNanos;

  // While this replica campaigns: VoteCount.

  boolean isUnasked;
  Ballot ballot = Ballot.REFUSED;

  // What it has said last of log time, and when: LogTimeSync.

  boolean hasAnswered;
  long readingMillis;
  long readingNanos;

  /** Whether that reading is counted, and was told since this replica's last entry was made. */
  boolean isCounted;

  /** Whether it is from before the term of this replica's last entry. */
  boolean isOutdated;

  // For holes, here or there: LogHoleFiller and LogHoleResponder.

  /** Whether it is to be asked for this replica's first hole. */
  boolean wantOwed;

  /** Whether entries are being read for a hole of its own. */
  boolean isReadingWanted;

  // What is owed to it: VoteAnswers, GroupHeartbeats and AppendReceiver.

  /** Whether an answer to a pre-vote is owed; and which, to a question of which term. */
  boolean preVoteOwed;

  Ballot preVoteBallot = Ballot.REFUSED;
  long preVoteAsked;

  /** Whether an answer to a vote is owed, and to a question of which term. */
  boolean voteOwed;

  long voteAsked;

  /** Whether an answer to a heartbeat, or to a new round of reads, is owed. */
  boolean heartbeatOwed;

  /** Whether it sent an append of an older term, and is to be told the newer one. */
  boolean termOwed;

  Replica(long id, int node, Config config) {
    this.id = id;
    this.node = node;
    progress =
        new Progress(
            config.timing().electionTimeoutNanos() / 2,
            config.limits().appendWindowBytes(),
            config.largestAppendWindowBytes(),
            config.knobs());
  }

  /**
   * Its server is connected. What it acknowledged before it was started again no longer counts,
   * since a damaged disk may have lost it: else an entry could be committed that only the leader
   * has.
   */
  void connected(long newBootId) {
    if (newBootId != bootId) {
      bootId = newBootId;
      heldIndex = 0;
      canTakeOver = false;
      progress.forgetMatch();
    }
  }

  /** Its id, which no other replica ever has. */
  long id() {
    return id;
  }

  /** The server that it is on. */
  int node() {
    return node;
  }
}
