package io.apexkv.kernel.service;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.GroupReport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** GET_GROUP and REFOUND. They are about this node's own replica, and need no leader. */
final class RescueRequests {

  private static final int REFOUND_BYTES = 16;

  private final ServiceContext context;
  private final GroupServices groups;
  private final MapService maps;

  RescueRequests(ServiceContext context, GroupServices groups, MapService maps) {
    this.context = context;
    this.groups = groups;
    this.maps = maps;
  }

  /** Takes either command, with a payload of so many bytes. */
  void handle(Request request, ByteBuffer frame, int payload, int bytes) {
    boolean isGet = request.command == ClientCommand.GET_GROUP;
    int lostCount = (bytes - REFOUND_BYTES) / Long.BYTES;
    boolean isValid =
        isGet
            ? bytes == Long.BYTES
            : bytes % Long.BYTES == 0 && bytes >= REFOUND_BYTES && lostCount <= Config.MAX_SERVERS;
    long id = isValid ? frame.getLong(payload) : 0;
    if (!isValid) {
      context.answers.error(
          request,
          isGet
              ? "MALFORMED: GET_GROUP has a payload of 8 bytes: group"
              : "MALFORMED: REFOUND has group, term and the lost servers, 8 bytes each");
    } else if (id < 0 || id > context.config.groups()) {
      context.answers.error(request, "WRONG_GROUP: this node has no group " + id);
    } else if (context.state != NodeState.SERVING) {
      context.answers.error(
          request, context.state == NodeState.STOPPING ? Routes.STOPPING : context.recovering());
    } else if (isGet) {
      report(request, id);
    } else {
      List<Integer> lost = new ArrayList<>();
      for (int at = REFOUND_BYTES; at < bytes; at += Long.BYTES) {
        lost.add((int) frame.getLong(payload + at));
      }
      refound(request, id, frame.getLong(payload + Long.BYTES), lost);
    }
  }

  private void report(Request request, long id) {
    GroupService group = groups.find(id);
    if (group == null) {
      context.answers.empty(request, ClientAnswer.NOT_FOUND); // group 0 has not begun
    } else {
      GroupReport report = group.raft().rescue().report(context.nowNanos);
      context.answers.encoded(request, ClientAnswer.GROUP, report.bytes(), report::encode);
    }
  }

  private void refound(Request request, long id, long term, List<Integer> lost) {
    String refusal = id == ClusterMap.GROUP ? problemOfMapGroup(lost) : problemOfPartition(id);
    if (refusal == null) {
      maps.beginGroup(ClusterMap.GROUP);
      boolean jumps = id != ClusterMap.GROUP && maps.map().level() >= ClusterLevel.TWO;
      GroupService group = groups.get(id);
      long sure = Math.max(group.version(), context.log.committedVersion(id));
      refusal =
          group.raft().rescue().refound(context.nowNanos, context.wallMillis, term, jumps, sure);
    }
    if (refusal == null) {
      context.traces.add(Trace.REFOUNDED, id, term, groups.get(id).raft().view().lastIndex());
      context.answers.empty(request, ClientAnswer.OK);
    } else {
      context.answers.error(request, "REFUSED: " + refusal);
    }
  }

  /** Nobody can change the map yet, so this node judges by what it sees. */
  private @Nullable String problemOfMapGroup(List<Integer> lost) {
    for (int server : lost) {
      if (server == context.config.node() || maps.isConnected(server)) {
        return "server " + server + " answers, so it is not lost";
      }
    }
    GroupService group = groups.find(ClusterMap.GROUP);
    Configuration now =
        group == null
            ? context.config.firstConfiguration(ClusterMap.GROUP)
            : group.raft().view().configuration();
    return LostMajority.survives(now.rows(), lost)
        ? "group 0 has a majority without the lost servers"
        : null;
  }

  private @Nullable String problemOfPartition(long id) {
    return LostMajority.awaitsRefounding(maps.map().assignment(id))
        ? null
        : "the map on this server does not say that group " + id + " has lost its majority";
  }
}
