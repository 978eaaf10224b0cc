package io.apexkv.http;

import io.apexkv.admin.health.GroupReadiness;
import io.apexkv.admin.health.ReplicaLag;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tracks the {@link ReplicaLag} of every replica, for {@code /v1/cluster} and the dashboard. */
final class ClusterLag {

  private record ReplicaId(int node, long boot, long group) {}

  private Map<ReplicaId, ReplicaLag> replicas = Map.of();
  private Map<Long, GroupStatus> leaders = Map.of();
  private Set<Integer> lagging = Set.of();

  /** Takes the next sample. Returns whether a node lags, which a second sample should confirm. */
  boolean update(long nowNanos, List<ClusterDescription> nodes) {
    Map<ReplicaId, ReplicaLag> before = replicas;
    replicas = new HashMap<>();
    lagging = new HashSet<>();
    leaders = GroupReadiness.leaders(nodes);
    for (ClusterDescription node : nodes) {
      for (GroupStatus group : node.groups()) {
        GroupStatus leader = leaders.get(group.group());
        if (leader == null || group.role() == ClusterDescription.Role.NO_REPLICA) {
          continue;
        }
        ReplicaId id = new ReplicaId(node.node(), node.bootCounter(), group.group());
        ReplicaLag lag = before.getOrDefault(id, new ReplicaLag());
        replicas.put(id, lag);
        lag.compare(nowNanos, group, leader.commit());
        if (!lag.hasCaughtUp() || group.leader() == 0) {
          lagging.add(node.node());
        }
      }
    }
    return !lagging.isEmpty();
  }

  boolean isLagging(int node) {
    return lagging.contains(node);
  }

  /** The committed entries that a node of the last sample has not applied. */
  long behind(ClusterDescription node) {
    return node.groups().stream()
        .filter(group -> group.role() != ClusterDescription.Role.NO_REPLICA)
        .mapToLong(
            group ->
                Math.max(0, leaders.getOrDefault(group.group(), group).commit() - group.applied()))
        .sum();
  }
}
