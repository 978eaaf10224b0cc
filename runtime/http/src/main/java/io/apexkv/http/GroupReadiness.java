package io.apexkv.http;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Judges a node's groups from descriptions. Only what is wrong with this node counts. What is wrong
 * with a group everywhere would take all nodes from their clients, also for the other groups.
 */
final class GroupReadiness {

  /**
   * @param obstacle why the node is not ready, as the rest of "This node ..."; null if it is ready
   * @param leaderless the groups for which no server names itself as the leader
   */
  record Verdict(@Nullable String obstacle, List<Long> leaderless) {
    static Verdict no(String obstacle) {
      return new Verdict(obstacle, List.of());
    }
  }

  private final Map<Long, ReplicaLag> lags = new HashMap<>();

  /** From then on a learner is a replica that moves here, and others serve its group meanwhile. */
  private boolean wasReady;

  /**
   * @param others what the leaders said just before; all servers if one of the leaders is unknown
   */
  Verdict judge(long nowNanos, ClusterDescription own, List<ClusterDescription> others) {
    return judge(nowNanos, own, leaders(others));
  }

  /**
   * The same.
   *
   * @param leaders by group: what its leader said just before
   */
  Verdict judge(long nowNanos, ClusterDescription own, Map<Long, GroupStatus> leaders) {
    List<Long> leaderless = new ArrayList<>();
    String first = null;
    for (GroupStatus group : own.groups()) {
      GroupStatus leader = group.role() == Role.LEADER ? group : leaders.get(group.group());
      leader = leader != null && leader.term() >= group.term() ? leader : null;
      if (group.leader() == 0 && leader == null) {
        leaderless.add(group.group());
      } else {
        String obstacle = obstacle(nowNanos, group, leader, ClusterSurvey.isDiskFull(own));
        first = first == null ? obstacle : first;
      }
    }
    if (leaderless.size() == own.groups().size()) {
      lags.clear();
      return Verdict.no(
          "knows no leader of group 1" + (leaderless.size() > 1 ? " or any other" : ""));
    }
    wasReady |= first == null;
    return new Verdict(first, leaderless);
  }

  /** Whether a replica has to show that it has caught up. */
  boolean isBehind(long group) {
    ReplicaLag lag = lags.get(group);
    return lag == null || !lag.hasCaughtUp();
  }

  static Map<Long, GroupStatus> leaders(List<ClusterDescription> servers) {
    Map<Long, GroupStatus> leaders = new HashMap<>();
    for (ClusterDescription server : servers) {
      for (GroupStatus group : server.groups()) {
        if (group.role() == Role.LEADER) {
          leaders.merge(group.group(), group, (a, b) -> a.term() > b.term() ? a : b);
        }
      }
    }
    return leaders;
  }

  /**
   * @param leader null if it did not answer
   */
  private @Nullable String obstacle(
      long nowNanos, GroupStatus group, @Nullable GroupStatus leader, boolean isDiskFull) {
    ReplicaLag lag = lags.computeIfAbsent(group.group(), _ -> new ReplicaLag());
    boolean isFull = isDiskFull || group.stalled(); // often on all nodes, and deletes must get in
    if (group.role() == Role.NO_REPLICA || (wasReady && group.role() == Role.LEARNER)) {
      lag.excuse();
      return null;
    }
    if (group.leader() == 0) {
      lag.loseTouch();
      return "knows no leader of group " + group.group() + ", though it has one";
    }
    if (isFull) {
      lag.excuse();
    } else if (leader != null) {
      lag.compare(nowNanos, group, leader.commit());
    }
    if (lag.hasCaughtUp()) {
      return null;
    }
    return "has not caught up in group %s: %s"
        .formatted(
            group.group(),
            leader == null
                ? "its leader does not answer"
                : "it has applied " + group.applied() + " of " + leader.commit() + " entries");
  }
}
