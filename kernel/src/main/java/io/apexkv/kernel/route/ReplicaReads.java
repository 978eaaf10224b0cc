package io.apexkv.kernel.route;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.AnswerOrder;
import io.apexkv.kernel.clients.ForwardLink;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.LostKeys;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;

/**
 * Reads that ask to be served from this node's own replica.
 *
 * <p>One with {@link ClientFrame#FLAG_REPLICA} is linearizable (thesis, 6.4). After it came, this
 * node sends a READ_INDEX to the leader, and serves the read when it has applied the index in the
 * answer. A group has one READ_INDEX under way at a time; the reads that come meanwhile share the
 * next one. One with {@link ClientFrame#FLAG_STALE} is served at once.
 *
 * <p>Both flags are wishes, and an ordinary read always fulfils what they promise. So whatever goes
 * wrong has one remedy: the reads start again as ordinary ones.
 */
public final class ReplicaReads {

  /**
   * Reads wait here for an election timeout, but no longer than this. {@link Forwards} may give up
   * on them that much later than on others, and {@link AnswerOrder} must still send the answer.
   */
  private static final long MOST_NANOS = 400_000_000;

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final int INDEX_FRAME_BYTES = PAYLOAD + 8;

  private final KernelClock clock;
  private final Lifecycle life;
  private final Admission admission;
  private final GroupServices groups;
  private final MapService maps;
  private final ForwardLink link;
  private final PendingReads reads;
  private final long patienceNanos;
  private final ByteBuffer question = ByteBuffer.allocate(INDEX_FRAME_BYTES);

  /** By group: a line for each that had such a read. */
  private final LongMap<ReplicaReadLine> lines = new LongMap<>();

  /** By group: the lines in which there is anything. */
  private final LongMap<ReplicaReadLine> busy = new LongMap<>();

  /** By forward number: the lines that wait for a leader's answer. */
  private final LongMap<ReplicaReadLine> underWay = new LongMap<>();

  public ReplicaReads(
      Timing timing,
      KernelClock clock,
      Lifecycle life,
      GroupServices groups,
      MapService maps,
      ForwardLink link,
      Admission admission) {
    this.clock = clock;
    this.life = life;
    this.groups = groups;
    this.maps = maps;
    this.link = link;
    this.admission = admission;
    reads = groups.reads();
    patienceNanos = Math.min(timing.electionTimeoutNanos(), MOST_NANOS);
    ClientFrame.header(question, 0, ClientCommand.READ_INDEX, 0, 0, 8, 0);
  }

  /** Takes over a read if its flags ask for that and this node can serve it; else false. */
  public boolean take(Request request, int flags, long number, ByteBuffer frame, Operation read) {
    if (!isAdmissible(request, flags)) {
      return false;
    }
    GroupService group = groups.get(number);
    boolean isStale = (flags & ClientFrame.FLAG_STALE) != 0;
    boolean mayServe = isStale ? group.raft().view().isVoter() : reachesLeader(group.raft());
    if (!mayServe || !hasState(group.raft())) {
      return false;
    }
    add(group, group.reads().keep(request, frame, read.keyOffset(), read.keyLength()), isStale);
    return true;
  }

  /** Like {@link #take}, for a valid MVCC read. As in etcd, learners serve stale reads too. */
  public boolean takeMvcc(Request request, ByteBuffer frame, int offset, int length) {
    if (!isAdmissible(request, ClientFrame.flags(frame, offset))
        || RevisionRequest.needsLeader(frame, offset + PAYLOAD)) {
      return false;
    }
    GroupService group = groups.get(RevisionKeys.GROUP);
    boolean isStale = ClientFrame.hasFlag(frame, offset, ClientFrame.FLAG_STALE);
    boolean mayServe =
        isStale ? !RevisionRequest.isLongPoll(frame, offset + PAYLOAD) : mayConfirmMvcc(group);
    if (!mayServe
        || !hasState(group.raft())
        || LostKeys.errorIfBlocked(group.state().engine()) != null) {
      return false;
    }
    add(group, group.reads().keep(request, frame, offset + PAYLOAD, length - PAYLOAD), isStale);
    return true;
  }

  /** An older leader lets its followers apply entries that its own reads do not see yet. */
  private boolean mayConfirmMvcc(GroupService group) {
    ReplicaReadLine line = lines.get(group.number());
    return maps.allows(FeatureGate.HISTORY_AT_REPLICA)
        && reachesLeader(group.raft())
        && !group.raft().view().isInDoubt()
        && (line == null || line.missedIndex <= group.applied());
  }

  private void add(GroupService group, int slot, boolean isStale) {
    if (isStale) {
      group.reads().serveNext(slot);
    } else {
      line(group.number()).add(slot);
    }
  }

  private boolean isAdmissible(Request request, int flags) {
    return (flags & ClientFrame.READ_FLAGS) != 0
        && !request.forwarded()
        && life.isServing()
        && admission.hasRoom(request.bytes);
  }

