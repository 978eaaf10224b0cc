package io.apexkv.kernel.service;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Forward;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** The clients' side of a node: connections, requests, forwarding, sessions and answers. */
public final class Service implements PeerReceiver {

  /** Entries and answers of all groups in one flush, in bytes, so that no flush takes long. */
  private static final int FLUSH_BUDGET_BYTES = 4 << 20;

  private final ServiceContext context;
  private final GroupServices groups;
  private final Slabs slabs;

  /** The groups that a flush visits. */
  private final GroupSet active;

  private final ReplyQueue replies;
  private final ForwardLink link;
  private final ForwardAnswers forwardAnswers;
  private final Admission admission;
  private final AnswerOrder order;
  private final Forwards forwards;
  private final HeldRequests held;
  private final Intake intake;
  private final ReplicaReads replicaReads;
  private final Requests requests;
  private final ReplayOrder replayOrder;
  private final MapService maps;
  private final Histories histories;
  private final WatchService watches;
  private final KeyspaceService keyspaces;

  /** The contents of dropped groups, which are cleared bit by bit. */
  private final ArrayDeque<Engine> leaving = new ArrayDeque<>();

  /** The group that comes first in the next flush. */
  private int flushFrom;

  /** By peer: the highest number that it forwarded; what is not above it came before. */
  private final LongLongMap lastForwards = new LongLongMap(0);

  /** Reads of log entries that are not in memory. */
  public interface LogView {

    /** The version up to which the disk notes that a group's log is committed; 0 if it does not. */
    long committedVersion(long group);

    /** Takes entries that were read. They stay where they are until {@link #endRead}. */
    interface Run {
      void answer(long firstIndex, int count, ByteBuffer buffer, int offset);
    }

    /** Reads entries of a group from this index on. Then the next flush visits the group. */
    void readForApply(Group group, long index, Run run);

    /** What was read last is not needed any more; until then nothing else is read. */
    void endRead();

    /** Bytes of the log so far. */
    long usedBytes();

    /** Whether the disk has no room for more log. */
    boolean isFull();
  }

  /**
   * @param slabs the memory of all engines, and of the groups' sessions
   * @param snapshots of the groups' states
   * @param outbox where requests for other servers' groups leave, and answers to theirs
   */
  public Service(
      Config config,
      MemoryPools pools,
      Groups rafts,
      Slabs slabs,
      TraceQueue traces,
      Outbox outbox,
      LogView log,
      Snapshots snapshots,
      Transfers transfers,
      MapService.Owner mapOwner) {
    link = new ForwardLink(config, outbox);
    replies = new ReplyQueue(config.memory(), pools.replyChunks());
    admission = new Admission(config, pools, replies);
    forwardAnswers = new ForwardAnswers(link, config.memory());
    KeptFrames kept = new KeptFrames(config.memory(), pools.keptChunks());
    order = new AnswerOrder(admission, replies, kept);
    Answers answers = new Answers(replies, order, forwardAnswers, config.node());
    context = new ServiceContext(config, answers, admission, traces, log, snapshots);
    ByteBuffer scratch =
        ByteBuffer.allocate(2 * config.limits().maxValueBytes() + Limits.MAX_KEY_BYTES + 128);
    forwards = new Forwards(context, rafts, link, kept, scratch);
    intake = new Intake(context, forwards, pools);
    active = rafts.active();
    this.slabs = slabs;
    groups = new GroupServices(rafts);
    held = new HeldRequests(context, groups, kept, scratch);
    replicaReads = new ReplicaReads(context, groups, forwards, link);
    replayOrder = new ReplayOrder(slabs, config.timing());
    maps = new MapService(context, outbox, mapOwner);
    Routes routes = new Routes(context, groups, forwards, held, maps);
    BackupRequests backups = new BackupRequests(context, transfers);
    Descriptions descriptions = new Descriptions(context, groups, maps);
    RescueRequests rescue = new RescueRequests(context, groups, maps);
    histories = new Histories(context, groups, pools.memory(), forwards, link, outbox);
    context.onScan = histories::scanned;
    watches = new WatchService(context, replies, routes, histories);
    keyspaces = new KeyspaceService(context, maps, outbox, kept, scratch);
    requests =
        new Requests(
            context, routes, replicaReads, descriptions, backups, maps, rescue, watches, keyspaces);
  }

