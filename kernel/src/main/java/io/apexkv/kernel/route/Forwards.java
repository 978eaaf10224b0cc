package io.apexkv.kernel.route;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.clients.ForwardLink;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.replica.RequestRerouter;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Clients' requests to groups that this node does not lead, or not yet {@linkplain
 * Group#leadsUpToDate up to date}. Each is sent to the leader as soon as there is one, or served
 * here, and ends by its answer, or at its deadline. If a leader is lost on the way, {@link
 * ForwardLine} tells what is sent again, to the next one.
 */
public final class Forwards implements RequestRerouter {

  /** How long after a flush in which the way to a leader was full another one is wanted. */
  private static final long RETRY_NANOS = 1_000_000;

  private final KernelClock clock;
  private final Lifecycle life;
  private final Admission admission;
  private final Answers answers;
  private final Groups groups;
  private final ForwardLink link;
  private final KeptFrames kept;
  private final long patienceNanos;
  private final int windowBytes;

  /** By group: a line for each that had a request to forward. */
  private final LongMap<ForwardLine> lines = new LongMap<>();

  /** By group: the lines in which there is anything. */
  private final LongMap<ForwardLine> busy = new LongMap<>();

  /** Those that wait for a leader's answer, by number. */
  private final LongMap<ForwardedRequest> underWay = new LongMap<>();

  private final ArrayDeque<ForwardedRequest> free = new ArrayDeque<>();
  private final ArrayDeque<ForwardedRequest> lost = new ArrayDeque<>();

  /** Where a frame is put together again. */
  private final ByteBuffer scratch;

  /** Whether the way to a leader was full in the last flush. */
  private boolean full;

  /** Whether requests waited in the last flush for a leader that was not to be reached. */
  private boolean lacksLeader;

  private final int groupCount;
  private long lookedNanos = Long.MIN_VALUE;

  /** Groups that lost their leader by then were down too while the last request timed out. */
  private long outageNanos = Long.MIN_VALUE;

  /** Whether requests that waited are being served here. */
  private boolean serving;

  public Forwards(
      Config config,
      KernelClock clock,
      Lifecycle life,
      Groups groups,
      ForwardLink link,
      KeptFrames kept,
      ByteBuffer scratch,
      Admission admission,
      Answers answers) {
    this.clock = clock;
    this.life = life;
    this.groups = groups;
    this.link = link;
    this.kept = kept;
    this.scratch = scratch;
    this.admission = admission;
    this.answers = answers;
    patienceNanos = config.timing().patienceNanos();
    windowBytes = config.memory().chunkBytes() / 2;
    groupCount = config.groups();
  }

  /** Takes over a request: it is sent now, or waits for a leader. */
  Route add(Request request, long group, boolean read, ByteBuffer frame, int offset, int length) {
    ForwardLine line = line(group);
    follow(line);
    if (request.getsReceipt
        && (line.hasTimedOut || line.lostNanos <= outageNanos)
        && !isReachable(line)) {
      // Its connection's requests to other groups would wait for each such timeout.
      answers.error(request, "NO_LEADER: group " + group + " has had no leader for seconds");
      return Route.ANSWERED;
    }
    ForwardedRequest forward = begin(request, group, read, keep(request, frame, offset, length));
    boolean first = line.firstWaiting() == null;
    if (first && isReachable(line) && send(line, forward, frame, offset, length)) {
      line.addSent(forward);
    } else if (forward.frame != KeptFrames.NONE) {
      line.addWaiting(forward);
    } else {
      recycle(forward);
      answers.error(request, "BUSY: too many requests wait for a leader");
      return Route.ANSWERED;
    }
    admission.admit(request);
    return Route.FORWARDED;
  }

  @Override
  public void adopt(Request request, long group, @Nullable ByteBuffer read) {
    int frame = read == null ? KeptFrames.NONE : keep(request, read, 0, read.limit());
    ForwardedRequest forward = begin(request, group, read != null, frame);
    forward.given = true;
    line(group).addSent(forward);
  }

  private ForwardedRequest begin(Request request, long group, boolean read, int frame) {
    ForwardedRequest forward = free.isEmpty() ? new ForwardedRequest() : free.removeLast();
    forward.begin(request, group, read, frame);
    ForwardLine line = line(group);
    line.sweepAtNanos = Math.min(line.sweepAtNanos, request.startedNanos + patienceNanos);
    busy.put(group, line);
    return forward;
  }

