package io.apexkv.admin.health;

import io.apexkv.admin.AdminClient;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Finds a grown cluster whose founders could found it again. Joins can't lead there, but changed
 * options or an upgrade can. Refusing to start a founder would cost a replica, and prevent nothing.
 */
final class Founders {

  private Founders() {}

  /**
   * @param lists the bootstrap peers of each member that has answered
   */
  static boolean mayFoundAgain(List<ServerRow> members, Map<Integer, List<String>> lists) {
    for (List<String> listed : lists.values()) {
      int size = listed.size();
      boolean allListedAgree =
          members.stream()
              .filter(row -> listed.contains(row.address()))
              .allMatch(row -> lists.getOrDefault(row.id(), List.of()).size() == size);
      long agreeing = lists.values().stream().filter(other -> other.size() == size).count();
      if (size > 0 && size < members.size() && allListedAgree && agreeing >= size) {
        return true;
      }
    }
    return false;
  }

  /** Asks the nodes only if the cluster has been changed. */
  static boolean mayFoundAgain(ClusterView view, Function<String, AdminClient> clients) {
    ClusterMap map = view.map();
    return map != null
        && mayFoundAgain(
            map.servers().stream().filter(ServerRow::isMember).toList(),
            view.status(clients).bootstrapPeers());
  }
}