  /** A vacant group has applied nothing. */
  private static boolean hasState(Group raft) {
    GroupView view = raft.view();
    return view.appliedIndex() > 0 && !view.isLoading() && !raft.mayJump();
  }

  private boolean reachesLeader(Group raft) {
    return !raft.isLeader() && link.isConnected(raft.leaderNode());
  }

  private ReplicaReadLine line(long group) {
    ReplicaReadLine line = lines.get(group);
    if (line == null) {
      line = new ReplicaReadLine(group);
      lines.put(group, line);
    }
    busy.put(group, line);
    return line;
  }

  /** A peer's answer to a forwarded frame; false if that was no READ_INDEX of these reads. */
  public boolean answered(int peer, long number, ByteBuffer frame, int offset, int length) {
    ReplicaReadLine line = underWay.get(number);
    if (line == null || line.leader != peer) {
      return false;
    }
    underWay.remove(number);
    if (ClientFrame.command(frame, offset) == ClientAnswer.INDEX && length == INDEX_FRAME_BYTES) {
      long index = frame.getLong(offset + PAYLOAD);
      line.confirm(index);
      groups.get(line.group).raft().onReadIndex(line.term, index);
    } else {
      line.refused = true;
    }
    return true;
  }

  /** Asks leaders for indexes, and starts those reads again that can't be served here. */
  public void flush(Retry ordinary) {
    for (int i = busy.first(); i >= 0; i = busy.next(i)) {
      ReplicaReadLine line = busy.valueAt(i);
      Group raft = groups.get(line.group).raft();
      if (isInVain(line, raft) || (line.wantsIndex() && !ask(line, raft))) {
        startAgain(line, ordinary);
      }
    }
  }

  private boolean isInVain(ReplicaReadLine line, Group raft) {
    boolean lostLeader =
        line.number != 0 && (!reachesLeader(raft) || raft.view().term() != line.term);
    return lostLeader || line.refused || !hasState(raft) || clock.nowNanos() >= deadlineNanos(line);
  }

  private boolean ask(ReplicaReadLine line, Group raft) {
    if (!reachesLeader(raft)) {
      return false;
    }
    line.asked(raft.leaderNode(), raft.view().term(), link.takeNumber());
    underWay.put(line.number, line);
    question.putLong(PAYLOAD, line.group);
    return link.forward(line.leader, line.number, line.term, question, 0, INDEX_FRAME_BYTES);
  }

  private void startAgain(ReplicaReadLine line, Retry ordinary) {
    busy.remove(line.group);
    underWay.remove(line.number);
    line.number = 0;
    line.refused = false;
    // Without an index, the leader may be applying a long entry, which this replica has too.
    long lastIndex = groups.get(line.group).raft().view().lastIndex();
    line.missedIndex = line.firstIndex() == Long.MAX_VALUE ? lastIndex : line.firstIndex();
    while (!line.isEmpty()) {
      int slot = line.removeFirst();
      ByteBuffer withoutFlags = reads.frame(slot);
      admission.finish(reads.request(slot));
      ordinary.again(reads.request(slot), withoutFlags, withoutFlags.limit());
      reads.remove(slot);
    }
  }

  /** Gives the reads whose index is applied to their groups; false if there was none. */
  public boolean release() {
    boolean any = false;
    for (int i = busy.first(); i >= 0; i = busy.next(i)) {
      ReplicaReadLine line = busy.valueAt(i);
      GroupService group = groups.get(line.group);
      while (line.firstIndex() <= group.applied()) {
        if (group.reads().meetsIntent(line.firstSlot())) {
          line.refused = true; // it waits at the leader instead
          clock.requestFlush();
          break;
        }
        group.reads().serveNext(line.removeFirst());
        any = true;
      }
      if (line.isEmpty()) {
        busy.remove(line.group);
      }
    }
    return any;
  }

  /** When {@link #flush} must run at the latest. */
  public long nextDeadlineNanos() {
    long deadline = Long.MAX_VALUE;
    for (int i = busy.first(); i >= 0; i = busy.next(i)) {
      deadline = Math.min(deadline, deadlineNanos(busy.valueAt(i)));
    }
    return deadline;
  }

  private long deadlineNanos(ReplicaReadLine line) {
    return reads.request(line.firstSlot()).startedNanos + patienceNanos;
  }

  /** Checks the two indexes against the lines. */
  public void audit() {
    int asking = 0;
    for (int i = lines.first(); i >= 0; i = lines.next(i)) {
      ReplicaReadLine line = lines.valueAt(i);
      Check.that(
          line.isEmpty() == (busy.get(line.group) == null),
          "exactly the lines with reads are flushed",
          line.group);
      Check.that(
          line.number == 0 || underWay.get(line.number) == line,
          "a READ_INDEX awaits its answer",
          line.group);
      asking += line.number == 0 ? 0 : 1;
    }
    Check.that(asking == underWay.size(), "a group has one READ_INDEX in flight", asking);
  }
}
