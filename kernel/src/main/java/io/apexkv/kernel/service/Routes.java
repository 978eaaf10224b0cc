package io.apexkv.kernel.service;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;

/**
 * Finds the leader of a request's group. What is led elsewhere is forwarded, or answered with a
 * REDIRECT if the client wants that.
 */
final class Routes {

  static final String STOPPING = "STOPPING: this node is about to stop";

  private final ServiceContext context;
  private final GroupServices groups;
  private final Forwards forwards;
  private final HeldRequests held;
  private final MapService maps;

  Routes(
      ServiceContext context,
      GroupServices groups,
      Forwards forwards,
      HeldRequests held,
      MapService maps) {
    this.context = context;
    this.groups = groups;
    this.forwards = forwards;
    this.held = held;
    this.maps = maps;
  }

  /** The service of a group that holds keys, wherever that is led; null if there is none. */
  @Nullable
  GroupService group(long number) {
    return number == ClusterMap.GROUP ? null : groups.find(number);
  }

  /**
   * The group's service, if it leads here and now; else null, and the request was taken care of.
   *
   * @param read whether the request changes nothing
   */
  @Nullable
  GroupService lead(
      Request request, long number, boolean read, ByteBuffer frame, int offset, int length) {
    GroupService group = groups.find(number);
    if (group == null) {
      context.answers.error(request, "WRONG_GROUP: this node has no group " + number);
      return null;
    }
    group.settleDeposed();
    boolean needsRoom = !read && request.command != ClientCommand.TRANSFER_LEADER;
    context.admission.comes(request, needsRoom && group.raft().isLeader());
    if (context.state == NodeState.STOPPING) {
      context.answers.error(request, STOPPING);
    } else if (held.hasEarlier(request, number) && !isQuestion(request)) {
      held.add(request, number, !needsRoom, frame, offset, length);
    } else if (request.ordered()) {
      if (group.raft().leadsUpToDate() && (held.isReleasing() || !forwards.isWaiting(number))) {
        return inTurn(request, group, needsRoom, frame, offset, length);
      }
      forwards.add(request, number, read, frame, offset, length);
    } else if (context.state == NodeState.RECOVERING) {
      context.answers.error(request, context.recovering());
    } else if (group.raft().leadershipTransfer().holdsRequests()) {
      held.add(request, number, !needsRoom, frame, offset, length);
    } else if (leadsFor(request, group.raft())) {
      return inTurn(request, group, needsRoom, frame, offset, length);
    } else if (request.forwarded() || maps.address(group.raft().leaderNode()).isEmpty()) {
      context.answers.error(request, "NO_LEADER: group " + number + " has no leader here");
    } else {
      context.answers.text(request, ClientAnswer.REDIRECT, maps.address(group.raft().leaderNode()));
    }
    return null;
  }

  /** A replica asks how far the log is committed. No client's write comes before that. */
  private static boolean isQuestion(Request request) {
    return request.command == ClientCommand.READ_INDEX && ReplicaReads.isQuestion(request);
  }

  /** The group, unless the request has to wait for room in its log. */
  private @Nullable GroupService inTurn(
      Request request,
      GroupService group,
      boolean needsRoom,
      ByteBuffer frame,
      int offset,
      int length) {
    if (needsRoom && held.lacksRoom(group, length)) {
      held.add(request, group.number(), false, frame, offset, length);
      return null;
    }
    return group;
  }

  /**
   * Whether this node leads; for a forwarded request, still in the term in which it was sent here.
   * So of what a peer sends in one term, nothing is accepted behind what was refused.
   */
  private static boolean leadsFor(Request request, Group group) {
    return group.isLeader() && (!request.forwarded() || request.term == group.view().term());
  }
}