  /**
   * Whether requests to a group wait, so that later ones have to wait behind them: also those that
   * went to an earlier leader and can be sent again.
   */
  boolean isWaiting(long group) {
    if (serving) {
      return false;
    }
    follow(line(group));
    return line(group).firstWaiting() != null || line(group).awaitsOldLeader;
  }

  public boolean leads(long group) {
    return groups.group(group).isLeader();
  }

  /** The other node to which a group's requests would go now; 0 if there is none. */
  public int reachableLeader(long group) {
    if (!life.isServing() || leads(group)) {
      return 0;
    }
    ForwardLine line = line(group);
    follow(line);
    return isReachable(line) ? line.leader : 0;
  }

  /** The term of that leader. */
  public long term(long group) {
    return line(group).term;
  }

  /** The leader's answer to a forwarded request. */
  public void answered(int peer, long number, ByteBuffer frame, int offset, int length) {
    ForwardedRequest forward = underWay.get(number);
    if (forward == null || line(forward.group).leader != peer) {
      return;
    }
    if (ClientFrame.command(frame, offset) == ClientAnswer.RECEIPT) {
      release(forward); // sent again, it would lose its place
      answers.receipt(forward.request);
      return;
    }
    underWay.remove(number);
    ForwardLine line = line(forward.group);
    ErrorWord error = forward.frame == KeptFrames.NONE ? null : error(frame, offset, length);
    boolean leadsNot = error == ErrorWord.NO_LEADER || error == ErrorWord.STOPPING;
    if (leadsNot
        || (forward.read
            && error == ErrorWord.BUSY
            && !ErrorCause.KEY_BLOCKED.matches(ClientFrame.textOf(frame, offset, length))
            && (!forward.request.isStreamed || stopsStreamAt(forward.request)))) {
      forward.refused = true;
      forward.hadNoRoom = !leadsNot;
      line.refuses |= leadsNot;
      line.hadNoRoom |= !leadsNot;
      return;
    }
    admission.finish(forward.request);
    answers.frame(forward.request, frame, offset, length);
    forward.answered = true;
    line.hasTimedOut = false;
    line.lateAnswerBytes = forward.hadNoRoom ? length : line.lateAnswerBytes;
    release(forward);
    dropAnswered(line);
  }

  /** Makes later requests wait for a streamed read's answer; false if one is sent already. */
  private boolean stopsStreamAt(Request read) {
    Connection connection = admission.connection(read.origin);
    if (connection == null || connection.lastWrite > read.answerNumber) {
      return false;
    }
    connection.lastWriteGroup = Long.MIN_VALUE; // not -1, which requests without a group have
    return true;
  }

  private static @Nullable ErrorWord error(ByteBuffer answer, int offset, int length) {
    return ClientFrame.command(answer, offset) == ClientAnswer.ERROR
        ? ErrorWord.of(answer, offset + ClientFrame.HEADER_BYTES + 4, offset + length)
        : null;
  }

  private ForwardLine line(long group) {
    ForwardLine line = lines.get(group);
    if (line == null) {
      line = new ForwardLine(group);
      lines.put(group, line);
    }
    return line;
  }

  /** Nothing more comes from a peer. */
  public void peerDown(int peer) {
    for (int i = busy.first(); i >= 0; i = busy.next(i)) {
      ForwardLine line = busy.valueAt(i);
      if (line.leader == peer) {
        recall(line, true);
      }
    }
  }

  @Override
  public void recall(long group) {
    recall(line(group), true);
  }

  private void recall(ForwardLine line, boolean all) {
    line.recall(all, windowBytes, underWay, lost);
    while (!lost.isEmpty()) {
      ForwardedRequest forward = lost.removeFirst();
      if (!forward.answered) {
        giveUp(forward);
      }
      recycle(forward);
    }
    dropAnswered(line);
  }

