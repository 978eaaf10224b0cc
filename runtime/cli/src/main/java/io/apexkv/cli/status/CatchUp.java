package io.apexkv.cli.status;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.client.core.ClusterDescription.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the nodes that lag, from samples of the cluster in quick succession. Under load a follower
 * is always a little behind. So a replica has caught up once it has applied what was committed at
 * the previous sample. If another node stops before that, writes wait for the replica.
 */
public final class CatchUp {

  private record ReplicaId(int node, long group) {}

  private final List<Integer> nodes;

  /** By group: the leader's commit index at the last sample. A follower knows only its own log. */
  private final Map<Long, Long> committed = new TreeMap<>();

  private final Set<ReplicaId> caughtUp = new HashSet<>();

  public CatchUp(List<Integer> nodes) {
    this.nodes = nodes;
  }

  /**
   * Takes the next sample, and returns whether the voters of restarted nodes have caught up.
   * Waiting does not help a node that lacks disk space.
   */
  public boolean isDone(List<ClusterDescription> serving) {
    sample(serving);
    return serving.stream()
            .filter(told -> nodes.contains(told.node()))
            .filter(
                told ->
                    Shortage.isDiskFull(told)
                        || pending(told).allMatch(group -> group.role() == Role.LEARNER))
            .count()
        == nodes.size();
  }

  /** Takes the next sample, and returns the nodes with any replica that has not caught up. */
  List<Integer> lagging(List<ClusterDescription> serving) {
    sample(serving);
    return serving.stream()
        .filter(told -> pending(told).findAny().isPresent())
        .map(ClusterDescription::node)
        .filter(nodes::contains)
        .toList();
  }

  private void sample(List<ClusterDescription> serving) {
    Map<Long, Long> targets = new TreeMap<>(committed);
    committed.clear();
    for (ClusterDescription told : serving) {
      told.groups().stream()
          .filter(group -> group.role() == Role.LEADER)
          .forEach(group -> committed.merge(group.group(), group.commit(), Math::max));
    }
    committed.forEach(targets::putIfAbsent);
    for (ClusterDescription told : serving) {
      for (GroupStatus group : told.groups()) {
        if (!group.inDoubt()
            && group.applied() >= targets.getOrDefault(group.group(), Long.MAX_VALUE)) {
          caughtUp.add(new ReplicaId(told.node(), group.group()));
        }
      }
    }
  }

  private Stream<GroupStatus> pending(ClusterDescription told) {
    return told.groups().stream()
        .filter(group -> group.role() != Role.NO_REPLICA)
        .filter(group -> !caughtUp.contains(new ReplicaId(told.node(), group.group())));
  }
}
