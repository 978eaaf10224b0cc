package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.log.EntryRef;
import io.apexkv.kernel.raft.log.LogSink;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Ballot;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One replica of one Raft group: the dispatcher that lets the parts of this package meet.
 *
 * <pre>
 * FOLLOWER       silence for an election timeout, if it votes        -> PRE_CANDIDATE
 *                the leader's connection closed (QuickFailover)      -> PRE_CANDIDATE
 *                the leader hands over, a majority agrees (Takeover) -> CANDIDATE, in the next term
 * PRE_CANDIDATE  a majority would vote for it                        -> CANDIDATE, in the next term
 *                an election timeout                                 -> PRE_CANDIDATE, asks again
 * CANDIDATE      a majority's votes, its own durable one among them  -> LEADER
 *                an election timeout, if its own vote is durable     -> PRE_CANDIDATE
 * LEADER         no majority heard for an election timeout, drained  -> FOLLOWER
 * any            a message of a later term, the leader of this term  -> FOLLOWER
 * </pre>
 *
 * <p>Inputs only change state. In a flush, {@link #stage} gives what must be durable to a batch of
 * the log, {@link #batchDurable} tells that it is, and the {@code send} methods write what is owed
 * to others: a promise to a peer is made from stored state alone, so no order of effects matters.
 *
 * <p>What is known of other replicas, and owed to them, is in a row for each: {@link Replica}.
 *
 * <p>On a node without a replica the group is <em>vacant</em>: a follower without a log, which only
 * knows who leads.
 */
public final class Group {

  /** What {@link #propose} answers if this replica does not lead. */
  public static final long NOT_LEADER = -1;

  /** What {@link #propose} answers if memory or the bound on uncommitted entries is used up. */
  public static final long NO_ROOM = -2;

  private final long group;
  private final GroupView view;
  private final Replicas replicas;
  private final long electionTimeoutNanos;
  private final long uncommittedLimitBytes;
  private final RaftListener listener;

  private final HardState hardState = new HardState();
  private final LogClock clock = new LogClock();
  private final RaftLog log;
  private final LogTimeSync time;
  private final Standing standing;
  private final Elections elections;
  private final DiskRoom room;
  private final AppendReceiver receiver;
  private final Replication replication;
  private final Leadership leadership;
  private final ReadIndex readIndex;
  private final GroupHeartbeats heartbeats;
  private final GroupSnapshots snapshots;
  private final GroupWriter writer;
  private final LogHoleFiller filling;
  private final LogHoleResponder holeAnswers;
  private final LeadershipTransfer transfer;
  private final Takeover takeover;
  private final Reconfiguration reconfiguration;
  private final Invariants invariants = new Invariants();
  private final Activity activity;
  private final Rest rest;

  Group(long group, long replica, int place, RaftNode node) {
    Config config = node.config();
    this.group = group;
    activity = new Activity(place, node);
    replicas = new Replicas(config, group, replica);
    electionTimeoutNanos = config.timing().electionTimeoutNanos();
    uncommittedLimitBytes = config.limits().tailBytes() / 2;
    listener = node.listener();
    log = new RaftLog(group, node.tail(), config.durability(group));
    log.configurations().begin(config.firstConfiguration(group), this::reconfigured);
    time = new LogTimeSync(group, node, replicas, log, clock);
    standing = new Standing(group, node, replicas, hardState, log, this::roleChanged);
    readIndex =
        new ReadIndex(
            replicas,
            new ReadLease(config.timing().readLeases()),
            new ReadIndexTargets(replicas, config.timing().heartbeatNanos()));
    view = new LiveGroupView(group, replicas, hardState, standing, log, readIndex.lease());
    room = node.room();
    receiver = new AppendReceiver(group, replicas, log, hardState, room, listener);
    replication = new Replication(group, node, replicas, log);
    leadership = new Leadership(config, replicas, hardState, log, time, standing, replication);
    heartbeats = new GroupHeartbeats(replicas, hardState, log, standing, room, receiver, readIndex);
    snapshots =
        new GroupSnapshots(
            group, node, hardState, log, clock, standing, receiver, heartbeats, activity);
    writer = new GroupWriter(node, group, replicas, hardState, time);
    filling = new LogHoleFiller(group, node, replicas, log, clock);
    holeAnswers = new LogHoleResponder(group, node, replicas, log, writer);
    Successors successors = new Successors(node, group, replicas, log, writer);
    transfer =
        new LeadershipTransfer(node, view, replicas, standing, leadership, readIndex, successors);
    takeover = new Takeover(replicas, hardState, log, standing, transfer, electionTimeoutNanos);
    elections = new Elections(replicas, hardState, log, standing, takeover, time);

    reconfiguration = new Reconfiguration(this, node, leadership, successors);
    rest = new Rest(this, node, standing, leadership, activity);
  }

  /** Where the {@link GroupRegistry} has it, and sets, timers and arrays too. */
  public int place() {
    return activity.place();
  }

  /** What may be seen of this replica; it follows every change. */
  public GroupView view() {
    return view;
  }

  /** Takes what the disk has, in its order, before anything else happens. */
  public GroupRecovery recovery() {
    return new GroupRecovery(hardState, log, standing);
  }

  /** Recovery is over: from now on this replica takes part. */
  void recovered(long nowNanos) {
    clock.follow(nowNanos, log.lastLogTimeMillis());
    receiver.recovered();
    invariants.begin(view);
    standing.recovered(nowNanos);
    activity.happened();
  }

  /** The service has more to do than this flush allows, or may go on by now. */
  public void visitAgain() {
    activity.visitAgain();
  }

  /** At the end of a flush: whether the next one has something to do, whatever happens. */
  boolean isActive() {
    boolean visitAgain = activity.takeVisitAgain();
    boolean foundNoRoom = writer.takeFoundNoRoom();
    return visitAgain
        || foundNoRoom
        || wantsStage()
        || readIndex.isBusy()
        || heartbeats.owesReachable(writer);
  }

  // What the service asks for.

  /**
   * Appends an entry, if this replica leads, with the log time of now ({@link LogClock}).
   *
   * @return the entry's index, {@link #NOT_LEADER} or {@link #NO_ROOM}
   */
  public long propose(long nowNanos, long wallMillis, Proposal proposal) {
    if (!standing.isLeader()) {
      return NOT_LEADER;
    }
    if (log.uncommittedBytes() >= uncommittedLimitBytes
        || !leadership.append(nowNanos, wallMillis, proposal)) {
      return NO_ROOM;
    }
    if (proposal.kind() == EntryCodec.CONFIGURATION) {
      replication.lead(nowNanos, hardState.term());
      readIndex.confirm();
    }
    leadership.appended(nowNanos);
    stepped();
    return log.lastIndex();
  }

  /** The index that this leader's next proposal gets, if it is made and taken at this moment. */
  public long nextIndex(long nowNanos, long wallMillis) {
    if (leadership.appendOwed(nowNanos, wallMillis)) {
      leadership.appended(nowNanos);
      stepped();
    }
    return log.lastIndex() + 1;
  }

  /** Whether {@link #propose} has room for an entry of so many bytes. */
  public boolean hasRoom(int bytes) {
    return log.uncommittedBytes() < uncommittedLimitBytes && log.hasRoom(bytes);
  }

  public LogTimeSync time() {
    return time;
  }

  /**
   * Registers a linearizable read, whose fate {@link #pollRead} tells.
   *
   * @param nowNanos not before the read has come
   * @param atLeast an index that the read must see in any case, 0 if none
   * @param cookie the caller's name for the read
   * @return false if this replica does not lead
   */
  public boolean registerRead(long nowNanos, long atLeast, long cookie) {
    if (!standing.isLeader()) {
      return false;
    }
    readIndex.register(nowNanos, Math.max(leadership.readIndex(), atLeast), cookie);
    activity.happened();
    return true;
  }

  /**
   * While leading: the nodes with full disks, if a client's entry must be refused for their sake;
   * none if it may be appended. One must if this node's own disk is full, or if too few others that
   * have room were heard lately. Disks keep some room for entries without a value.
   */
  public List<Integer> fullDisks(long nowNanos, boolean hasValue) {
    int most = hasValue ? RoomLevel.ENOUGH : RoomLevel.SHORT;
    return replication.fullDisks(nowNanos - electionTimeoutNanos, room.level(), most);
  }

  /** The leader of a term has answered a READ_INDEX of this node: so much is committed. */
  public void onReadIndex(long term, long index) {
    if (term == hardState.term()) {
      receiver.readIndex(term, index);
      stepped();
    }
  }

  /** Lets this leader begin a ReadIndex round without a read. Its next heartbeats carry it. */
  public void requestReadRound() {
    readIndex.requestRound();
    activity.happened();
  }

  /** Lets followers apply what this leader has applied, without a wait for the next heartbeat. */
  public void announceApplied() {
    heartbeats.announceApplied();
    activity.happened();
  }

  /** See {@link RaftLog#setWithholdsCommit}. */
  public void setWithholdsCommit(boolean withholds) {
    log.setWithholdsCommit(withholds);
  }

  /** Whether no follower can have applied more of this leader's entries than the leader has. */
  public boolean isAheadOfFollowers() {
    return log.hasToldOnlyApplied();
  }

  /** The last ReadIndex round that has begun. */
  public long sentReadRound() {
    return readIndex.sentRound();
  }

  /** The last ReadIndex round that a quorum has answered. */
  public long confirmedReadRound() {
    return readIndex.asked().confirmedRound();
  }

  /** The log time of the last entry. */
  public long lastLogTimeMillis() {
    return log.lastLogTimeMillis();
  }

  /** Takes the next read whose fate is known, in order; false if there is none. */
  public boolean pollRead(ReadSlot out) {
    return readIndex.poll(out);
  }

  /** Points to an entry if it is in memory; the reference is valid until the next input. */
  public boolean entryInTail(long index, EntryRef out) {
    return log.entry(index, out);
  }

  /**
   * Whether a JUMP may follow that takes back versions of the applied state, so that no client may
   * see it. The JUMP is in the log, or among the entries of earlier terms that are yet to come. An
   * unconfirmed salvage can be taken back too.
   */
  public boolean mayJump() {
    return log.hasUnappliedJump() || mayLackJump() || stateLoss().isProvisional();
  }

  /** Whether such a JUMP may be among the entries that are yet to come. */
  public boolean mayLackJump() {
    return receiver.lagsBehindTerm();
  }

  /** The service has applied everything up to an index. */
  public void applied(long index) {
    log.appliedTo(index);
  }

  /** The same for the next entry, whose bytes then no longer count as waiting. */
  public void applied(long index, int entryBytes) {
    log.applied(index, entryBytes);
  }

  /** This node's disk has become full or hangs, its memory overflows, or that has ended. */
  void onDisk(long nowNanos) {
    standing.reconsider(nowNanos);
    heartbeats.oweLeaderAnAnswer();
    stepped();
  }

  /** Whether a majority of the replicas, as far as this leader knows, wants no more values. */
  public boolean majorityIsShort() {
    return replication.majorityIsShortOfMemory();
  }

  /** See {@link Leadership#inheritedBytes}. */
  public long inheritedBytes() {
    return leadership.inheritedBytes();
  }

  /** Whether a CHECK was in the log before this process started. */
  public boolean isReplayedCheck(long index) {
    return index < log.firstCheckIndex();
  }

  /** Whether the log has a CHECK behind an index. */
  public boolean hasCheckBehind(long index) {
    return log.lastCheckIndex() > index;
  }

  public boolean isLeader() {
    return standing.isLeader();
  }

  /** See {@link Leadership#isUpToDate}; false while requests wait for a hand-over. */
  public boolean leadsUpToDate() {
    return leadership.isUpToDate() && !transfer.holdsRequests();
  }

  /** Whether it has applied all that was committed when it last heard its leader, or now leads. */
  public boolean hasCaughtUp() {
    long applied = view().appliedIndex();
    return standing.isLeader()
        ? leadership.isUpToDate()
        : applied >= receiver.announcedCommit() && view().termAt(applied) == hardState.term();
  }

  /** The node of the leader of this term as far as it is known, else 0. */
  public int leaderNode() {
    Replica leader = standing.leader();
    return leader == null ? 0 : leader.node();
  }

  /** How this replica hands the group over. */
  public LeadershipTransfer leadershipTransfer() {
    return transfer;
  }

  public StateLoss stateLoss() {
    return snapshots.loss();
  }

  public GroupRescue rescue() {
    return new GroupRescue(this, standing, room);
  }

  /** How this replica changes the group's configuration. */
  public Reconfiguration reconfiguration() {
    return reconfiguration;
  }

  /** See {@link Takeover#oldLeaderAnswersUntilNanos}. */
  public long oldLeaderAnswersUntilNanos() {
    return takeover.oldLeaderAnswersUntilNanos();
  }

  /** The node was told to stop: a leader hands over, and a follower takes over no more. */
  void onStopping(long nowNanos) {
    standing.reluctance().setStopping();
    transfer.leave(nowNanos);
    heartbeats.oweLeaderAnAnswer();
    activity.happened();
  }

  /** Prepares to stop: leads and campaigns no more, but votes and follows. */
  public void drain(long nowNanos) {
    standing.reluctance().setStopping();
    standing.drain(nowNanos);
    transfer.end();
    stepped();
  }

  // Time and connections.

  /** Fires what is due. */
  void onTime(long nowNanos) {
    transfer.onTime(nowNanos);
    if (standing.isLeader()) {
      replication.postponeTimeouts();
      if (nowNanos >= leadership.quorumLostAtNanos(nowNanos)) {
        listener.trace(Trace.QUORUM_LOST, group, hardState.term(), 0);
        standing.becomeFollower(nowNanos, null);
      } else {
        replication.onTime(nowNanos);
      }
    } else if (nowNanos >= standing.electionAtNanos() && !standing.postponeElection(nowNanos)) {
      elections.campaign(nowNanos);
    }
    stepped();
  }

  void missed(long nowNanos, long missedNanos) {
    standing.missed(nowNanos, missedNanos);
    replication.missed(nowNanos, missedNanos);
    transfer.missed(missedNanos);
    leadership.missed(nowNanos, missedNanos);
  }

  /** When {@link #onTime} next has something to do. */
  long nextDeadlineNanos(long nowNanos) {
    if (readIndex.hasFates() && !view.isLoading()) {
      return nowNanos; // confirmed too late for this flush
    }
    return Math.min(
        Math.min(transfer.nextDeadlineNanos(), filling.nextDeadlineNanos(nowNanos)),
        standing.isLeader()
            ? Math.min(
                leadership.nextDeadlineNanos(nowNanos), readIndex.asked().nextDeadlineNanos())
            : standing.electionAtNanos());
  }

  /** A connection to a replica's server came up or went: what is under way may be lost. */
  void onConnection(Replica other) {
    if (!standing.isLeader()) {
      elections.askAgain(other);
    } else if (other.isMember()) {
      other.progress.restart();
    }
    activity.happened();
  }

  void onDisconnected(long nowNanos, Replica other) {
    standing.disconnected(nowNanos, other);
    onConnection(other);
  }

  /** The leader gets an answer to a heartbeat at once, without asking. */
  void answerLeader() {
    heartbeats.oweLeaderAnAnswer();
    activity.happened();
  }

  // Elections.

  void onTransfer(long nowNanos, Replica from, long term) {
    takeover.onTransfer(nowNanos, from, term);
    stepped();
  }

  void onPreVote(
      long nowNanos,
      Replica from,
      long askedTerm,
      long lastIndex,
      long lastTerm,
      boolean takesOver) {
    if (takesOver) {
      takeover.onPreVote(nowNanos, from, askedTerm, lastIndex, lastTerm);
    } else {
      elections.onPreVote(nowNanos, from, askedTerm, lastIndex, lastTerm);
    }
    stepped();
  }

  void onVote(
      long nowNanos, Replica from, long term, long lastIndex, long lastTerm, boolean takesOver) {
    if (takesOver) {
      takeover.beforeVote(nowNanos, term);
    }
    elections.onVote(nowNanos, from, term, lastIndex, lastTerm);
    stepped();
  }

  void onPreVoteAnswer(long nowNanos, Replica from, long term, Ballot ballot, long asked) {
    elections.onPreVoteAnswer(nowNanos, from, term, ballot, asked);
    stepped();
  }

  void onVoteAnswer(
      long nowNanos, long wallMillis, Replica from, long term, Ballot ballot, long asked) {
    if (elections.onVoteAnswer(nowNanos, from, term, ballot, asked)) {
      leadership.begin(nowNanos, wallMillis);
    }
    stepped();
  }

  // What a follower hears from leaders.

  /** Entries, or a probe, of the leader of {@code term}; whole and valid. */
  void onAppend(
      long nowNanos,
      Replica from,
      long term,
      long previousIndex,
      long previousTerm,
      long commit,
      long readRound,
      int count,
      ByteBuffer buffer,
      int offset) {
    activity.happened(); // so that a full disk counts each entry before it takes the next one
    if (term < hardState.term()) {
      receiver.refuseStale(from);
      return;
    }
    if (standing.follow(nowNanos, from, term) && heartbeats.diskLevel() != RoomLevel.ENOUGH) {
      heartbeats.oweAnswer(from); // a new leader takes values until it knows
    }
    standing.doubt().heard(commit);
    if (hearsRound(nowNanos, readRound)) {
      heartbeats.oweAnswer(from); // reads need not wait for the disk
    }
    if (receiver.append(previousIndex, previousTerm, commit, readRound, count, buffer, offset)) {
      clock.follow(nowNanos, log.lastLogTimeMillis());
    }
    stepped();
  }

  void onHeartbeat(long nowNanos, Replica from, long term, long commit, long readRound) {
    boolean isNews =
        !follows(from, term) || commit > log.commitIndex() || readRound > receiver.readRound();
    heartbeats.oweAnswer(from);
    activity.owesAnswer();
    if (term >= hardState.term()) {
      standing.follow(nowNanos, from, term);
      hearsRound(nowNanos, readRound);
      receiver.heartbeat(commit, readRound);
    }
    endRow(nowNanos, from, isNews, commit, readRound);
  }

  private boolean follows(Replica leader, long term) {
    return leader == standing.leader() && term == hardState.term();
  }

  /** Ends the step for a heartbeat or its answer. A group at {@link Rest} needs no visit for it. */
  private void endRow(long nowNanos, Replica from, boolean isNews, long commit, long readRound) {
    if (isNews || !rest.rests()) {
      stepped();
    } else {
      rest.postpone(nowNanos, from, commit, readRound);
    }
  }

  /** Whether the leader's round of reads is new. Then it gets the promise that it asks for. */
  private boolean hearsRound(long nowNanos, long readRound) {
    boolean isNew = readRound > receiver.readRound();
    if (isNew) {
      standing.promise().heard(nowNanos, readRound);
    }
    return isNew;
  }

  /** A heartbeat that is for no replica here. It only tells this node where requests must go. */
  void onLeaderSeen(long nowNanos, Replica from, long meantReplica, long term) {
    boolean isNews = !follows(from, term) || meantReplica != replicas.self().id();
    if (term >= hardState.term()) {
      standing.follow(nowNanos, from, term);
    } else {
      heartbeats.oweAnswer(from); // else this node would never follow a leader of the group again
    }
    endRow(nowNanos, from, isNews, 0, 0);
  }

  // What a leader hears from followers.

  void onAppendAnswer(
      long nowNanos,
      Replica from,
      long term,
      boolean accepted,
      long index,
      long hintTerm,
      long readRound) {
    if (!isAnswerToLeader(nowNanos, from, term)) {
      return;
    }
    // First the reads: one that came before a write must not see it, also if both are decided here.
    readIndex.answered(from, readRound);
    if (accepted) {
      replication.accepted(nowNanos, from, index);
      leadership.advanceCommit(nowNanos);
    } else {
      replication.refused(from, index, hintTerm);
    }
    Invariants.matches(from, log);
    stepped();
  }

  void onHeartbeatAnswer(
      long nowNanos,
      Replica from,
      long term,
      long readRound,
      int memoryLevel,
      int diskLevel,
      boolean canTakeOver) {
    boolean isNews = true;
    if (isAnswerToLeader(nowNanos, from, term)) {
      isNews = readIndex.answered(from, readRound);
      isNews |= from.health.reported(memoryLevel, diskLevel, canTakeOver);
    }
    endRow(nowNanos, from, isNews, 0, readRound);
  }

  /** A node is in a term, which may be a later one. It need not have a replica. */
  void onTerm(long nowNanos, long term) {
    if (term > hardState.term()) {
      standing.enterTerm(nowNanos, term);
      stepped();
    }
  }

  /** Whether a follower's answer is for this leader in this term; a later term deposes it. */
  private boolean isAnswerToLeader(long nowNanos, Replica from, long term) {
    onTerm(nowNanos, term);
    if (!standing.isLeader() || term != hardState.term() || !from.isMember()) {
      return false;
    }
    from.health.heard(nowNanos);
    return true;
  }

  /**
   * The answer of {@code LogReads}: whole entries from an index on, in this replica's own log as it
   * was; none if the read failed. Valid during the call, in which they are copied.
   */
  public void onLogRead(
      long nowNanos, int peer, long firstIndex, int count, ByteBuffer buffer, int offset) {
    Replica follower = replicas.onNode(peer);
    if (follower == null) {
      return; // it has left meanwhile
    }
    long leaderTerm = standing.isLeader() ? hardState.term() : 0;
    replication.onLogRead(
        nowNanos,
        leaderTerm,
        follower,
        readIndex.sentRound(),
        writer,
        firstIndex,
        count,
        buffer,
        offset);
    activity.happened();
  }

  // Holes.

  void onWantedEntries(ByteBuffer buffer, int body) {
    filling.onEntries(buffer, body);
    activity.happened();
  }

  LogHoleResponder holeAnswers() {
    return holeAnswers;
  }

  /** The answer of {@code LogReads.readWanted}, like that of {@link #onLogRead}. */
  public void onWantedRead(int peer, long firstIndex, int count, ByteBuffer buffer, int offset) {
    holeAnswers.onRead(peer, firstIndex, count, buffer, offset);
  }

  // The flush.

  /** Whether anything is to be made durable that no batch has. */
  public boolean wantsStage() {
    return !hardState.isStaged() || log.hasUnstaged() || filling.wantsStage();
  }

  /** Stages term and vote, then entries; false if the batch was full before the end. */
  boolean stage(LogSink sink) {
    return hardState.stage(group, sink) && log.stage(sink) && filling.stage(sink);
  }

  /** The same for term and vote alone. Returns whether there was anything to stage. */
  boolean stageVote(LogSink sink) {
    return !hardState.isStaged() && hardState.stage(group, sink);
  }

  /** Everything that was staged is durable. */
  void batchDurable(long nowNanos, long wallMillis) {
    hardState.durable();
    log.durable();
    filling.batchDurable(nowNanos);
    takeover.onDurable(nowNanos);
    if (standing.isLeader()) {
      leadership.advanceCommit(nowNanos);
    } else if (elections.onDurable()) {
      leadership.begin(nowNanos, wallMillis);
    }
    stepped();
  }

  /** Writes what is owed or asked about votes, and answers to appends. */
  void sendAnswers(long nowNanos) {
    elections.send(nowNanos, writer);
    standing.doubt().reconsider();
    receiver.sendAnswers(writer);
    filling.send(nowNanos, writer);
  }

  /** The log, of which the owner of all groups knows what must stay and what may go. */
  RaftLog log() {
    return log;
  }

  /** Writes entries to followers, in a new round of reads if any wait for one. */
  void sendAppends(long nowNanos) {
    if (standing.isLeader()) {
      readIndex.beginRound(nowNanos);
      replication.send(nowNanos, readIndex.sentRound(), writer);
      transfer.send(nowNanos, writer);
    }
  }

  Replicas replicas() {
    return replicas;
  }

  Rest rest() {
    return rest;
  }

  /** What frames of heartbeats carry of this group: they have rows of many. */
  GroupHeartbeats heartbeats() {
    return heartbeats;
  }

  /** What is done when entries that a replica needs are gone. */
  GroupSnapshots snapshots() {
    return snapshots;
  }

  // Changes of role and of configuration.

  /** The group was vacant here, and has a replica now; or recovery has found which one it has. */
  public void become(long replica) {
    replicas.become(replica);
    rest.end();
    reconfigured();
  }

  private void reconfigured() {
    replicas.configure(log.configurations().newest(), standing.leader());
  }

  private void roleChanged(Role from, Role to, @Nullable Replica leader) {
    receiver.follow(to == Role.FOLLOWER ? leader : null);
    if (from == Role.LEADER) {
      readIndex.stepDown();
    }
    if (leader != null) {
      transfer.end();
    }
    if (from != to) {
      activity.leads(to == Role.LEADER && group != Config.LOCAL_GROUP);
      listener.roleChanged(this, from, to);
    }
  }

  private void stepped() {
    invariants.stepped(view, log);
    activity.happened();
  }

  /** Checks the log, and each part against the role. */
  void audit(long nowNanos) {
    log.audit();
    replicas.audit(log.configurations().newest());
    standing.audit();
    readIndex.audit(isLeader());
    transfer.audit();
    rest.audit(nowNanos);
    for (Replica follower : replicas.followers()) {
      follower.progress.audit();
      if (isLeader()) {
        Check.that(
            follower.progress.term() == hardState.term(),
            "a leader tracks each follower anew in its term");
        Invariants.matches(follower, log);
      }
    }
  }
}
