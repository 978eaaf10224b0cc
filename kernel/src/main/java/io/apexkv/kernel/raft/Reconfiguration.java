package io.apexkv.kernel.raft;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.List;

/** A leader brings its group to a target, by the steps of {@link Change}. */
public final class Reconfiguration {

  /** Election timeouts for which a replica must have been fit before it is asked to lead. */
  private static final int FIT_TIMEOUTS = 64;

  private final Group group;
  private final Replicas replicas;
  private final Leadership leadership;
  private final Successors successors;
  private final RaftNode node;

  Reconfiguration(Group group, RaftNode node, Leadership leadership, Successors successors) {
    this.group = group;
    this.node = node;
    this.leadership = leadership;
    this.successors = successors;
    replicas = group.replicas();
  }

  /**
   * Does the next step, if this replica leads and one is possible now. To be called again and
   * again.
   *
   * @param target the replicas that the group shall have; the first one shall lead
   * @param shownIndex of the configuration that the cluster's map shows
   * @return whether the newest configuration is committed, and has to be reported to the map
   */
  public boolean steer(long nowNanos, long wallMillis, List<Row> target, long shownIndex) {
    Configuration now = group.view().configuration();
    if (!group.isLeader()
        || !leadership.hasCommitted()
        || now.index() > group.view().commitIndex()
        || group.leadershipTransfer().isUnderWay()) {
      return false;
    }
    Change change =
        Change.next(
            now,
            shownIndex,
            target,
            replicas.self().node(),
            server -> isCaughtUp(nowNanos, server));
    switch (change) {
      case Change.Append append -> append(nowNanos, wallMillis, append.rows());
      case Change.Resign _ -> handOver(nowNanos, successors.best(nowNanos, RoomLevel.NONE + 1));
      case Change.Prefer prefer -> handOver(nowNanos, ifFit(nowNanos, prefer.server()));
      case Change.Wait _, Change.Report _ -> {}
    }
    return change instanceof Change.Report;
  }

  /**
   * Whether the disks have room for an entry without a value. Elections keep their last room. The
   * log's budget does not count: a change may be what lets the log forget again.
   */
  public boolean hasDiskRoom(long nowNanos) {
    return group.fullDisks(nowNanos, false).isEmpty();
  }

  private void append(long nowNanos, long wallMillis, List<Row> rows) {
    Configuration next = new Configuration(group.view().lastIndex() + 1, rows);
    Check.that(
        next.mayFollow(group.view().configuration()),
        "neighbouring configurations share a voter",
        next.index());

    for (Row row : rows) {
      Check.that(
          !row.votes()
              || Configuration.ofReplica(group.view().configuration().rows(), row.replica())
                  != null,
          "a voter was a learner first",
          row.replica());
    }
    if (hasDiskRoom(nowNanos) && group.propose(nowNanos, wallMillis, Proposal.of(rows)) > 0) {
      node.listener()
          .trace(Trace.CONFIGURATION, group.view().group(), next.index(), replicas.voters().size());
    }
  }

  private void handOver(long nowNanos, @Nullable Replica to) {
    if (to != null) {
      group.leadershipTransfer().prefer(nowNanos, to);
      group.visitAgain();
    }
  }

  /** The member on a server, if it has been able to lead well for a long time; else null. */
  private @Nullable Replica ifFit(long nowNanos, int server) {
    Replica member = replicas.onNode(server);
    if (member == null) {
      return null;
    }
    if (!successors.isReady(nowNanos, member) || !hasRoom(server) || successors.isAnyDiskFull()) {
      member.health.foundUnfit(nowNanos);
    }
    long sinceNanos = member.health.fitSinceNanos();
    boolean isFit =
        nowNanos - sinceNanos >= FIT_TIMEOUTS * node.config().timing().electionTimeoutNanos();
    return isFit && successors.isClose(member) ? member : null;
  }

  private boolean isCaughtUp(long nowNanos, int server) {
    Replica member = replicas.onNode(server);
    return member == replicas.self()
        || (member != null
            && successors.works(nowNanos, member)
            && member.progress.matchIndex() > 0
            && successors.isClose(member));
  }

  // What a leader knows of other servers.

  /** Whether this replica has led for so long that it has heard every server that answers. */
  public boolean hasHeardAll(long nowNanos) {
    return nowNanos - leadership.beganNanos() >= node.config().timing().electionTimeoutNanos();
  }

  /** Whether the member on a server answers, and says that it works. */
  public boolean answers(long nowNanos, int server) {
    Replica member = replicas.onNode(server);
    return member != null && successors.works(nowNanos, member);
  }

  /** Whether that member said last that it has enough memory and disk space. */
  public boolean hasRoom(int server) {
    Replica member = replicas.onNode(server);
    return member != null
        && member.health.memoryLevel() == RoomLevel.ENOUGH
        && member.health.diskLevel() == RoomLevel.ENOUGH;
  }

  /** For how long this leader has not heard that member; 0 if there is none. */
  public long silentNanos(long nowNanos, int server) {
    Replica member = replicas.onNode(server);
    return member == null ? 0 : nowNanos - member.health.heardNanos();
  }
}