  /** The node has a group, whose contents are in an engine. */
  public void create(Group raft, Engine contents) {
    Engine recorded = histories.begin(raft.view().group(), contents);
    GroupService group = new GroupService(raft, recorded, slabs, context, forwards);
    contents.onReady(group::ready);
    groups.add(group);
    if (group.number() == ClusterMap.GROUP) {
      maps.began(group);
    } else if (context.bootCounter == 0) {
      replayOrder.add(raft.place(), raft.view());
    }
    context.snapshots.add(group.contents(replayOrder));
  }

  /** The node has its local group, whose contents are in an engine. */
  public void createLocal(Group raft, Engine contents) {
    if (context.bootCounter == 0) {
      replayOrder.add(raft.place(), raft.view());
    }
    context.snapshots.add(keyspaces.began(raft, contents, slabs, replayOrder));
  }

  /** The node drops its replica of a group, which does not lead. {@link #create} has to follow. */
  public void drop(Group raft) {
    GroupService group = groups.at(raft.place());
    context.snapshots.remove(raft.view().group());
    group.drop();
    leaving.addLast(group.engine());

    replayOrder.remove(raft.place());
  }

  /** The node's first moment, from which it counts how long it is up. */
  public void booted(long nowNanos) {
    context.bootedNanos = nowNanos;
  }

  /** Sets the time of what follows. */
  public void time(long nowNanos, long wallMillis) {
    context.nowNanos = nowNanos;
    context.wallMillis = wallMillis;
    order.time(nowNanos);
    admission.time(nowNanos);
    keyspaces.time();
  }

  /** To be told what the log holds while it is read, before {@link #recovered}. */
  public ReplayOrder replayOrder() {
    return replayOrder;
  }

  /** The cluster's map. */
  public MapService maps() {
    return maps;
  }

  /** The quorum keyspaces. */
  public KeyspaceService keyspaces() {
    return keyspaces;
  }

  /** The log is read: requests are admitted from now on, or when a new server has the map. */
  public void recovered(long bootCounter) {
    context.bootCounter = bootCounter;
    serveIfReady();
    forwards.startAt(bootCounter << 40);
    replayOrder.recovered();
    maps.recovered();
    keyspaces.recovered();
  }

  private void serveIfReady() {
    if (context.state == NodeState.RECOVERING && maps.knowsThisServer()) { // unless told to stop
      context.state = NodeState.SERVING;
    }
  }

  public NodeState state() {
    return context.state;
  }

  /** Admits nothing new from now on. */
  public void stop() {
    context.state = NodeState.STOPPING;
  }

  public void connectionOpened(long connection) {
    admission.opened(connection);
  }

  public void connectionClosed(long connection) {
    order.closed(connection);
    watches.closed(connection);
    admission.closed(connection);
  }

  /** See {@link io.apexkv.kernel.Inputs#takesRequest}. */
  public boolean takesRequest(long connection, int unreadBytes) {
    return intake.takesRequest(connection, unreadBytes);
  }