  /** Sends or serves what can be, and gives up what has waited too long. */
  public void flush(Retry here) {
    full = false;
    lacksLeader = false;
    if (groupCount > 1
        && life.isServing()
        && clock.nowNanos() >= lookedNanos + patienceNanos / 16) {
      noteLostLeaders();
    }
    for (int i = busy.first(); i >= 0; i = busy.next(i)) {
      ForwardLine line = busy.valueAt(i);
      follow(line);
      if (line.hadNoRoom && !line.refuses) {
        recall(line, false);
      }
      expire(line);
      if (isServedHere(line)) {
        serve(line, here);
      } else {
        send(line);
      }
      if (line.isEmpty()) {
        busy.remove(line.group);
      }
    }
  }

  private void noteLostLeaders() {
    lookedNanos = clock.nowNanos();
    for (int number = 1; number <= groupCount; number++) {
      Group group = groups.group(number);
      boolean hasLeader = group.isLeader() || link.isConnected(group.leaderNode());
      ForwardLine line = line(number);
      line.lostNanos = hasLeader ? Long.MAX_VALUE : Math.min(line.lostNanos, lookedNanos);
    }
  }

  boolean lacksLeader() {
    return lacksLeader;
  }

  /** Gives up what has waited too long for this node to read its log. */
  public void expire() {
    for (int i = busy.first(); i >= 0; i = busy.next(i)) {
      expire(busy.valueAt(i));
    }
  }

  /** When {@link #flush} must run at the latest, if the last one was at this time. */
  public long nextDeadlineNanos(long flushedNanos) {
    long deadline = full ? flushedNanos + RETRY_NANOS : Long.MAX_VALUE;
    for (int i = busy.first(); i >= 0; i = busy.next(i)) {
      ForwardLine line = busy.valueAt(i);
      ForwardedRequest first = line.first();
      if (line.firstWaiting() != null && isServedHere(line)) {
        return flushedNanos; // it came to that in the flush itself
      }
      if (line.awaitsOldLeader) {
        deadline = Math.min(deadline, groups.group(line.group).oldLeaderAnswersUntilNanos());
      }
      if (first != null) {
        deadline =
            Math.min(deadline, Math.min(deadlineNanos(line, first), sweepNanos(line, first)));
      }
    }
    return deadline;
  }

  private long deadlineNanos(ForwardLine line, ForwardedRequest forward) {
    return admission.deadlineNanos(
        forward.request, isReachable(line) ? line.leader : 0, patienceNanos);
  }

  /** Requests time out in their order, unless a slow link postpones the first one's timeout. */
  private long sweepNanos(ForwardLine line, ForwardedRequest first) {
    return Math.max(line.sweepAtNanos, admission.deadlineNanos(first.request, 0, patienceNanos));
  }

  private boolean isServedHere(ForwardLine line) {
    return groups.group(line.group).leadsUpToDate() && !line.awaitsOldLeader;
  }

  /**
   * Learns of another leader, before anything goes there. After a hand-over it first waits for the
   * old leader's answers: without them, writes would end as UNKNOWN.
   */
  private void follow(ForwardLine line) {
    Group group = groups.group(line.group);
    int leader = group.leaderNode();
    long term = group.view().term();
    boolean isNew = leader != 0 && (leader != line.leader || term != line.term);
    line.awaitsOldLeader =
        isNew && clock.nowNanos() < group.oldLeaderAnswersUntilNanos() && line.awaitsAnswer();
    if (isNew && !line.awaitsOldLeader) {
      recall(line, true);
      line.leader = leader;
      line.term = term;
      line.refuses = false;
      line.hasTimedOut = false;
    }
  }

  private void send(ForwardLine line) {
    ForwardedRequest first = line.firstWaiting();
    while (first != null && isReachable(line)) {
      int length = kept.length(first.frame);
      if (admission.hasLeft(first.request.origin)) {
        admission.finish(first.request); // its client has left
        line.removeFirstWaiting();
        recycle(first);
      } else if (link.hasRoom(line.leader, length)) {
        kept.copy(first.frame, scratch, 0);
        if (!send(line, first, scratch, 0, length)) {
          break;
        }
        line.removeFirstWaiting();
        line.addSent(first);
      } else {
        break;
      }
      first = line.firstWaiting();
    }
    full |= first != null && isReachable(line);
    lacksLeader |= first != null && !isReachable(line);
  }

