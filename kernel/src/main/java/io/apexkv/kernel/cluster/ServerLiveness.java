package io.apexkv.kernel.cluster;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.raft.DiskRoom;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.Reconfiguration;
import io.apexkv.kernel.raft.RoomLevel;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.swim.Gossip;

/** The liveness and capacity of each server, as seen by the leader of group 0. */
public final class ServerLiveness implements Liveness.Seen {

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final int node;
  private final KernelClock clock;
  private final Groups groups;
  private final MapService maps;
  private final KeyspaceService keyspaces;
  private final Gossip gossip;
  private final Slabs slabs;
  private final DiskRoom disk;

  public ServerLiveness(
      int node,
      KernelClock clock,
      Groups groups,
      MapService maps,
      KeyspaceService keyspaces,
      Gossip gossip,
      Slabs slabs,
      DiskRoom disk) {
    this.node = node;
    this.clock = clock;
    this.groups = groups;
    this.maps = maps;
    this.keyspaces = keyspaces;
    this.gossip = gossip;
    this.slabs = slabs;
    this.disk = disk;
  }

  /** All servers answer the heartbeats of group 0. */
  @Override
  public Liveness of(int server) {
    if (server == node) {
      boolean hasCapacity = !slabs.isShort() && disk.level() == RoomLevel.ENOUGH;
      return hasCapacity ? Liveness.READY : Liveness.FULL;
    }
    Reconfiguration leader = groups.group(ClusterMap.GROUP).reconfiguration();
    if (leader.answers(clock.nowNanos(), server)) {
      return leader.hasRoom(server) ? Liveness.READY : Liveness.FULL;
    }
    long silentMillis = leader.silentNanos(clock.nowNanos(), server) / NANOS_PER_MILLI;
    boolean isOverdue = silentMillis >= maps.map().policy().deadAfterMillis();
    return isOverdue && !gossip.mayBeAlive(server) ? Liveness.DEAD : Liveness.SILENT;
  }

  /**
   * Whether to wait for a leaving server's hints. A dead server is awaited only while they may be a
   * write's last copy. A server outside group 0 gets no maps, and would never report completion.
   */
  @Override
  public boolean mayHaveHints(int server) {
    ServerRow row = maps.map().server(server);
    return row != null
        && row.state() == ServerRow.State.LEAVING
        && maps.map().assignment(ClusterMap.GROUP).hasServer(server)
        && keyspaces.mayHaveHints(server)
        && (of(server) != Liveness.DEAD || keyspaces.mayNeedAbsentHints());
  }
}
