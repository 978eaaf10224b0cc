package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.log.EntryTail;
import io.apexkv.kernel.raft.log.LogReads;
import io.apexkv.kernel.raft.log.LogSink;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.FrameError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;

/**
 * All Raft groups of a node: the one door through which inputs come to them and their messages and
 * log records leave.
 *
 * <p>In a flush: if the log is idle and {@link #wantsStage}, then {@link #stage} and submit the
 * batch; then {@link #send}; then emit the outbox. {@link #batchDurable} comes with the log's
 * completion.
 */
public final class Groups implements PeerReceiver {

  /** No log is kept for a follower that was silent for so many election timeouts. */
  private static final int SILENT_TIMEOUTS = 4;

  private final RaftNode node;
  private final GroupRegistry groups = new GroupRegistry();

  /** Those to which something happened since the last flush, or for which it had no room. */
  private final GroupSet active = new GroupSet();

  /** Those of which the log batch under way has something. */
  private final GroupSet staged = new GroupSet();

  private final Heartbeats heartbeats;
  private final Outbox outbox;
  private final RaftMessages messages;

  /** By group: when it next needs time. */
  private final TimerQueue timers = new TimerQueue();

  private long wallMillis;

  /** Whether the log is read, so that groups take part. */
  private boolean recovered;

  private boolean drained;

  /** Where staging begins next: at the group that the last batch had no room for. */
  private int stageFrom;

  /** The group whose entries were sent first in the last flush. */
  private int sendFrom;

  /** Without any group: {@link #create} makes each. */
  public Groups(
      Config config,
      MemoryPools pools,
      long seed,
      Outbox outbox,
      LogReads reads,
      SnapshotTransfer transfer,
      DiskRoom room,
      RaftListener listener) {
    EntryTail tail = new EntryTail(config.memory(), pools.tailBytes());

    node =
        new RaftNode(
            config,
            seed,
            tail,
            outbox,
            reads,
            transfer,
            room,
            listener,
            active,
            new GroupSet(),
            new GroupSet(),
            timers,
            new NodeClock(),
            new NodeMemory());
    tail.pins(this::lowestPinned);
    this.outbox = outbox;
    heartbeats = new Heartbeats(groups, node);
    messages = new RaftMessages(groups, node);
  }

  /** Makes a group with an empty log, and with the replica that this node begins with, if any. */
  public Group create(long nowNanos, long id) {
    return add(nowNanos, new Group(id, node.config().firstReplica(id), groups.freePlace(), node));
  }

  /**
   * Drops this node's replica of a group, which has been {@linkplain Group#drain drained}. No batch
   * of the log is under way.
   *
   * @return the vacant group that takes its place
   */
  public Group vacate(long nowNanos, Group group) {
    Check.that(!group.isLeader(), "a dropped replica does not lead");
    groups.remove(group);
    Group vacant = new Group(group.view().group(), Replicas.NONE, group.place(), node);
    vacant.recovery().hardState(group.view().durableTerm(), group.view().durableVote());
    return add(nowNanos, vacant);
  }

  private Group add(long nowNanos, Group group) {
    groups.add(group);
    if (recovered) {
      group.recovered(nowNanos);
    }
    return group;
  }

  /** The groups that this node leads, without its local one; not to be changed. */
  public GroupSet led() {
    return node.led();
  }

  /** Tells whether the node holds more than its memory; returns whether that is news. */
  public boolean setOverflows(long nowNanos, boolean overflows) {
    boolean isNews = overflows != node.memory().overflows;
    node.memory().overflows = overflows;
    if (isNews) {
      onDisk(nowNanos);
    }
    return isNews;
  }

  public NodeClock clock() {
    return node.clock();
  }

  /** The group at a place, where there is one. */
  public Group at(int place) {
    return groups.at(place);
  }

  /** Whether a group was {@linkplain #vacate vacated}, and another has its place. */
  public boolean isDropped(Group group) {
    return groups.at(group.place()) != group;
  }

  /** The places of all groups; not to be changed. */
  public GroupSet all() {
    return groups.all();
  }

  /** The group with an id, or null if there is none. */
  public @Nullable Group find(long id) {
    return groups.find(id);
  }

  /** The group with an id, which exists. */
  public Group group(long id) {
    Group group = groups.find(id);
    if (group == null) {
      throw new InvariantViolation("there is a group " + id);
    }
    return group;
  }

  /**
   * The groups that a flush has to visit: something happened to them since the last one, or that
   * one had no room for all that they had to say. All others cost a flush nothing.
   */
  public GroupSet active() {
    return active;
  }

  // Recovery, in the order of the log.

  /**
   * The state after an entry of a group will be loaded. If the log lacks that entry, it is for the
   * caller to judge whether it may: then {@link #snapshotArrived} says so.
   */
  public LogStart recoverSnapshot(
      long group, long index, long term, long logTimeMillis, Configuration configuration) {
    GroupView view = group(group).view();
    LogStart start = LogStart.of(view.firstIndex(), view.termAt(index), index, term);
    if (start == LogStart.STAYS) {
      group(group).recovery().snapshot(index, logTimeMillis, configuration);
    }
    return start;
  }

