package io.apexkv.kernel;

import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Identity;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.service.MapService;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.Refusal;
import java.util.ArrayList;
import java.util.List;

/**
 * How a node follows the cluster's map: it hosts what the map gives it, steers the groups that it
 * leads toward their targets, and refuses servers that are gone. In a cluster that was never
 * changed it moves nothing.
 */
final class Membership implements MapService.Owner {

  private static final int INCARNATION = 0x1CA2;

  private final Kernel kernel;
  private final Wal wal;
  private final Outbox outbox;
  private final RollbackGuard guard;
  private final Hosting hosting;
  private final MapKeeper keeper;
  private final Levels levels;

  /** The map as of the last flush, and its version. */
  private ClusterMap map = ClusterMap.UNKNOWN;

  private long version;
  private boolean isSettled;
  private boolean isAsFounded;
  private long tickAtNanos = TimerQueue.NONE;

  Membership(
      Kernel kernel,
      Wal wal,
      Outbox outbox,
      Transfers transfers,
      RollbackGuard guard,
      Levels levels) {
    this.kernel = kernel;
    this.wal = wal;
    this.outbox = outbox;
    this.guard = guard;
    this.levels = levels;
    hosting = new Hosting(kernel, wal, transfers);
    keeper = new MapKeeper(kernel, outbox);
  }

  /** Takes REPORT. */
  PeerReceiver reports() {
    return keeper;
  }

  @Override
  public void beginGroup(long group) {
    kernel.group(group);
  }

  @Override
  public Liveness.Seen seen() {
    return keeper;
  }

  @Override
  public List<Opinion> opinions() {
    return kernel.opinions();
  }

  @Override
  public int programLevel() {
    return levels.offered();
  }

  @Override
  public long randomBits() {
    return Streams.draw(kernel.bootId(), INCARNATION, kernel.wallMillis(), kernel.nowNanos(), 0);
  }

  /** Gossip begins. */
  void recovered(long nowNanos, long bootCounter) {
    tellGossip(kernel.service().maps());
    kernel.gossip().begin(nowNanos, bootCounter);
  }

  private void tellGossip(MapService maps) {
    List<Integer> servers = new ArrayList<>();
    for (Member member : maps.members()) {
      servers.add(member.node());
    }
    kernel.gossip().setServers(servers);
  }

  /** Whether the frames of a peer count. A server that is gone is told so. */
  boolean admits(int peer) {
    if (!map.isGone(peer) && !guard.isGone(peer)) {
      return true;
    }
    String sentence =
        "server "
            + peer
            + " has left the cluster. To use this machine again, delete its data directory and let"
            + " it join as a new server";
    outbox.refuse(kernel.config().node(), peer, 0, new Refusal(Refusal.REMOVED, sentence));
    return false;
  }

  /** Acts on a new map, and on time. Entries were applied, and the log is not staged yet. */
  void flush(long nowNanos) {
    MapService maps = kernel.service().maps();
    if (!maps.restoreProblem().isEmpty()) {
      kernel.endAs(HaltReason.WRONG_IDENTITY, maps.restoreProblem());
      return;
    }
    levels.flush(maps);
    if (maps.map().level() > levels.own()) {
      return; // this program would act on half of the map, and write it without the rest
    }
    if (maps.version() != version) {
      changed(maps);
      tickAtNanos = nowNanos;
    }
    saveIdentity();
    if (nowNanos >= tickAtNanos) {
      Timing timing = kernel.config().timing();
      tickAtNanos =
          nowNanos + (isSettled ? timing.electionTimeoutNanos() : timing.heartbeatNanos());
      tick(nowNanos, maps);
    }
    if (wal.notes().isMapCommitDurable()) {
      maps.kept(wal.notes().mapCommitIndex());
    }
    if (hosting.isPending() && wal.idle()) {
      hosting.stage(map);
    }
  }

  /**
   * With unsafe durability, a map that is not on disk may still be lost, and another one drawn. And
   * a node that reads the log of group 0 meets earlier identities than the one that it has saved.
   */
  private void saveIdentity() {
    Identity identity = map.identity();
    Identity saved = wal.notes().identity();
    boolean isNews =
        identity.lineage() != saved.lineage() || identity.succeeds(saved, kernel.config().node());
    if (identity.lineage() != 0
        && isNews
        && kernel.view(ClusterMap.GROUP).durableIndex() >= version) {
      wal.notes().belongsTo(identity);
    }
  }

  long nextDeadlineNanos() {
    return tickAtNanos;
  }

  private void changed(MapService maps) {
    ClusterMap previous = map;
    map = maps.map();
    version = maps.version();
    isSettled = map.isSettled();
    isAsFounded = map.isAsFounded();
    if (map.level() >= ClusterLevel.TWO) {
      wal.notes().atLevel2();
    }
    hosting.mapChanged();
    guard.mapChanged(map);
    tellGossip(maps);
    for (Member member : kernel.config().members()) {
      if (map.isGone(member.node())
          && !previous.isGone(member.node())
          && previous.server(member.node()) == null) {
        gone(member.node());
      }
    }
    for (ServerRow server : previous.servers()) {
      if (map.isGone(server.id())) {
        gone(server.id());
      }
    }
  }

  private void gone(int server) {
    kernel.traces().add(Trace.SERVER_GONE, ClusterMap.GROUP, server, version);
  }

  private void tick(long nowNanos, MapService maps) {
    GroupView ofMap = kernel.view(ClusterMap.GROUP);
    wal.notes().mapCommitted(Math.min(version, ofMap.durableIndex()));
    if (isAsFounded) {
      return;
    }
    GroupSet led = kernel.groups().led();
    for (int place = led.first(); place >= 0; place = led.next(place)) {
      steer(nowNanos, kernel.groups().at(place));
    }
    keeper.tick(maps);
    for (int peer : outbox.peers()) {
      admits(peer); // a server that has left may have nothing more to say
    }
  }

  private void steer(long nowNanos, Group group) {
    GroupView view = group.view();
    Assignment assignment = map.assignment(view.group());
    long shownIndex = LostMajority.shownIndex(assignment);
    if (group
        .reconfiguration()
        .steer(nowNanos, kernel.wallMillis(), assignment.target(), shownIndex)) {
      keeper.report(view.group(), view.configuration());
    }
  }
}
