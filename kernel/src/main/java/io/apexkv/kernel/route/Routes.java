package io.apexkv.kernel.route;

import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.LostKeys;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;

/**
 * Finds the leader of a request's group. What is led elsewhere is forwarded, or answered with a
 * REDIRECT if the client wants that.
 */
public final class Routes {

  private final Lifecycle life;
  private final TraceQueue traces;
  private final Admission admission;
  private final Answers answers;
  private final GroupServices groups;
  private final Forwards forwards;
  private final HeldRequests held;
  private final Reservations reservations;
  private final MapService maps;

  public Routes(
      Lifecycle life,
      TraceQueue traces,
      GroupServices groups,
      MapService maps,
      Forwards forwards,
      HeldRequests held,
      Reservations reservations,
      Admission admission,
      Answers answers) {
    this.life = life;
    this.traces = traces;
    this.groups = groups;
    this.maps = maps;
    this.forwards = forwards;
    this.held = held;
    this.reservations = reservations;
    this.admission = admission;
    this.answers = answers;
  }

  /** The service of a group that holds keys, wherever that is led; null if there is none. */
  public @Nullable GroupService group(long number) {
    return number == ClusterMap.GROUP ? null : groups.find(number);
  }

  /** Finds the group that a frame's payload names first, or answers with an error. */
  public @Nullable GroupService findOrRefuse(Request request, ByteBuffer frame, int offset) {
    long number = frame.getLong(offset + ClientFrame.HEADER_BYTES);
    GroupService named = group(number);
    if (named == null) {
      answers.error(request, "WRONG_GROUP: this node has no group " + number);
    }
    return named;
  }

  /** The service of a group that exists, wherever that is led. */
  public GroupService get(long number) {
    return groups.get(number);
  }

  /** Whether a group's keys may be reserved: it is led here, and nothing waits for it. */
  public boolean mayReserve(GroupService group) {
    return life.isServing()
        && group.raft().leadsUpToDate()
        && !group.raft().leadershipTransfer().isUnderWay()
        && !group.gate().isPaused()
        && !group.locks().hasHolds()
        && held.isEmpty(group.number());
  }

  /** Whether a group has reservations, for which the caller then waits. */
  public boolean awaitsReservations(long group) {
    return reservations.delays(group);
  }

  /**
   * Holds, forwards or answers a request, unless it can be served here and now.
   *
   * @param read whether the request changes nothing
   */
  public Route dispatch(
      Request request, GroupService group, boolean read, ByteBuffer frame, int offset, int length) {
    if (!request.isReserved() || (!request.forwarded() && !group.raft().isLeader())) {
      return route(request, group, read, frame, offset, length);
    }
    // A request that has waited at its own node has no reservation if that node leads by now.
    if (!request.forwarded() || !reservations.covers(request)) {
      answers.error(request, "BUSY: the request came too late for its place in the pipeline");
      return Route.ANSWERED;
    }
    Route route = route(request, group, read, frame, offset, length);
    reservations.settle(request, route);
    return route;
  }

  private Route route(
      Request request, GroupService group, boolean read, ByteBuffer frame, int offset, int length) {
    long number = group.number();
    // Requests that wait for a locked key must not keep out the step that unlocks it.
    if (!admission.hasRoom(request) && !TxnStep.unlocks(frame, offset)) {
      traces.add(Trace.BUSY, number, request.origin, admission.pendingBytes());
      answers.error(request, admission.refusal());
      return Route.ANSWERED;
    }
    group.settleDeposed();
    boolean needsRoom = !read && request.command != ClientCommand.TRANSFER_LEADER;
    admission.noteArrival(request, needsRoom && group.raft().isLeader());
    String lost = group.raft().isLeader() ? LostKeys.errorIfBlocked(group.state().engine()) : null;
    if (life.state() == NodeState.STOPPING && !request.isReserved()) {
      answers.error(request, life.refusal());
    } else if (lost != null && request.command != ClientCommand.TRANSFER_LEADER) {
      answers.error(request, lost);
    } else if (held.hasEarlier(request, number) && !request.isQuestion()) {
      // A replica's READ_INDEX is exempt: it is not ordered after any client's write.
      return held.add(request, number, !needsRoom, frame, offset, length);
    } else if (request.ordered()) {
      if (group.raft().leadsUpToDate() && (held.isReleasing() || !forwards.isWaiting(number))) {
        return inTurn(request, group, needsRoom, frame, offset, length);
      }
      return forwards.add(request, number, read, frame, offset, length);
    } else if (life.state() == NodeState.RECOVERING) {
      answers.error(request, life.refusal());
    } else if (group.raft().leadershipTransfer().holdsRequests()) {
      return held.add(request, number, !needsRoom, frame, offset, length);
    } else if (leadsFor(request, group.raft())) {
      return inTurn(request, group, needsRoom, frame, offset, length);
    } else if (request.forwarded() || maps.address(group.raft().leaderNode()).isEmpty()) {
      answers.error(request, "NO_LEADER: group " + number + " has no leader here");
    } else {
      answers.text(request, ClientAnswer.REDIRECT, maps.address(group.raft().leaderNode()));
    }
    return Route.ANSWERED;
  }

  /** Holds a request if it has to wait for log capacity or a locked key. */
  private Route inTurn(
      Request request,
      GroupService group,
      boolean needsRoom,
      ByteBuffer frame,
      int offset,
      int length) {
    Check.that(
        group.raft().isLeader() && !group.raft().leadershipTransfer().holdsRequests(),
        "only a leader that stays serves requests");
    if ((needsRoom && held.mustWait(group, length))
        || (needsRoom && !request.isCoordinated && held.meetsHold(group, frame, offset, length))
        || held.meetsLock(request, group, frame, offset, length)) {
      return held.add(request, group.number(), !needsRoom, frame, offset, length);
    }
    return Route.HERE;
  }

  /**
   * Whether this node leads; for a forwarded request, still in the term in which it was sent here.
   * So of what a peer sends in one term, nothing is accepted behind what was refused.
   */
  private static boolean leadsFor(Request request, Group group) {
    return group.isLeader() && (!request.forwarded() || request.term == group.view().term());
  }
}
