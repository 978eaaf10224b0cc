package io.apexkv.tools.chaos;

import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Table;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.ring.Shares;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * How many replicas a server has, and its fair share.
 *
 * @param share in the unit of {@link Shares}
 */
record ServerShare(int server, long replicas, long share) {

  /** All servers of a map, by the configurations that the groups have reported. */
  static List<ServerShare> of(ClusterMap map) {
    Shares shares = Shares.of(map, server -> Liveness.READY);
    List<ServerShare> all = new ArrayList<>();
    for (ServerRow row : map.servers()) {
      long replicas =
          map.partitions().stream()
              .filter(one -> one.reported().onServer(row.id()) != null)
              .count();
      all.add(new ServerShare(row.id(), replicas, shares.ofServer(row.id())));
    }
    return all;
  }

  boolean isFair() {
    return Math.abs(replicas * Shares.ONE - share) < Shares.ONE;
  }

  double shareInReplicas() {
    return (double) share / Shares.ONE;
  }

  Facts facts() {
    return new Facts()
        .add("server", server)
        .add("replicas", replicas)
        .add("share", shareInReplicas());
  }

  static Table table(List<ServerShare> servers) {
    Table table = new Table().right("SERVER").right("REPLICAS").right("SHARE");
    for (ServerShare one : servers) {
      String share = String.format(Locale.ROOT, "%.1f", one.shareInReplicas());
      table.row(Integer.toString(one.server), Long.toString(one.replicas), share);
    }
    return table;
  }
}
