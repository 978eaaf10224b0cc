package io.apexkv.admin.bootstrap;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeDialer;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.node.JoinFiles;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps a cluster from outgrowing founders that could found it again. With empty directories they
 * remember nothing, and the other servers may be down. So only their options can prevent a second
 * cluster, and one founder's options suffice, because founding needs all.
 */
final class SecondClusterCheck {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private SecondClusterCheck() {}

  /**
   * Asks the members for their options.
   *
   * @param seeds are asked first, because the map's addresses may be unreachable from here
   * @throws UserMistake if a server at this address must not join yet
   */
  static void beforeJoin(
      NodeDialer dialer, List<String> seeds, ClusterId cluster, ClusterMap map, String address) {
    Map<Integer, List<String>> founders = new HashMap<>();
    ask(dialer, seeds, founders);
    ask(
        dialer,
        members(map).stream()
            .filter(row -> !founders.containsKey(row.id()))
            .map(ServerRow::address)
            .toList(),
        founders);
    if (!isConclusive(map, founders.keySet())) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "too few servers tell whether they could found a second cluster.",
          "Join again when an initial member, or most servers, can be reached from here.");
    }
    ServerRow founder = unsafeFounder(map, address, founders).orElse(null);
    if (founder != null) {
      throw new UserMistake(
          ("server %d at %s runs with --bootstrap. If the founders lost their directories, they"
                  + " would found a second cluster beside the servers that have joined.")
              .formatted(founder.id(), founder.address()),
          "Restart that server with --cluster " + cluster + ", and join again.");
    }
  }

  private static void ask(
      NodeDialer dialer, Collection<String> addresses, Map<Integer, List<String>> founders) {
    AdminClient.fanOut(addresses, at -> new AdminClient(dialer, at, TIMEOUT).tryInfo()).stream()
        .flatMap(Optional::stream)
        .forEach(
            info ->
                founders.putIfAbsent(
                    Integer.parseInt(info.get("node")), info.list("bootstrap_peers")));
  }

  /**
   * Whether these servers' answers decide. Without a founder they must be a quorum, and then the
   * cluster has outgrown its founders already.
   */
  static boolean isConclusive(ClusterMap map, Set<Integer> answered) {
    List<ServerRow> members = members(map);
    return members.stream().anyMatch(row -> row.token() == 0 && answered.contains(row.id()))
        || 2 * answered.size() > Math.min(members.size(), map.policy().copies());
  }

  /**
   * A member that could found a second cluster, if this join grows the cluster beyond its list. A
   * founder's successor at another address counts only if such servers could keep a partition
   * alive.
   *
   * @param founders the {@link NodeSettings#bootstrapPeers} of each member that has answered
   */
  static Optional<ServerRow> unsafeFounder(
      ClusterMap map, String address, Map<Integer, List<String>> founders) {
    List<ServerRow> members = members(map);
    if (members.stream().anyMatch(row -> row.address().equals(address))) {
      return Optional.empty(); // an interrupted join
    }
    for (ServerRow member : members) {
      List<String> listed = founders.getOrDefault(member.id(), List.of());
      List<ServerRow> inside =
          members.stream()
              .filter(row -> row.equals(member) || listed.contains(row.address()))
              .toList();
      boolean mayFound =
          !listed.isEmpty()
              && inside.stream()
                  .allMatch(row -> founders.getOrDefault(row.id(), listed).size() == listed.size());
      int outside = members.size() - inside.size() + 1;
      if (mayFound
          && !listed.contains(address)
          && (members.size() >= listed.size()
              || 2 * outside >= Math.min(listed.size(), map.policy().copies()))) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  private static List<ServerRow> members(ClusterMap map) {
    return map.servers().stream().filter(ServerRow::isMember).toList();
  }

  /** Refuses a sole founder whose options could found its grown cluster again. */
  static void beforeStart(NodeSettings settings, Superblock stored) throws StartRefused {
    boolean hasChanged =
        JoinFiles.isComplete(settings.dataDirectory())
            || stored.voters().stream().anyMatch(one -> one.cameLater() && !one.isGone());
    if (hasChanged && settings.bootstrapPeers().size() == 1) {
      throw new StartRefused(
          "this node's cluster has grown. If the node lost its directory, --bootstrap would found a"
              + " second cluster.",
          "Add --cluster " + stored.cluster() + ".");
    }
  }
}