  /**
   * Whether the leader is known, has not refused to be it, and is connected. A node that does not
   * serve yet may not know the users either.
   */
  private boolean isReachable(ForwardLine line) {
    return !line.refuses
        && life.state() != NodeState.RECOVERING
        && !line.awaitsOldLeader
        && groups.group(line.group).leaderNode() == line.leader
        && link.isConnected(line.leader);
  }

  /** Sends a request to the leader if there is room on the way to it. */
  private boolean send(
      ForwardLine line, ForwardedRequest forward, ByteBuffer frame, int offset, int length) {
    int stream = line.streamOf(forward.request);
    if (!link.forward(line.leader, link.nextNumber(), stream, line.term, frame, offset, length)) {
      return false;
    }
    forward.given = true;
    forward.number = link.takeNumber();
    underWay.put(forward.number, forward);
    if (forward.request.isReserved()) {
      release(forward); // as after a receipt
    }
    return true;
  }

  /** This node leads the group by now, and has applied what was before. */
  private void serve(ForwardLine line, Retry here) {
    serving = true;
    ForwardedRequest first = line.firstWaiting();
    while (first != null) {
      line.removeFirstWaiting();
      int length = kept.length(first.frame);
      kept.copy(first.frame, scratch, 0);
      admission.finish(first.request);
      here.again(first.request, scratch, length);
      recycle(first);
      first = line.firstWaiting();
    }
    serving = false;
  }

  private void expire(ForwardLine line) {
    ForwardedRequest first = line.first();
    while (first != null && deadlineNanos(line, first) <= clock.nowNanos()) {
      line.removeFirst();
      timeOut(line, first);
      recycle(first);
      dropAnswered(line);
      first = line.first();
    }
    if (first != null && sweepNanos(line, first) <= clock.nowNanos()) {
      line.sweepAtNanos = clock.nowNanos() + patienceNanos / 16;
      line.sweep(clock.nowNanos(), each -> deadlineNanos(line, each), lost);
      while (!lost.isEmpty()) {
        ForwardedRequest forward = lost.removeFirst();
        if (!forward.answered) {
          timeOut(line, forward);
        }
        if (!forward.given) {
          recycle(forward);
        }
      }
    }
  }

  private void timeOut(ForwardLine line, ForwardedRequest forward) {
    line.hasTimedOut = true;
    outageNanos = clock.nowNanos() - patienceNanos / 2;
    underWay.remove(forward.number);
    giveUp(forward);
    forward.answered = true;
    release(forward);
  }

  private void dropAnswered(ForwardLine line) {
    ForwardedRequest first = line.first();
    while (first != null && first.answered) {
      line.removeFirst();
      recycle(first);
      first = line.first();
    }
  }

  private void giveUp(ForwardedRequest forward) {
    admission.finish(forward.request);
    String leader = "leader of group " + forward.group;
    answers.error(
        forward.request,
        forward.mayBeApplied()
            ? "UNKNOWN: the leader did not answer, and may have applied the request"
            : forward.hadNoRoom
                ? "BUSY: the " + leader + " had no room for the answer; read again"
                : "NO_LEADER: no " + leader + " answered in time; try again");
  }

  private void recycle(ForwardedRequest forward) {
    release(forward);
    free.addLast(forward);
  }

  private int keep(Request request, ByteBuffer source, int offset, int length) {
    int frame = kept.add(source, offset, length);
    if (frame != KeptFrames.NONE) {
      admission.keep(request.origin, kept.memoryBytes(frame));
    }
    return frame;
  }

  private void release(ForwardedRequest forward) {
    if (forward.frame != KeptFrames.NONE) {
      admission.keep(forward.request.origin, -kept.memoryBytes(forward.frame));
      kept.remove(forward.frame);
      forward.frame = KeptFrames.NONE;
    }
  }

  /** Checks the lines and their indexes; returns the number of pending requests. */
  public long audit() {
    long pending = 0;
    for (int i = lines.first(); i >= 0; i = lines.next(i)) {
      ForwardLine line = lines.valueAt(i);
      Check.that(
          line.isEmpty() || busy.get(line.group) == line,
          "each line with requests is flushed",
          line.group);
      pending += line.audit(underWay);
    }
    Check.that(
        underWay.size() <= pending, "answers are awaited only for pending requests", pending);
    return pending;
  }
}
