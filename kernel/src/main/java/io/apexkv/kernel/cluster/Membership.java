package io.apexkv.kernel.cluster;

import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.swim.Gossip;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the cluster map to this node: hosts the assigned replicas, moves the groups that it leads
 * toward their targets, and rejects removed servers. In a cluster that was never changed it moves
 * only leaders.
 */
public final class Membership {

  private final Config config;
  private final Groups groups;
  private final MapService maps;
  private final UserService users;
  private final Gossip gossip;
  private final Wal wal;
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

  public Membership(
      Config config,
      Groups groups,
      Wal wal,
      MapService maps,
      UserService users,
      Gossip gossip,
      RollbackGuard guard,
      Levels levels,
      Hosting hosting,
      MapKeeper keeper) {
    this.config = config;
    this.groups = groups;
    this.wal = wal;
    this.maps = maps;
    this.users = users;
    this.gossip = gossip;
    this.guard = guard;
    this.levels = levels;
    this.hosting = hosting;
    this.keeper = keeper;
  }

  /** Gossip begins. */
  public void recovered(long nowNanos, long bootCounter) {
    hurryFirstMap(nowNanos);
    users.fence().restore(wal.notes().fenceIndex());
    users.recovered(
        Math.max(wal.notes().mapCommitIndex(), wal.notes().restrictionIndex()),
        wal.notes().isAccessRestricted(),
        wal.notes().isAccessOpen());
    updateGossip();
    gossip.begin(nowNanos, bootCounter);
  }

  /** So a new cluster usually has its identity before a partition has a leader. */
  private void hurryFirstMap(long nowNanos) {
    groups.hurry(nowNanos, ClusterMap.GROUP);
  }

  /** Call it before anything is staged in the log. */
  public void saveFence() {
    wal.notes().saveFence(users.fence().peerMinIndex());
  }

  private void updateGossip() {
    List<Integer> servers = new ArrayList<>();
    for (Member member : maps.members()) {
      servers.add(member.node());
    }
    gossip.setServers(servers);
  }

  /**
   * Why this node must halt; empty if it may {@link #flush}. A program that knows only half of the
   * map would write it without the rest.
   */
  public String problem() {
    return maps.restoreProblem().isEmpty() ? levels.problem(maps.map()) : maps.restoreProblem();
  }

  /** Acts on a new map, and on time. Entries were applied, and the log is not staged yet. */
  public void flush(long nowNanos) {
    if (levels.takeNewPeer()) {
      hurryFirstMap(nowNanos);
    }
    // before a later commit index is saved
    wal.notes().restrictsAccess(users.isAccessRestricted(), users.accessIndex());
    wal.notes().opensAccess(users.isAccessOpen());
    int level = levels.due(maps.map(), wal.notes().level());
    maps.expectLevel(level, levels.offered());
    if (level > maps.map().level() || maps.map().incarnation() == 0) {
      keeper.raiseLevel(level);
    }
    if (maps.version() != version) {
      if (maps.map().servers().size() == 1) {
        for (int group = 1; group <= config.groups(); group++) {
          groups.hurry(nowNanos, group); // a sole server's first elections wait only for the map
        }
      }
      changed();
      tickAtNanos = nowNanos;
    }
    saveIdentity();
    if (users.version() > 0) {
      wal.notes().hasUsers();
      noteCommitted(users.version());
    }
    if (nowNanos >= tickAtNanos) {
      Timing timing = config.timing();
      tickAtNanos =
          nowNanos + (isSettled ? timing.electionTimeoutNanos() : timing.heartbeatNanos());
      tick(nowNanos);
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
    ClusterIdentity identity = map.identity();
    ClusterIdentity saved = wal.notes().identity();
    boolean isNews =
        identity.lineage() != saved.lineage() || identity.succeeds(saved, config.node());
    if (identity.lineage() != 0
        && isNews
        && groups.group(ClusterMap.GROUP).view().durableIndex() >= version) {
      wal.notes().belongsTo(identity);
    }
  }

  public long nextDeadlineNanos() {
    return tickAtNanos;
  }

  private void changed() {
    map = maps.map();
    version = maps.version();
    isSettled = map.isSettled();
    isAsFounded = map.isAsFounded();
    wal.notes().riseTo(map.level());
    hosting.mapChanged();
    guard.mapChanged(map, version);
    updateGossip();
  }

  /** Persists a commit index of group 0, so that a restart recovers the entry without a leader. */
  private void noteCommitted(long index) {
    GroupView ofMap = groups.group(ClusterMap.GROUP).view();
    long committed = Math.min(index, ofMap.durableIndex());
    if (committed > wal.notes().mapCommitIndex()) {
      wal.notes().mapCommitted(committed, ofMap.termAt(committed));
    }
  }

  private void tick(long nowNanos) {
    noteCommitted(version);
    if (isAsFounded) {
      keeper.balanceFoundersLeaders(nowNanos, map);
      return;
    }
    keeper.steer(nowNanos, map);
    keeper.tick();
    guard.tellGoneServers();
  }

  /** Checks what is cached of the map, and the hosted replicas. */
  public void audit() {
    Check.that(
        version == 0 || (isSettled == map.isSettled() && isAsFounded == map.isAsFounded()),
        "the cached facts are those of the followed map",
        version);
    hosting.audit(map);
  }
}
