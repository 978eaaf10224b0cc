package io.apexkv.admin.health;

import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.ring.Rebalancer;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.Optional;

/**
 * Whether a Raft group lacks a vote that a starting node will supply. Until the node votes,
 * stopping another server can cost the quorum. A group with all its voters needs neither a learner
 * nor a replica that moves for balance.
 *
 * @param isFirstBoot whether the server is new, and so may be a replacement
 */
record VoteReadiness(int node, boolean isFirstBoot, MapReport report) {

  /** The reason, which completes "This node ..."; empty if no vote is missing. */
  Optional<String> missingVote() {
    ServerRow own = report.map().server(node);
    if (own == null) {
      return Optional.of("is not in its cluster map yet");
    }
    return report.map().assignments().stream()
        .filter(group -> own.isMember() && !votes(group.reported(), node))
        .filter(group -> mayGetVote(group) && lacksVoters(group))
        .map(group -> "has no vote in group " + group.group() + " yet")
        .findFirst();
  }

  private boolean mayGetVote(Assignment group) {
    Row planned = Configuration.onServer(group.target(), node);
    if (planned != null && planned.votes()) {
      return true;
    }
    return (isFirstBoot || liveMembers() <= report.map().policy().copies())
        && !Rebalancer.isPaused(report.map(), id -> isLive(id) ? Liveness.READY : Liveness.SILENT);
  }

  private boolean lacksVoters(Assignment group) {
    ClusterMap map = report.map();
    int copies =
        group.group() == ClusterMap.GROUP
            ? ClusterMap.Policy.DEFAULT_COPIES
            : map.policy().copies();
    long possible = Math.min(copies, liveMembers());
    long wanted =
        Math.max(possible - 1 + possible % 2, group.target().stream().filter(Row::votes).count());
    // In a joint configuration, the old voters still decide too.
    boolean isJoint = group.reported().isJoint();
    return group.reported().rows().stream()
            .filter(row -> isJoint ? row.votedBefore() : row.votes())
            .map(row -> map.server(row.server()))
            .filter(server -> server != null && server.state() != ServerRow.State.LOST)
            .count()
        < wanted;
  }

  private static boolean votes(Configuration configuration, int server) {
    Row row = configuration.onServer(server);
    return row != null && (configuration.isJoint() ? row.votedBefore() : row.votes());
  }

  private long liveMembers() {
    return report.map().servers().stream()
        .filter(row -> row.isMember() && isLive(row.id()))
        .count();
  }

  private boolean isLive(int server) {
    return server == node || server == report.mapLeader() || report.connected().contains(server);
  }
}
