package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.ServerRow;
import java.util.function.IntFunction;

/**
 * Checks, for the leader of group 0, whether removing a server could lose a hinted (sloppy) write.
 */
final class PendingHints {

  private PendingHints() {}

  /**
   * Whether a server may hold or accept hints.
   *
   * @param report its recent report, or null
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
   * Whether a write may depend on hints of unreachable servers. It reached W servers, so with fewer
   * down, one of them reports. If that server has no hint, a copy has the write.
   *
   * @param reports by server: its recent report, or null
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
