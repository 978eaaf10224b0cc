package io.apexkv.admin.health;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The readiness check for a node's Raft groups. Only problems local to this node count. A group
 * that is down everywhere would otherwise take all nodes out of service, even for healthy groups.
 */
public final class GroupReadiness {

  /**
   * @param notReadyReason completes "This node ..."; null if the node is ready
   * @param leaderless the groups for which no server claims leadership
   */
  public record Verdict(@Nullable String notReadyReason, List<Long> leaderless) {
    static Verdict notReady(String notReadyReason) {
      return new Verdict(notReadyReason, List.of());
    }
  }

  private final Map<Long, ReplicaLag> lags = new HashMap<>();

  /** Once the node was ready, a learner is a replica moving here, and others serve its group. */
  private boolean wasReady;

  /**
   * @param leaders each group's status, freshly reported by its leader
   */
  public Verdict evaluate(long nowNanos, ClusterDescription own, Map<Long, GroupStatus> leaders) {
    List<Long> leaderless = new ArrayList<>();
    String first = null;
    for (GroupStatus group : own.groups()) {
      GroupStatus leader = group.role() == Role.LEADER ? group : leaders.get(group.group());
      leader = leader != null && leader.term() >= group.term() ? leader : null;
      if (group.leader() == 0 && leader == null) {
        leaderless.add(group.group());
      } else {
        String notReadyReason = notReadyReason(nowNanos, group, leader, Shortage.isDiskFull(own));
        first = first == null ? notReadyReason : first;
      }
    }
    if (leaderless.size() == own.groups().size()) {
      lags.clear();
      return Verdict.notReady(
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

  public static Map<Long, GroupStatus> leaders(List<ClusterDescription> servers) {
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
  private @Nullable String notReadyReason(
      long nowNanos, GroupStatus group, @Nullable GroupStatus leader, boolean isDiskFull) {
    ReplicaLag lag = lags.computeIfAbsent(group.group(), _ -> new ReplicaLag());
    // Often all nodes are full, and deletions must get in. But a rolling restart must wait for a
    // node whose disk can't take the data.
    boolean isFull = isDiskFull && wasReady;
    if (group.role() == Role.NO_REPLICA || (wasReady && group.role() == Role.LEARNER)) {
      lag.exempt();
      return null;
    }
    if (group.leader() == 0) {
      lag.leaderLost();
      return "knows no leader of group " + group.group() + ", though it has one";
    }
    if (isFull) {
      lag.exempt();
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
