package io.apexkv.kernel.route;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.Gate;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.LogPace;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Requests that wait at a group's leader. Afterwards they are handled in the order in which they
 * came. They wait for one of two things:
 *
 * <ul>
 *   <li><b>Room in the log</b> ({@link Gate#holds}). A write waits, and so does all that comes
 *       behind it on its connection. After most of a request's time it waits no more, and is
 *       refused if there is still no room.
 *   <li><b>The end of a hand-over.</b> Then they learn of the next leader, or this node serves them
 *       after all. A refusal would not do: it promises a peer that this node accepts nothing more
 *       in this term ({@link ForwardLine}), but a hand-over may fail. Requests without flags wait
 *       for that in {@link Forwards}.
 * </ul>
 */
public final class HeldRequests {

  /** Room comes in many ways, so it is looked for again after this time. */
  private static final long RETRY_NANOS = 1_000_000;

  /** The client libraries leave a node that is silent for 1.5 s, and they retry after a refusal. */
  private static final long LIBRARY_NANOS = 1_000_000_000L;

  /** The requests of one group; never empty. */
  private static final class Line {
    final ArrayDeque<ForwardedRequest> requests = new ArrayDeque<>();

    /** By {@link HeldRequests#lane}: how many of them it has. */
    final LongLongMap ofLane = new LongLongMap(0);
  }

  private final KernelClock clock;
  private final TraceQueue traces;
  private final LogPace pace;
  private final Admission admission;
  private final Answers answers;
  private final GroupServices groups;
  private final KeptFrames kept;
  private final ByteBuffer scratch;

  /** By group. */
  private final LongMap<Line> lines = new LongMap<>();

  private final ArrayDeque<ForwardedRequest> free = new ArrayDeque<>();

  /** Whether the request that is being handled has had its turn here. */
  private boolean releasing;

  /**
   * @param scratch where a frame is put together again
   */
  public HeldRequests(
      KernelClock clock,
      TraceQueue traces,
      GroupServices groups,
      LogPace pace,
      KeptFrames kept,
      ByteBuffer scratch,
      Admission admission,
      Answers answers) {
    this.clock = clock;
    this.traces = traces;
    this.groups = groups;
    this.pace = pace;
    this.kept = kept;
    this.scratch = scratch;
    this.admission = admission;
    this.answers = answers;
  }

  public boolean isEmpty() {
    return lines.isEmpty();
  }

  /** Whether the request that is being handled comes from here. None may be put before it. */
  boolean isReleasing() {
    return releasing;
  }

  /** Whether an earlier request of the same lane waits, so that this one must. */
  boolean hasEarlier(Request request, long group) {
    Line line = lines.isEmpty() || releasing ? null : lines.get(group);
    return line != null && line.ofLane.containsKey(lane(request));
  }

  /**
   * An origin and a mode. Behind a request of the other mode, one without flags would pass its own
   * predecessors, which wait in {@link Forwards} during a hand-over.
   */
  private static long lane(Request request) {
    return 2L * request.origin + (request.ordered() ? 1 : 0);
  }

  /** Whether a write must wait at this leader: for room, or behind others that do. */
  boolean lacksRoom(GroupService group, int bytes) {
    return !releasing
        && ((!lines.isEmpty() && lines.get(group.number()) != null)
            || group.gate().holds(bytes, /* isPaced= */ true));
  }

  /**
   * @param read whether the request needs no room in the log
   */
  void add(Request request, long group, boolean read, ByteBuffer frame, int offset, int length) {
    int copy = kept.isNearlyFull() ? KeptFrames.NONE : kept.add(frame, offset, length);
    if (copy == KeptFrames.NONE) {
      answers.error(request, "BUSY: too many requests wait at the leader");
      return;
    }
    Line line = lines.get(group);
    if (line == null) {
      line = new Line();
      lines.put(group, line);
      if (!isHandingOver(groups.get(group))) {
        traces.add(Trace.WRITES_WAIT, group, request.origin, length);
      }
    }
    ForwardedRequest held = free.isEmpty() ? new ForwardedRequest() : free.removeLast();
    held.begin(request, group, read, copy);
    line.requests.addLast(held);
    line.ofLane.put(lane(request), line.ofLane.get(lane(request)) + 1);
    admission.admit(request);
    admission.hold(request.origin, kept.memoryBytes(copy));
  }

  /** Handles the requests whose turn has come. */
  public void flush(Retry here) {
    for (int i = lines.first(); i >= 0; i = lines.next(i)) {
      GroupService group = groups.get(lines.keyAt(i));
      Line line = lines.valueAt(i);
      while (!line.requests.isEmpty() && mayGo(group, line.requests.getFirst())) {
        release(line, here);
      }
      if (line.requests.isEmpty()) {
        lines.remove(lines.keyAt(i));
      }
    }
  }

  /** When {@link #flush} must run at the latest. The end of a hand-over has its own timer. */
  public long nextDeadlineNanos() {
    for (int i = lines.first(); i >= 0; i = lines.next(i)) {
      if (!isHandingOver(groups.get(lines.keyAt(i)))) {
        return clock.nowNanos() + RETRY_NANOS;
      }
    }
    return Long.MAX_VALUE;
  }

  private static boolean isHandingOver(GroupService group) {
    return group.raft().leadershipTransfer().holdsRequests();
  }

  private boolean mayGo(GroupService group, ForwardedRequest first) {
    if (isHandingOver(group)) {
      return false;
    }
    long waitedNanos = clock.nowNanos() - first.request.startedNanos;
    boolean isOfLibrary = !first.request.ordered() && !first.request.forwarded();
    long mostNanos = group.gate().patienceNanos();
    mostNanos = isOfLibrary ? Math.min(mostNanos, LIBRARY_NANOS) : mostNanos;
    // Writes that came together leave the pace together, and need some time to find room.
    boolean isPaced = waitedNanos < Math.min(mostNanos, LIBRARY_NANOS) / 4 * 3;
    if (!isPaced && isOfLibrary && admission.isCrowded(first.request.origin)) {
      pace.giveWay(clock.nowNanos()); // the writes in its socket have waited as long
    }
    return first.read
        || !group.gate().holds(first.request.bytes, isPaced)
        || waitedNanos >= mostNanos;
  }

  private void release(Line line, Retry here) {
    ForwardedRequest held = line.requests.removeFirst();
    long lane = lane(held.request);
    long left = line.ofLane.remove(lane) - 1;
    if (left > 0) {
      line.ofLane.put(lane, left);
    }
    int length = kept.length(held.frame);
    kept.copy(held.frame, scratch, 0);
    admission.hold(held.request.origin, -kept.memoryBytes(held.frame));
    admission.finish(held.request);
    kept.remove(held.frame);
    releasing = true;
    here.again(held.request, scratch, length);
    releasing = false;
    free.addLast(held);
  }
}
