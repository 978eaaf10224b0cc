package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.ServerRow;
import java.util.function.IntFunction;

/** Tells the leader of group 0 whether a server can go without taking a sloppy write with it. */
final class HintKeepers {

  private HintKeepers() {}

  /**
   * Whether a server may keep hints, or take some.
   *
   * @param report what it has said lately, or null
   */
  static boolean mayHaveHints(ClusterMap map, @Nullable KeyspaceReport report) {
    for (Keyspace keyspace : map.keyspaces().rows()) {
      Holding holding = report == null ? null : report.holding(keyspace.id());
      if (keyspace.settings().isSloppy() && (holding == null || !holding.steps().isRetired())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a write may depend on the hints of servers that are away. It was on W servers. So with
   * fewer away, one of those answers. If that keeps no hint, a copy has the write.
   *
   * @param reports by server: what it has said lately, or null
   */
  static boolean mayNeedAbsent(ClusterMap map, IntFunction<@Nullable KeyspaceReport> reports) {
    for (Keyspace keyspace : map.keyspaces().rows()) {
      int away = 0;
      long hints = 0;
      for (ServerRow server : map.servers()) {
        KeyspaceReport report = reports.apply(server.id());
        Holding holding = report == null ? null : report.holding(keyspace.id());
        away += holding == null ? 1 : 0;
        hints += holding == null ? 0 : holding.hints();
      }
      if (keyspace.settings().isSloppy() && (away >= keyspace.settings().write() || hints > 0)) {
        return true;
      }
    }
    return false;
  }
}