  /** The logs of all partitions but these may lack entries that this node had acknowledged. */
  public void recoverInDoubt(List<Long> exempt) {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      Group group = groups.at(place);
      long id = group.view().group();
      if (!group.replicas().isVacant() && Config.isPartition(id) && !exempt.contains(id)) {
        group.recovery().inDoubt();
      }
    }
  }

  /**
   * Damage may have taken durable entries of all groups but these. The local one has no leader to
   * wait for.
   */
  public void recoverDamaged(List<Long> exempt) {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      Group group = groups.at(place);
      long id = group.view().group();
      if (!group.replicas().isVacant() && id != Config.LOCAL_GROUP && !exempt.contains(id)) {
        group.recovery().damaged();
      }
    }
  }

  /** Recovery is over: all groups take part from now on. */
  public void recovered(long nowNanos, long nowWallMillis) {
    wallMillis = nowWallMillis;
    recovered = true;
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      groups.at(place).recovered(nowNanos);
    }
    setTimers(nowNanos);
  }

  /** If a group's first election prefers this node, it campaigns now. */
  public void hurry(long nowNanos, long group) {
    group(group).recovery().hurry(nowNanos);
    group(group).visitAgain();
  }

  // Inputs.

  /** Time passed; due timers fire. */
  public void time(long nowNanos, long nowWallMillis) {
    wallMillis = nowWallMillis;
    for (int due = timers.pollDue(nowNanos); due >= 0; due = timers.pollDue(nowNanos)) {
      groups.at(due).onTime(nowNanos);
    }
  }

  /** See {@link io.apexkv.kernel.Inputs#missed}. A timer that fires too early is set again. */
  public void missed(long nowNanos, long missedNanos) {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      groups.at(place).missed(nowNanos, missedNanos);
    }
  }

  /**
   * A connection to a peer came up; the outbox is told by its owner.
   *
   * @param bootId which start of the peer it is
   */
  public void peerUp(int peer, long bootId) {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      Group group = groups.at(place);
      for (Replica other : group.replicas().others()) {
        if (other.node() == peer) {
          other.connected(bootId);
          group.onConnection(other);
        }
      }
    }
  }

  /** A peer's heartbeats wait on a slow link. The groups that follow it answer without them. */
  public void answerLeader(int peer) {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      if (groups.at(place).leaderNode() == peer) {
        groups.at(place).answerLeader();
      }
    }
  }

  /** The connection to a peer is gone. */
  public void peerDown(long nowNanos, int peer) {

    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      Group group = groups.at(place);
      for (Replica other : group.replicas().others()) {
        if (other.node() == peer) {
          group.onDisconnected(nowNanos, other);
        }
      }
    }
  }

  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    return drained ? null : messages.accept(nowNanos, wallMillis, peer, buffer, offset, length);
  }

  /** The node was told to stop, and hands over what it leads. */
  public void onStopping(long nowNanos) {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      groups.at(place).onStopping(nowNanos);
    }
  }

  /** Whether a {@link LeadershipTransfer} is under way. */
  public boolean isAnyHandingOver() {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      if (groups.at(place).leadershipTransfer().isUnderWay()) {
        return true;
      }
    }
    return false;
  }

  public boolean isDrained() {
    return drained;
  }

  /** Leads nothing, campaigns for nothing and hears nobody from now on, so that the log can end. */
  public void drain(long nowNanos) {
    drained = true;
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      groups.at(place).drain(nowNanos);
    }
  }

  /** Bytes of all entries that no log batch has taken. */
  public long unstagedBytes() {
    long sum = 0;
    for (int place = active.first(); place >= 0; place = active.next(place)) {
      sum += groups.at(place).log().unstagedBytes();
    }
    return sum;
  }

  /** Tells whether this node's memory for values is nearly used up, for leaders elsewhere. */
  public void setMemoryIsShort(boolean isShort) {
    heartbeats.setMemoryIsShort(isShort);
  }

  /** This node's disk has become full or hangs, or works again. */
  public void onDisk(long nowNanos) {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      groups.at(place).onDisk(nowNanos);
    }
  }

  /**
   * The disk has let go of a group's entries up to an index, whose effect a durable snapshot holds.
   *
   * @param term of the entry at that index
   */
  public void forgetTo(long group, long index, long term) {
    group(group).log().forgetTo(index, term);
  }

  /**
   * The last entry of a group that no follower needs from this node's log; {@link Long#MAX_VALUE}
   * if none needs any. Silent followers do not count, nor those that need a snapshot anyway.
   */
  public long replicatedIndex(long nowNanos, long id) {
    Group group = groups.find(id);
    long lowest = Long.MAX_VALUE;
    if (group != null && group.isLeader()) {
      long sinceNanos = nowNanos - SILENT_TIMEOUTS * node.config().timing().electionTimeoutNanos();
      for (Replica follower : group.replicas().followers()) {
        long index = follower.progress.assumedIndex();
        boolean answers = outbox.isUp(follower.node()) && follower.health.aliveNanos() > sinceNanos;
        if (answers && index + 1 >= group.log().firstIndex()) {
          lowest = Math.min(lowest, index);
        }
      }
    }
    return lowest;
  }

  /**
   * Whether a group's replica here needs the state after an entry, which is committed: if not, it
   * has the entry.
   */
  public boolean lacks(long group, long index, long term) {
    Group found = groups.find(group);
    return found != null
        && !found.replicas().isVacant()
        && (found.snapshots().needs(index, term)
            || found.stateLoss().isEndedBy(index, term)
            || found.stateLoss().isUnblockedBy(index));
  }

  /**
   * A snapshot that another server made of a group is durable here.
   *
   * @param index of its last entry
   * @param term of that entry
   * @param logTimeMillis of that entry
   * @param configuration that holds there
   * @return whether its state has to take the place of the present one
   */
  public boolean snapshotArrived(
      long nowNanos,
      long group,
      long index,
      long term,
      long logTimeMillis,
      Configuration configuration) {
    return group(group).snapshots().arrived(nowNanos, index, term, logTimeMillis, configuration);
  }

  /** Whether something is true of a replica on this node. */
  public boolean isAny(Predicate<GroupView> test) {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      if (test.test(groups.at(place).view())) {
        return true;
      }
    }
    return false;
  }

  // The flush.

  /** Whether anything is to be made durable that no batch has. */
  public boolean wantsStage() {
    for (int place = active.first(); place >= 0; place = active.next(place)) {
      if (groups.at(place).wantsStage()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Stages what all groups have, as far as the batch has room; fair to all over several batches.
   * Where one finds no room another may: at the end of a full disk a vote fits and a value does
   * not.
   */
  public void stage(LogSink sink) {
    int begin = stageFrom;
    boolean allFitted = true;
    for (int place = active.firstFrom(begin); place >= 0; place = active.nextFrom(begin, place)) {
      if (groups.at(place).wantsStage()) {
        staged.add(place);
      }
      if (!groups.at(place).stage(sink) && allFitted) {
        stageFrom = place;
        allFitted = false;
      }
    }
  }

  /** The same for a sink that takes only terms and votes. */
  public void stageVotes(LogSink sink) {
    for (int place = active.first(); place >= 0; place = active.next(place)) {
      if (groups.at(place).stageVote(sink)) {
        staged.add(place);
      }
    }
  }

  /** The batch that was staged is durable. */
  public void batchDurable(long nowNanos) {
    for (int place = staged.first(); place >= 0; place = staged.next(place)) {
      groups.at(place).batchDurable(nowNanos, wallMillis);
    }
    staged.clear();
  }

  /**
   * Writes messages to the outbox: small and urgent ones first, so that entries of this flush do
   * not keep the others from being sent; then entries, of another group first each time, so that no
   * group lives on what the others leave.
   */
  public void send(long nowNanos) {
    for (int place = active.first(); place >= 0; place = active.next(place)) {
      groups.at(place).sendAnswers(nowNanos);
    }
    heartbeats.sendAnswers();
    heartbeats.sendDue(nowNanos);
    outbox.beginAppends();
    sendFrom = groups.all().firstFrom(sendFrom + 1);
    int begin = sendFrom;
    for (int place = active.firstFrom(begin); place >= 0; place = active.nextFrom(begin, place)) {
      groups.at(place).sendAppends(nowNanos);
    }
    heartbeats.sendRounds();
    endFlush(nowNanos);
  }

  /** When {@link #time} is next needed. */
  public long nextDeadlineNanos() {
    return Math.min(timers.nextDeadlineNanos(), heartbeats.nextDeadlineNanos());
  }

  private void endFlush(long nowNanos) {
    setTimers(nowNanos);
    for (int place = active.first(); place >= 0; place = active.next(place)) {
      if (!groups.at(place).isActive()) {
        groups.at(place).rest().end();
        active.remove(place);
      }
    }
  }

  private void setTimers(long nowNanos) {
    for (int place = active.first(); place >= 0; place = active.next(place)) {
      long deadline = groups.at(place).nextDeadlineNanos(nowNanos);
      if (deadline == TimerQueue.NONE) {
        timers.cancel(place);
      } else if (deadline != timers.deadlineNanos(place)) {
        timers.set(place, deadline);
      }
    }
  }

  private long lowestPinned() {
    long lowest = EntryTail.NEVER;
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      lowest = Math.min(lowest, groups.at(place).log().lowestPinned());
    }
    return lowest;
  }

  /** Checks each group, and the sets and timers that stand for it. Call it between two flushes. */
  public void audit(long nowNanos) {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      Group group = groups.at(place);
      long id = group.view().group();
      group.audit(nowNanos);
      Check.that(groups.find(id) == group, "a group is found by its id", id);
      Check.that(
          led().contains(place) == (group.isLeader() && id != Config.LOCAL_GROUP),
          "the led groups are those with that role",
          id);
      Check.that(
          active.contains(place) || !group.wantsStage(),
          "a group with unwritten records is visited",
          id);
    }
    Check.that(
        led().isEmpty() || heartbeats.nextDeadlineNanos() != TimerQueue.NONE,
        "a leader's next heartbeat is due");
  }
}
