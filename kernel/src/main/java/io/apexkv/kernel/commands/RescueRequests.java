package io.apexkv.kernel.commands;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.repair.Salvages;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.LogView;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.kernel.wire.SalvageCounts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Disaster recovery commands: GET_GROUP and REFOUND. They act on the local replica, with no leader.
 */
public final class RescueRequests implements CommandHandler {

  private static final int REFOUND_BYTES = 16;

  private final Config config;
  private final KernelClock clock;
  private final Lifecycle life;
  private final TraceQueue traces;
  private final Answers answers;
  private final LogView log;
  private final GroupServices groups;
  private final MapService maps;
  private final Salvages salvages;

  public RescueRequests(
      Config config,
      KernelClock clock,
      Lifecycle life,
      TraceQueue traces,
      Answers answers,
      GroupServices groups,
      MapService maps,
      Salvages salvages,
      LogView log) {
    this.config = config;
    this.clock = clock;
    this.life = life;
    this.traces = traces;
    this.answers = answers;
    this.groups = groups;
    this.maps = maps;
    this.salvages = salvages;
    this.log = log;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    boolean isGet = request.command == ClientCommand.GET_GROUP;
    if (!isGet && request.command != ClientCommand.REFOUND) {
      return false;
    }
    int payload = offset + ClientFrame.HEADER_BYTES;
    int bytes = length - ClientFrame.HEADER_BYTES;
    int lostCount = (bytes - REFOUND_BYTES) / Long.BYTES;
    boolean isValid =
        isGet
            ? bytes == Long.BYTES
            : bytes % Long.BYTES == 0 && bytes >= REFOUND_BYTES && lostCount <= Config.MAX_SERVERS;
    long id = isValid ? frame.getLong(payload) : 0;
    if (!isValid) {
      answers.error(
          request,
          isGet
              ? "MALFORMED: GET_GROUP has a payload of 8 bytes: group"
              : "MALFORMED: REFOUND has group, term and the lost servers, 8 bytes each");
    } else if (id < 0 || id > config.groups()) {
      answers.error(request, "WRONG_GROUP: this node has no group " + id);
    } else if (!life.isServing()) {
      answers.error(request, life.refusal());
    } else if (isGet) {
      report(request, id);
    } else {
      List<Integer> lost = new ArrayList<>();
      List<Integer> damaged = new ArrayList<>();
      long salvageMode = 0;
      for (int at = REFOUND_BYTES; at < bytes; at += Long.BYTES) {
        long server = frame.getLong(payload + at);
        if ((server & ~GroupReport.KEEP_OLDER_VALUES) == GroupReport.SALVAGE_SNAPSHOT) {
          salvageMode = server;
        } else {
          ((server & GroupReport.DAMAGED_SERVER) == 0 ? lost : damaged).add((int) server);
        }
      }
      refound(request, id, frame.getLong(payload + Long.BYTES), lost, damaged, salvageMode);
    }
    return true;
  }

  private void report(Request request, long id) {
    GroupService group = groups.find(id);
    if (group == null) {
      answers.empty(request, ClientAnswer.NOT_FOUND); // group 0 has not begun
    } else {
      GroupReport report = group.raft().rescue().report(clock.nowNanos(), salvageFlags(group));
      SalvageCounts counts = salvages.counts(id);
      answers.encoded(
          request,
          ClientAnswer.GROUP,
          report.bytes() + (counts == null ? 0 : SalvageCounts.BYTES),
          (buffer, at) -> {
            report.encode(buffer, at);
            if (counts != null) {
              counts.encode(buffer, at + report.bytes());
            }
          });
    }
  }

  private int salvageFlags(GroupService group) {
    return group.number() != ClusterMap.GROUP ? salvages.snapshotFlags(group) : 0;
  }

  private void refound(
      Request request,
      long id,
      long term,
      List<Integer> lost,
      List<Integer> damaged,
      long salvageMode) {
    String refusal =
        id == ClusterMap.GROUP ? problemOfMapGroup(lost, damaged) : problemOfPartition(id);
    if (refusal == null) {
      GroupService group = groups.get(id);
      long sure = sureVersion(id, group);
      refusal =
          salvageMode != 0 && salvageFlags(group) != 0
              ? salvages.refound(
                  group,
                  term,
                  (salvageMode & GroupReport.KEEP_OLDER_VALUES) != 0,
                  config.limits().maxValueBytes())
              : group
                  .raft()
                  .rescue()
                  .refound(clock.nowNanos(), clock.wallMillis(), term, sure, List.of());
    }
    if (refusal == null) {
      traces.add(Trace.REFOUNDED, id, term, groups.get(id).raft().view().lastIndex());
      answers.empty(request, ClientAnswer.OK);
    } else {
      answers.error(request, "REFUSED: " + refusal);
    }
  }

  /**
   * The highest version known to be committed. A replica that missed an earlier refounding's jump
   * cannot know which versions it invalidated, so it distrusts all since its last applied jump.
   */
  private long sureVersion(long id, GroupService group) {
    boolean hasHoles = group.raft().view().firstHole() != 0; // committed entries will be truncated
    boolean isRefoundedAgain = maps.map().identity().formers().size() > 1;
    return isRefoundedAgain && group.raft().mayLackJump()
        ? group.version() - group.raft().view().appliedIndex()
        : Math.max(group.version(), hasHoles ? 0 : log.committedVersion(id));
  }

  /** The map cannot be changed yet, so this node decides from its own view. */
  private @Nullable String problemOfMapGroup(List<Integer> lost, List<Integer> damaged) {
    for (int server : lost) {
      if (server == config.node() || maps.isConnected(server)) {
        return "server " + server + " answers, so it is not lost";
      }
    }
    Configuration now = groups.get(ClusterMap.GROUP).raft().view().configuration();
    List<Integer> absent = new ArrayList<>(lost);
    absent.addAll(damaged);
    return LostMajority.survives(now.rows(), absent)
        ? "group 0 has a majority without the lost servers"
        : null;
  }

  private @Nullable String problemOfPartition(long id) {
    return LostMajority.awaitsRefounding(maps.map().assignment(id))
        ? null
        : "the map on this server does not say that group " + id + " has lost its majority";
  }
}
