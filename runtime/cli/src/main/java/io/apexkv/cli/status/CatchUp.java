package io.apexkv.cli.status;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Whether restarted nodes have caught up. If the next node stops before that, writes wait for them.
 * Under load the goal moves, so each look is compared with the one before.
 */
public final class CatchUp {

  private final List<Integer> nodes;

  /** By group: the highest commit index of earlier looks. */
  private final Map<Long, Long> committed = new TreeMap<>();

  public CatchUp(List<Integer> nodes) {
    this.nodes = nodes;
  }

  /** Takes the next look at the nodes that serve. */
  public boolean isDone(List<ClusterDescription> serving) {
    long caughtUp =
        serving.stream().filter(told -> nodes.contains(told.node()) && hasCaughtUp(told)).count();
    for (ClusterDescription told : serving) {
      told.groups().forEach(group -> committed.merge(group.group(), group.commit(), Math::max));
    }
    return caughtUp == nodes.size();
  }

  /** Waiting does not help a node that lacks memory or disk space. */
  private boolean hasCaughtUp(ClusterDescription told) {
    return Shortage.isDiskFull(told)
        || told.groups().stream().anyMatch(GroupStatus::stalled)
        || told.groups().stream()
            .filter(group -> group.role() != Role.NO_REPLICA && group.role() != Role.LEARNER)
            .allMatch(
                group -> group.applied() >= committed.getOrDefault(group.group(), Long.MAX_VALUE));
  }
}