  /** A client's frame. */
  public void request(long connection, ByteBuffer frame, int offset, int length) {
    requests.fromClient(connection, frame, offset, length);
  }

  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    int kind = PeerFrame.kind(buffer, offset);
    return kind == PeerFrame.FORWARD || kind == PeerFrame.FORWARD_ANSWER
        ? acceptForward(peer, buffer, offset, length)
        : keyspaces.accept(peer, buffer, offset, length);
  }

  /** A client's frame that a peer forwarded to this node, or the answer to one of this node's. */
  private @Nullable FrameError acceptForward(int peer, ByteBuffer buffer, int offset, int length) {
    int body = offset + PeerFrame.HEADER_BYTES;
    int frame = body + Forward.FIXED_BYTES;
    int frameBytes = offset + length - frame;
    if (frameBytes < ClientFrame.HEADER_BYTES) {
      return FrameError.BODY;
    }
    if (ClientFrame.lengthOf(buffer, frame, frameBytes) == frameBytes) {
      long forward = Forward.forward(buffer, body);
      if (PeerFrame.kind(buffer, offset) == PeerFrame.FORWARD_ANSWER) {
        if (!replicaReads.answered(peer, forward, buffer, frame, frameBytes)) {
          forwards.answered(peer, forward, buffer, frame, frameBytes);
        }
      } else if (isNew(peer, forward, Forward.receiverBoot(buffer, body))) {
        long term = PeerFrame.term(buffer, offset);
        requests.fromPeer(peer, forward, term, buffer, frame, frameBytes);
      }
    }
    return null;
  }

  /** Whether a peer's frame was sent to this boot of the node, and comes for the first time. */
  private boolean isNew(int peer, long forward, long receiverBoot) {
    if (receiverBoot != context.bootCounter || forward <= lastForwards.get(peer)) {
      return false;
    }
    lastForwards.put(peer, forward);
    return true;
  }

  /** A connection to a peer came up, in its boot of this number. */
  public void peerUp(int peer, long bootCounter) {
    link.peerUp(peer, bootCounter);
  }

  public void peerDown(int peer) {
    link.peerDown(peer);
    forwardAnswers.peerDown(peer);
    forwards.peerDown(peer);
    keyspaces.peerDown(peer);
  }

  /** This node led a group and does no more. */
  public void leadershipLost(long group) {
    if (group != Config.LOCAL_GROUP) {
      groups.get(group).leadershipLost();
    }
  }

  /** A group's sessions. */
  public SessionTable sessions(long group) {
    return groups.get(group).sessions();
  }

  /** The version of a group's last applied entry, if the log has that on disk; else 0. */
  public long durableVersion(long group) {
    GroupService service = groups.get(group);
    return service.applied() <= service.raft().view().durableIndex() ? service.version() : 0;
  }

  /**
   * Applies, answers and gives up what is due.
   *
   * @return whether there is more to do at once
   */
  public boolean flush(Host host) {
    replies.beginFlush(host);
    forwardAnswers.flush();
    while (context.expiryTimers.nextDeadlineNanos() <= context.nowNanos) {
      groups.at(context.expiryTimers.pollDue(context.nowNanos)).raft().visitAgain();
    }
    for (int place = active.first(); place >= 0; place = active.next(place)) {
      if (keyspaces.at(place) == null) {
        groups.at(place).settleDeposed();
      }
    }
    held.flush(requests);
    replicaReads.flush(requests);
    forwards.flush(requests);
    int budgetBytes = FLUSH_BUDGET_BYTES;
    int usedBytes;
    do {
      usedBytes = flushGroups(budgetBytes);
      budgetBytes -= usedBytes;
    } while (budgetBytes > 0 && replayOrder.goesOn(usedBytes > 0, context.nowNanos));
    if (replicaReads.release()) {
      budgetBytes -= flushGroups(budgetBytes);
    }
    watches.flush();
    maps.refresh();
    serveIfReady();
    keyspaces.flush();
    flushFrom = groups.all().firstFrom(flushFrom + 1);
    if (!leaving.isEmpty() && leaving.getFirst().clear()) {
      leaving.removeFirst();
    }
    boolean madeRoom = budgetBytes < FLUSH_BUDGET_BYTES && !held.isEmpty();
    return budgetBytes <= 0 || madeRoom || !leaving.isEmpty();
  }

  private int flushGroups(int budgetBytes) {
    int usedBytes = 0;
    int begin = flushFrom;
    for (int place = active.firstFrom(begin); place >= 0; place = active.nextFrom(begin, place)) {
      int leftBytes = budgetBytes - usedBytes;
      LocalGroup local = keyspaces.at(place);
      if (local != null) {
        usedBytes += local.flush(leftBytes, replayOrder.lastIndex(place));
      } else if (leftBytes > 0) {
        usedBytes += groups.at(place).flush(leftBytes, replayOrder.lastIndex(place));
      } else {
        groups.at(place).raft().visitAgain();
      }
    }
    return usedBytes;
  }

  /** Gives up what waits too long for this node to read its log. */
  public void flushWhileRecovering() {
    forwards.expire();
  }

  /** Gives the host the rest of what {@link #flush} and earlier inputs had to say. */
  public void emit(Host host) {
    replies.endFlush(host);
  }

  /** Whether the node was told to stop, and nothing is pending any more. */
  public boolean drained() {
    return context.state == NodeState.STOPPING && admission.isIdle() && forwardAnswers.isIdle();
  }

  /** When {@link #flush} must run at the latest. */
  public long nextDeadlineNanos() {
    long deadline =
        Math.min(forwards.nextDeadlineNanos(context.nowNanos), replicaReads.nextDeadlineNanos());
    deadline = Math.min(deadline, forwardAnswers.nextDeadlineNanos(context.nowNanos));
    deadline = Math.min(deadline, held.nextDeadlineNanos());
    deadline = Math.min(deadline, context.pace.nextDeadlineNanos(context.nowNanos));
    deadline = Math.min(deadline, context.expiryTimers.nextDeadlineNanos());
    return Math.min(deadline, Math.min(watches.nextDeadlineNanos(), keyspaces.nextDeadlineNanos()));
  }
}
