package io.apexkv.admin.health;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.Configuration;
import java.util.Collection;
import java.util.List;

/**
 * Which nodes are a majority of each group, as far as a command can know it. The map may be one
 * step behind a group's own log.
 *
 * @param members nodes that the cluster has
 * @param map null if the cluster was never changed, or no node tells: then all vote in all groups
 */
public record Quorums(int members, @Nullable ClusterMap map) {

  /** All of so many nodes vote in all groups. */
  public static Quorums ofAll(int members) {
    return new Quorums(members, null);
  }

  /** Whether some nodes are a majority of a group; of both kinds of votes if it is joint. */
  boolean isMajority(long group, Collection<Integer> nodes) {
    if (map == null) {
      return 2 * nodes.size() > members;
    }
    Configuration configuration = map.assignment(group).reported();
    List<Configuration.Row> rows = configuration.rows();
    return isMajority(rows.stream().filter(Configuration.Row::votes).toList(), nodes)
        && (!configuration.isJoint()
            || isMajority(rows.stream().filter(Configuration.Row::votedBefore).toList(), nodes));
  }

  private static boolean isMajority(List<Configuration.Row> voters, Collection<Integer> nodes) {
    return 2 * voters.stream().filter(row -> nodes.contains(row.server())).count() > voters.size();
  }

  /** Whether some nodes are a majority of every group that holds keys. */
  public boolean isMajorityOfAll(Collection<Integer> nodes) {
    return map == null
        ? isMajority(1, nodes)
        : map.partitions().stream().allMatch(one -> isMajority(one.group(), nodes));
  }

  /** Whether a node has a vote in a group from now on. */
  public boolean votes(long group, int node) {
    if (map == null) {
      return true;
    }
    Configuration.Row row = map.assignment(group).reported().onServer(node);
    return row != null && row.votes();
  }

  /** Whether a node was declared lost, and is still in the map. */
  boolean isLost(int node) {
    ServerRow row = map == null ? null : map.server(node);
    return row != null && row.state() == ServerRow.State.LOST;
  }

  /** Whether a node has left for good, or was declared lost. It must not be started again. */
  public boolean isOut(int node) {
    return isLost(node) || (map != null && map.isGone(node));
  }
}
