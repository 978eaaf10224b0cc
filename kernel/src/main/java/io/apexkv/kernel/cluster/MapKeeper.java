package io.apexkv.kernel.cluster;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.Reconfiguration;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.ring.Rebalancer;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reconciles Raft groups with the cluster map. Each leader moves its group toward the map's target,
 * and reports its configuration. The leader of group 0 records the reports, runs the {@link
 * Rebalancer}, and raises the cluster's level.
 */
public final class MapKeeper implements PeerReceiver {

  private final Config config;
  private final KernelClock clock;
  private final Groups groups;
  private final MapService maps;
  private final KeyspaceService keyspaces;
  private final Liveness.Seen seen;
  private final Outbox outbox;

  /** By group: the newest configuration that was reported since the last tick. */
  private final LongMap<Configuration> reports = new LongMap<>();

  public MapKeeper(
      Config config,
      KernelClock clock,
      Groups groups,
      Outbox outbox,
      MapService maps,
      KeyspaceService keyspaces,
      Liveness.Seen seen) {
    this.config = config;
    this.clock = clock;
    this.groups = groups;
    this.outbox = outbox;
    this.maps = maps;
    this.keyspaces = keyspaces;
    this.seen = seen;
  }

  /**
   * Reports a committed configuration to the leader of group 0. The caller retries if it is lost.
   */
  private void report(long group, Configuration configuration) {
    int node = config.node();
    int leader = mapGroup().leaderNode();
    if (leader == node) {
      take(group, configuration);
      return;
    }
    int bytes = Long.BYTES + configuration.bytes();
    int body = outbox.begin(leader, PeerFrame.REPORT, 0, node, leader, 0, bytes);
    if (body >= 0) {
      outbox.buffer().putLong(body, group);
      configuration.encode(outbox.buffer(), body + Long.BYTES);
      outbox.end(bytes);
    }
  }

  /** Takes REPORT. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    int body = offset + PeerFrame.HEADER_BYTES;
    int bytes = length - PeerFrame.HEADER_BYTES - Long.BYTES;
    Configuration configuration = Configuration.decode(buffer, body + Long.BYTES, bytes);
    if (configuration == null || configuration.bytes() != bytes || configuration.rows().isEmpty()) {
      return FrameError.BODY;
    }
    long group = buffer.getLong(body);
    if (group < 0 || group > config.groups()) {
      return FrameError.GROUP;
    }
    take(group, configuration);
    return null;
  }

  private void take(long group, Configuration configuration) {
    Configuration known = reports.get(group);
    if (known == null || known.index() < configuration.index()) {
      reports.put(group, configuration);
    }
  }

  /** Writes the next map, if this node leads group 0 and anything has changed. */
  void tick() {
    if (!mapGroup().isLeader()) {
      reports.clear(); // a stale report could undo a refounding
    }
    if (!maps.isIdleLeader()) {
      return;
    }
    ClusterMap next = maps.map();
    for (int i = reports.first(); i >= 0; i = reports.next(i)) {
      Assignment assignment = next.assignment(reports.keyAt(i));
      if (isNews(next, assignment, reports.valueAt(i))) {
        next = next.with(assignment.withReported(reports.valueAt(i)));
      }
    }
    reports.clear();
    next = keyspaces.plan(Rebalancer.next(next, seen), seen);
    if (!next.equals(maps.map())) {
      maps.write(next);
    }
  }

  /** A leader that has not yet noticed the loss of its majority must not call off a refounding. */
  private static boolean isNews(ClusterMap map, Assignment assignment, Configuration reported) {
    if (!LostMajority.awaitsRefounding(assignment)) {
      return reported.index() > assignment.reported().index();
    }
    List<Integer> gone = new ArrayList<>();
    for (Configuration.Row row : reported.rows()) {
      if (map.isGone(row.server())) {
        gone.add(row.server());
      }
    }
    return LostMajority.survives(reported.rows(), gone);
  }

  /** If this node leads group 0, it writes a map that has this level and an identity. */
  void raiseLevel(int level) {
    if (maps.isIdleLeader()) {
      ClusterMap risen = maps.map().withLevel(level);
      maps.write(risen.incarnation() == 0 ? maps.founded(risen) : risen);
    }
  }

  /** Moves the groups that this node leads toward their targets, and reports how far they are. */
  void steer(long nowNanos, ClusterMap map) {
    GroupSet led = groups.led();
    for (int place = led.first(); place >= 0; place = led.next(place)) {
      GroupView view = groups.at(place).view();
      Reconfiguration change = groups.at(place).reconfiguration();
      Assignment assignment = map.assignment(view.group());
      long shownIndex = LostMajority.shownIndex(assignment);
      if (change.steer(nowNanos, clock.wallMillis(), assignment.target(), shownIndex)) {
        report(view.group(), view.configuration());
      }
    }
  }

  /**
   * Transfers leadership of each partition that this node leads to its planned leader. The
   * founders' map already spreads them evenly, so it needs no rebalancing. A cluster with one
   * partition has nothing to balance.
   */
  void balanceFoundersLeaders(long nowNanos, ClusterMap map) {
    if (config.groups() == 1) {
      return;
    }
    GroupSet led = groups.led();
    for (int place = led.first(); place >= 0; place = led.next(place)) {
      Group group = groups.at(place);
      if (group.view().group() != ClusterMap.GROUP) {
        Assignment plan = map.assignment(group.view().group());
        group
            .reconfiguration()
            .steer(nowNanos, clock.wallMillis(), plan.target(), plan.reported().index());
      }
    }
  }

  private Group mapGroup() {
    return groups.group(ClusterMap.GROUP);
  }
}
