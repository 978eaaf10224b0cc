package io.apexkv.kernel.commands;

import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.route.Route;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.swim.Gossip;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** Handles admin commands: reading or changing the cluster map, and transferring leadership. */
public final class ClusterRequests implements CommandHandler {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private final KernelClock clock;
  private final Lifecycle life;
  private final Answers answers;
  private final Routes routes;
  private final MapService maps;
  private final Gossip gossip;
  private final Liveness.Seen seen;
  private final int programLevel;
  private final Supplier<HandshakeClaim> claim;

  /**
   * @param programLevel the highest cluster level that this node allows
   */
  public ClusterRequests(
      KernelClock clock,
      Lifecycle life,
      Answers answers,
      Routes routes,
      MapService maps,
      Gossip gossip,
      Liveness.Seen seen,
      int programLevel,
      Supplier<HandshakeClaim> claim) {
    this.clock = clock;
    this.life = life;
    this.answers = answers;
    this.routes = routes;
    this.maps = maps;
    this.gossip = gossip;
    this.seen = seen;
    this.programLevel = programLevel;
    this.claim = claim;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    switch (request.command) {
      case ClientCommand.GET_MAP, ClientCommand.GET_CLAIM -> report(request, length);
      case ClientCommand.CHANGE_MAP -> changeMap(request, frame, offset, length);
      case ClientCommand.TRANSFER_LEADER -> transferLeader(request, frame, offset, length);
      default -> {
        return false;
      }
    }
    return true;
  }

  /** A node that is told to stop while it reads its log has nothing to report either. */
  private void report(Request request, int length) {
    if (length != PAYLOAD) {
      answers.error(request, Descriptions.unwantedPayload(length));
    } else if (life.state() == NodeState.RECOVERING || !life.isRecovered()) {
      answers.error(request, life.refusal());
    } else if (request.command == ClientCommand.GET_CLAIM) {
      answers.whole(request, ClientAnswer.CLAIM, ByteBuffer.wrap(claim.get().encode()));
    } else {
      MapReport report = maps.report(gossip.opinions(clock.nowNanos()), programLevel);
      answers.whole(request, ClientAnswer.MAP, MapCodec.encode(report));
    }
  }

  private void changeMap(Request request, ByteBuffer frame, int offset, int length) {
    MapChange change = MapCodec.decodeChange(frame, offset + PAYLOAD, length - PAYLOAD);
    if (change == null) {
      answers.error(
          request, "MALFORMED: the payload of CHANGE_MAP is no change that this node knows");
    } else if (!life.isServing()) {
      answers.error(request, life.refusal());
    } else {
      GroupService leader = routes.get(ClusterMap.GROUP);
      if (routes.dispatch(request, leader, false, frame, offset, length) == Route.HERE) {
        answers.refuses(request, maps.change(request, leader, change, seen));
      }
    }
  }

  private void transferLeader(Request request, ByteBuffer frame, int offset, int length) {
    boolean isUrgent = length == PAYLOAD + 24 && frame.getLong(offset + PAYLOAD + 16) == 1;
    long node = length == PAYLOAD + 16 || isUrgent ? frame.getLong(offset + PAYLOAD + 8) : -1;
    if (node < 0 || node > Integer.MAX_VALUE) {
      answers.error(
          request, "MALFORMED: TRANSFER_LEADER has a payload of 16 bytes: group, and a node or 0");
      return;
    }
    GroupService group = routes.findOrRefuse(request, frame, offset);
    if (group != null
        && routes.dispatch(request, group, false, frame, offset, length) == Route.HERE
        && !answers.refuses(
            request,
            group.raft().leadershipTransfer().ask(clock.nowNanos(), (int) node, isUrgent))) {
      group.raft().visitAgain();
      answers.empty(request, ClientAnswer.OK);
    }
  }
}
