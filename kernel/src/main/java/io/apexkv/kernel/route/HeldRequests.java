package io.apexkv.kernel.route;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.LogThrottle;
import io.apexkv.kernel.replica.ProposalGate;
import io.apexkv.kernel.state.KeySet;
import io.apexkv.kernel.watch.ReadSets.Writer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Queues requests at a group's leader, and later handles them in arrival order. They wait for one
 * of six things:
 *
 * <ul>
 *   <li><b>Log capacity</b> ({@link ProposalGate#holds}). A write waits, with all later requests of
 *       its connection. After most of the request timeout it is released, and rejected if there is
 *       still no capacity.
 *   <li><b>Keys that a cross-partition transaction locks, or a read holds.</b> Other connections
 *       pass such a request: see {@link LockWaits}.
 *   <li><b>Keys that a pipeline has {@linkplain Reservations reserved}.</b> Likewise.
 *   <li><b>Space for the answer</b> to a {@linkplain Request#isStreamed streamed} GET. Likewise,
 *       but without a timeout: the origin sees whether its answers flow.
 *   <li><b>The end of a backup's pause.</b> Reserved requests and the steps of two-phase commit
 *       pass the paused writes, so that running transactions finish. A PREPARE fails on a locked
 *       key then, because a queue could outlast the pause.
 *   <li><b>The end of a leadership transfer.</b> Then they learn of the next leader, or this node
 *       serves them after all. A rejection would promise a peer that this node accepts nothing more
 *       in this term ({@link ForwardLine}), but a transfer may fail. Requests without flags wait in
 *       {@link Forwards} instead.
 * </ul>
 */
public final class HeldRequests {

  /** The polling interval for capacity, which can be freed in many ways. */
  private static final long RETRY_NANOS = 1_000_000;

  /** The client libraries leave a node that is silent for 1.5 s, and they retry after a refusal. */
  private static final long LIBRARY_NANOS = 1_000_000_000L;

  private static final long STEP_LANE = 0;

  /** The requests of one group; never empty. */
  private static final class Line {
    final ArrayDeque<ForwardedRequest> requests = new ArrayDeque<>();

    /** The number of requests per {@link HeldRequests#lane}. */
    final LongLongMap ofLane = new LongLongMap(0);

    /** What the last pass has skipped. */
    final LockWaits lockWaits = new LockWaits();

    /** Whether new writes queue behind it. They pass requests that only wait for locked keys. */
    boolean holdsWrites;
  }

  private final KernelClock clock;
  private final TraceQueue traces;
  private final LogThrottle pace;
  private final Admission admission;
  private final Answers answers;
  private final GroupServices groups;
  private final Reservations reservations;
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
      LogThrottle pace,
      Reservations reservations,
      KeptFrames kept,
      ByteBuffer scratch,
      Admission admission,
      Answers answers) {
    this.clock = clock;
    this.traces = traces;
    this.groups = groups;
    this.pace = pace;
    this.reservations = reservations;
    this.kept = kept;
    this.scratch = scratch;
    this.admission = admission;
    this.answers = answers;
  }

  public boolean isEmpty() {
    return lines.isEmpty();
  }

  boolean isEmpty(long group) {
    Line line = lines.get(group);
    return line == null || line.requests.isEmpty();
  }

  /** Whether the request that is being handled comes from here. None may be put before it. */
  boolean isReleasing() {
    return releasing;
  }

  /** Whether an earlier request of the same lane waits, so that this one must. */
  boolean hasEarlier(Request request, long group) {
    Line line = lines.isEmpty() || releasing ? null : lines.get(group);
    return line != null && !isStep(request) && line.ofLane.containsKey(lane(request));
  }

  /**
   * An origin, its stream, and a mode. Behind a request of the other mode, a request without flags
   * would overtake its predecessors, which wait in {@link Forwards} during a leadership transfer.
   * All reserved requests of a peer have one lane, because they may share keys.
   */
  private static long lane(Request request) {
    long stream = request.isReserved() ? -1 : request.stream;
    long source = request.origin - (stream << Integer.SIZE);
    return isStep(request) ? STEP_LANE : 2 * source + (request.ordered() ? 1 : 0);
  }

  /** The steps of two-phase commit have no order: a COMMIT must pass those who wait for it. */
  private static boolean isStep(Request request) {
    return request.command == ClientCommand.TXN_STEP;
  }

  /** Whether a request must wait for a locked or reserved key, or for space for its answer. */
  boolean meetsLock(Request request, GroupService group, ByteBuffer frame, int offset, int length) {
    if (!releasing
        && (reservations.blocks(request, group.number(), isEmpty(group.number()))
            || (needsPromise(request) && !tryPromise(request, group, frame, offset)))) {
      return true;
    }
    if (releasing || request.isCoordinated || (group.locks().isEmpty() && !isStep(request))) {
      return false;
    }
    Line line = isStep(request) ? lines.get(group.number()) : null;
    if (line != null && line.ofLane.containsKey(STEP_LANE) && TxnStep.sliceOf(frame, offset) > 0) {
      return true; // an earlier slice may wait
    }
    KeySet keys = KeySet.ofFrame(frame, offset, length);
    return group.locks().isLocked(keys) || (line != null && line.lockWaits.isWanted(keys));
  }

  private static boolean needsPromise(Request request) {
    return request.isStreamed && request.forwarded() && request.isGet() && !request.wantsLength;
  }

  private static boolean tryPromise(Request get, GroupService group, ByteBuffer frame, int offset) {
    int key = offset + ClientFrame.HEADER_BYTES;
    return group.reads().tryPromise(get, frame, key + Integer.BYTES, frame.getInt(key));
  }

  private boolean lacksAnswerSpace(GroupService group, ForwardedRequest held) {
    if (!needsPromise(held.request) || !group.raft().isLeader()) {
      return false;
    }
    kept.copy(held.frame, scratch, 0);
    return !tryPromise(held.request, group, scratch, 0);
  }

  /** Whether a write must wait for a key that a cross-partition read holds. */
  boolean meetsHold(GroupService group, ByteBuffer frame, int offset, int length) {
    if (releasing || !group.locks().hasHolds()) {
      return false;
    }
    KeySet written = KeySet.ofFrame(frame, offset, length);
    boolean isStep = ClientFrame.command(frame, offset) == ClientCommand.TXN_STEP;
    boolean hasLocks = TxnStep.hasLocks(frame, offset);
    ByteBuffer sliceStart = TxnStep.sliceOf(frame, offset) > 0 ? written.lowestKey() : null;
    Writer writer = new Writer(clock.nowNanos(), isStep, hasLocks, sliceStart);
    return group.locks().isHeld(written, writer);
  }

  /**
   * Whether a write must wait at this leader: for capacity, a backup, or behind other held
   * requests.
   */
  boolean mustWait(GroupService group, int bytes) {
    Line line = lines.isEmpty() ? null : lines.get(group.number());
    return !releasing
        && ((line != null && line.holdsWrites)
            || group.gate().isPaused()
            || group.gate().holds(bytes, /* isPaced= */ true));
  }

  /**
   * @param read whether the request needs no log space
   */
  Route add(Request request, long group, boolean read, ByteBuffer frame, int offset, int length) {
    int copy = kept.isNearlyFull() ? KeptFrames.NONE : kept.add(frame, offset, length);
    if (copy == KeptFrames.NONE) {
      answers.error(request, "BUSY: too many requests wait at the leader");
      return Route.ANSWERED;
    }
    Line line = lines.get(group);
    if (line == null) {
      line = new Line();
      lines.put(group, line);
      line.holdsWrites =
          !meetsLock(request, groups.get(group), frame, offset, length)
              && !meetsHold(groups.get(group), frame, offset, length);
      if (line.holdsWrites && !isTransferringLeadership(groups.get(group))) {
        traces.add(Trace.WRITES_WAIT, group, request.origin, length);
      }
    }
    ForwardedRequest held = free.isEmpty() ? new ForwardedRequest() : free.removeLast();
    held.begin(request, group, read, copy);
    held.waitsForKeys = !isStep(request) || TxnStep.waits(frame, offset + TxnStep.ENTRY);
    held.hasLocks = TxnStep.hasLocks(frame, offset);
    int slice = TxnStep.sliceOf(frame, offset);
    held.isLaterSlice = slice > 0;
    held.keyLane =
        isStep(request) ? TxnStep.id(frame, offset + TxnStep.ENTRY) - slice : lane(request);
    held.delayedSinceNanos = isStep(request) ? Long.MAX_VALUE : request.startedNanos;
    line.requests.addLast(held);
    line.ofLane.put(lane(request), line.ofLane.get(lane(request)) + 1);
    admission.admit(request);
    admission.hold(request.origin, kept.memoryBytes(copy));
    return Route.HELD;
  }

  /** Handles the requests whose turn has come. */
  public void flush(Retry here) {
    for (int i = lines.first(); i >= 0; i = lines.next(i)) {
      GroupService group = groups.get(lines.keyAt(i));
      Line line = lines.valueAt(i);
      // Clients' requests take no locks, so they pass queued PREPAREs without starving them.
      if (!line.holdsWrites && line.ofLane.containsKey(STEP_LANE) && line.ofLane.size() > 1) {
        pass(group, line, here, /* skipsSteps= */ true);
      }
      pass(group, line, here, /* skipsSteps= */ false);
      if (line.requests.isEmpty()) {
        lines.remove(lines.keyAt(i));
      }
    }
  }

  private void pass(GroupService group, Line line, Retry here, boolean skipsSteps) {
    line.lockWaits.beginPass();
    while (!line.requests.isEmpty() && mayGo(group, line.requests.getFirst())) {
      if (skipsSteps && isStep(line.requests.getFirst().request)) {
        line.lockWaits.skip(line.requests.removeFirst(), STEP_LANE);
      } else {
        takeFirst(group, line, here);
      }
    }
    line.holdsWrites = !line.requests.isEmpty();
    line.lockWaits.returnTo(line.requests);
  }

  /** When {@link #flush} must run at the latest. A leadership transfer has its own timer. */
  public long nextDeadlineNanos() {
    for (int i = lines.first(); i >= 0; i = lines.next(i)) {
      if (!isTransferringLeadership(groups.get(lines.keyAt(i)))) {
        return clock.nowNanos() + RETRY_NANOS;
      }
    }
    return Long.MAX_VALUE;
  }

  private static boolean isTransferringLeadership(GroupService group) {
    return group.raft().leadershipTransfer().holdsRequests();
  }

  private boolean mayGo(GroupService group, ForwardedRequest first) {
    if (isTransferringLeadership(group)) {
      return false;
    }
    long waitedNanos = clock.nowNanos() - first.request.startedNanos;
    long maxNanos = timeoutNanos(group, first.request);
    // Writes that arrived together leave the throttle together, and need time to find capacity.
    boolean isPaced = waitedNanos < Math.min(maxNanos, LIBRARY_NANOS) / 4 * 3;
    if (!isPaced && isOfLibrary(first.request) && admission.isCrowded(first.request.origin)) {
      pace.suspend(clock.nowNanos()); // the writes in its socket have waited as long
    }
    return first.read
        || !group.gate().holds(first.request.bytes, isPaced)
        || waitedNanos >= maxNanos;
  }

  private static boolean isOfLibrary(Request request) {
    return !request.ordered() && !request.forwarded();
  }

  /** How long a leader may keep a request without an answer. */
  public static long timeoutNanos(GroupService group, Request request) {
    long nanos = group.gate().timeoutNanos();
    return isOfLibrary(request) ? Math.min(nanos, LIBRARY_NANOS) : nanos;
  }

  /** Releases, skips or rejects the first request, for which the log has capacity. */
  private void takeFirst(GroupService group, Line line, Retry here) {
    ForwardedRequest held = line.requests.removeFirst();
    Request request = held.request;
    LockWaits lockWaits = line.lockWaits;
    if (((!isStep(request) || held.isLaterSlice) && lockWaits.hasLane(held.keyLane))
        || (!isStep(request) && !request.isReserved() && isPaused(group, held))
        || lacksAnswerSpace(group, held)) {
      lockWaits.skip(held, held.keyLane);
    } else if (group.raft().isLeader() && reservations.blocks(request, group.number(), false)) {
      if (clock.nowNanos() - request.startedNanos < timeoutNanos(group, request)) {
        lockWaits.skip(held, held.keyLane);
      } else {
        release(
            line,
            held,
            (waited, _, _) ->
                answers.error(waited, "BUSY: a pipeline's request for the key waits; try again"));
      }
    } else if (!hasConflict(group, lockWaits, held)) {
      takeUnlocked(group, line, held, here);
    } else {
      String blocked = group.locks().errorIfBlocked(keysOf(held));
      if (blocked == null
          && held.waitsForKeys
          && !(isStep(request) && group.gate().isPaused())
          && clock.nowNanos() - request.startedNanos < timeoutNanos(group, request)) {
        lockWaits.want(keysOf(held));
        lockWaits.skip(held, held.keyLane);
      } else {
        String error = blocked == null ? ErrorCause.TXN_CONFLICT.message() : blocked;
        release(line, held, (waited, _, _) -> answers.error(waited, error));
      }
    }
  }

  /**
   * A writer that waits for a hold reserves no keys: the read may wait for a later PREPARE. A
   * queued PREPARE becomes senior to new holds only here, so a read passes each queue of them once.
   */
  private void takeUnlocked(GroupService group, Line line, ForwardedRequest held, Retry here) {
    long sinceNanos = Math.min(held.delayedSinceNanos, clock.nowNanos());
    if (held.read
        || !group.locks().hasHolds()
        || !group.raft().isLeader()
        || !group.locks().isHeld(keysOf(held), writerOf(held, sinceNanos))) {
      release(line, held, here);
    } else if (held.waitsForKeys && !group.gate().isPaused()) {
      held.delayedSinceNanos = sinceNanos;
      line.lockWaits.skip(held, held.keyLane);
    } else {
      release(
          line, held, (waited, _, _) -> answers.error(waited, ErrorCause.TXN_CONFLICT.message()));
    }
  }

  private Writer writerOf(ForwardedRequest held, long sinceNanos) {
    ByteBuffer sliceStart = held.isLaterSlice ? keysOf(held).lowestKey() : null;
    return new Writer(sinceNanos, isStep(held.request), held.hasLocks, sliceStart);
  }

  private boolean isPaused(GroupService group, ForwardedRequest held) {
    return !held.read
        && group.gate().isPaused()
        && clock.nowNanos() - held.request.startedNanos < timeoutNanos(group, held.request);
  }

  /** A later slice passes the waiters if they may wait for its earlier slices, and only then. */
  private boolean hasConflict(GroupService group, LockWaits lockWaits, ForwardedRequest held) {
    return group.raft().isLeader()
        && !group.locks().isEmpty()
        && (group.locks().isLocked(keysOf(held))
            || (isStep(held.request)
                && lockWaits.isWanted(keysOf(held))
                && !(held.isLaterSlice && lockWaits.waitsBelow(keysOf(held), group.locks()))));
  }

  private KeySet keysOf(ForwardedRequest held) {
    if (held.keys == null) {
      kept.copy(held.frame, scratch, 0);
      held.keys =
          held.request.isCoordinated
              ? KeySet.NONE
              : KeySet.ofFrame(scratch, 0, kept.length(held.frame));
    }
    return held.keys;
  }

  private void release(Line line, ForwardedRequest held, Retry here) {
    held.keys = null;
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

  /** Recounts the lanes and the memory; returns the number of held requests. */
  public long audit() {
    long requests = 0;
    long bytes = 0;
    for (int i = lines.first(); i >= 0; i = lines.next(i)) {
      Line line = lines.valueAt(i);
      LongLongMap recounted = new LongLongMap(0);
      for (ForwardedRequest each : line.requests) {
        recounted.put(lane(each.request), recounted.get(lane(each.request)) + 1);
        bytes += each.request.forwarded() ? 0 : kept.memoryBytes(each.frame);
      }
      Check.that(
          !line.requests.isEmpty() && recounted.hasSameEntries(line.ofLane),
          "the lanes count the held requests",
          lines.keyAt(i));
      requests += line.requests.size();
    }
    Check.that(bytes == admission.heldBytes(), "held bytes add up", bytes);
    return requests;
  }
}
