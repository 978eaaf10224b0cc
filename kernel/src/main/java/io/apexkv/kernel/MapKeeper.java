package io.apexkv.kernel;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Reconfiguration;
import io.apexkv.kernel.ring.Rebalancer;
import io.apexkv.kernel.service.MapService;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;

/**
 * What the leader of group 0 does for the map by itself: it takes in what the leaders of all groups
 * report, and lets the {@link Rebalancer} mend what is wrong.
 */
final class MapKeeper implements PeerReceiver, Liveness.Seen {

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Kernel kernel;
  private final Outbox outbox;

  /** By group: the newest configuration that was reported since the last tick. */
  private final LongMap<Configuration> reports = new LongMap<>();

  MapKeeper(Kernel kernel, Outbox outbox) {
    this.kernel = kernel;
    this.outbox = outbox;
  }

  /** Tells the leader of group 0 a committed configuration. The caller repeats it if it is lost. */
  void report(long group, Configuration configuration) {
    int node = kernel.config().node();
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
    if (group < 0 || group > kernel.config().groups()) {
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

  /** Writes the next map, if this node leads group 0 and there is news. */
  void tick(MapService maps) {
    if (!mapGroup().isLeader()) {
      reports.clear(); // much later one could undo a refounding
    }
    if (!maps.isIdleLeader()) {
      return;
    }
    ClusterMap next = maps.map();
    for (int i = reports.first(); i >= 0; i = reports.next(i)) {
      Assignment assignment = next.assignment(reports.keyAt(i));
      if (reports.valueAt(i).index() > LostMajority.shownIndex(assignment)) {
        next = next.with(assignment.withReported(reports.valueAt(i)));
      }
    }
    reports.clear();
    next = kernel.service().keyspaces().plan(Rebalancer.next(next, this), this);
    if (!next.equals(maps.map())) {
      maps.write(next);
    }
  }

  /** How a server seems to this leader. All servers answer the heartbeats of group 0. */
  @Override
  public Liveness of(int server) {
    if (server == kernel.config().node()) {
      return kernel.hasRoom() ? Liveness.READY : Liveness.FULL;
    }
    Reconfiguration leader = mapGroup().reconfiguration();
    if (leader.answers(kernel.nowNanos(), server)) {
      return leader.hasRoom(server) ? Liveness.READY : Liveness.FULL;
    }
    long silentMillis = leader.silentNanos(kernel.nowNanos(), server) / NANOS_PER_MILLI;
    boolean isOverdue = silentMillis >= kernel.map().policy().deadAfterMillis();
    return isOverdue && !kernel.gossip().mayBeAlive(server) ? Liveness.DEAD : Liveness.SILENT;
  }

  /**
   * A server that leaves is waited for, unless it is dead or lost. Nor is one that has left group 0
   * while it was dead: it gets no more maps, and so it would never say that it is done.
   */
  @Override
  public boolean mayHaveHints(int server) {
    ServerRow row = kernel.map().server(server);
    return row != null
        && row.state() == ServerRow.State.LEAVING
        && of(server) != Liveness.DEAD
        && kernel.map().assignment(ClusterMap.GROUP).hasServer(server)
        && kernel.service().keyspaces().mayHaveHints(server);
  }

  private Group mapGroup() {
    return kernel.groups().group(ClusterMap.GROUP);
  }
}
