package io.apexkv.kernel.cluster;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.superblock.Life;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;

/**
 * Makes and drops this server's replicas, as the cluster's map says. Each step waits until the one
 * before is durable, so after a crash the same steps go on:
 *
 * <pre>
 * has a replica   the map has ended it                -> logs that, and the group is vacant
 * vacant          snapshot files are left             -> deletes them
 *                 the map wants a replica with a new id -> logs that
 *                 the log says so                     -> has that replica, empty
 * </pre>
 */
public final class Hosting {

  private final Config config;
  private final TraceQueue traces;
  private final Groups groups;
  private final GroupFactory maker;
  private final Snapshots snapshots;
  private final Wal wal;
  private final Transfers transfers;

  /** Whether some group may need a step. */
  private boolean isPending = true;

  public Hosting(
      Config config,
      TraceQueue traces,
      Groups groups,
      GroupFactory maker,
      Wal wal,
      Snapshots snapshots,
      Transfers transfers) {
    this.config = config;
    this.traces = traces;
    this.groups = groups;
    this.maker = maker;
    this.wal = wal;
    this.snapshots = snapshots;
    this.transfers = transfers;
  }

  void mapChanged() {
    isPending = true;
  }

  boolean isPending() {
    return isPending;
  }

  /** Does the next step for each group. The log is idle, and nothing is staged yet. */
  void stage(ClusterMap map) {
    isPending = false;
    for (int id = 1; id <= config.groups(); id++) {
      Group group = groups.group(id);
      isPending |= group.view().replica() == 0 ? fill(group, map) : keep(group, map);
    }
  }

  /** Returns whether more steps follow. */
  private boolean keep(Group group, ClusterMap map) {
    long id = group.view().group();
    long replica = group.view().replica();
    if (!map.hasEnded(id, replica)) {
      return false;
    }
    GroupView view = group.view();
    // Term and vote outlive the replica, and only what is durable of them is taken over.
    boolean isSaved = view.term() == view.durableTerm() && view.votedFor() == view.durableVote();
    if (isSaved && wal.beginLife(id, Life.after(replica))) {
      maker.vacate(group);
      traces.add(Trace.REPLICA_DROPPED, id, replica, 0);
    }
    return true;
  }

  /** Returns whether more steps follow. */
  private boolean fill(Group group, ClusterMap map) {
    long id = group.view().group();
    long logged = Life.replica(wal.life(id), 0);
    if (logged != 0) {
      group.become(logged);
      traces.add(Trace.REPLICA_CREATED, id, logged, 0);
      return true; // the map may have ended it meanwhile
    }
    if (transfers.isWriting() || !snapshots.discard(id)) {
      return true;
    }
    Row wanted =
        map.partitions().isEmpty()
            ? null
            : Configuration.onServer(map.assignment(id).target(), config.node());
    if (wanted == null || Life.of(wanted.replica()) <= wal.life(id)) {
      return false;
    }
    wal.beginLife(id, Life.of(wanted.replica()));
    return true;
  }

  void audit(ClusterMap map) {
    for (int id = 1; id <= config.groups() && !isPending; id++) {
      long replica = groups.group(id).view().replica();
      Check.that(
          replica == 0 || !map.hasEnded(id, replica), "a replica that has ended gets dropped", id);
    }
  }
}
