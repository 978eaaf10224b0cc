package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.map.ServerRow;
import java.util.function.IntFunction;

/**
 * Decides, on the leader of group 0, when a dropped keyspace's name may be reused. Clients know
 * only names, so a server that missed the drop would write to the old keyspace.
 */
final class DroppedKeyspaceNames {

  /** How many keyspaces were ever dropped, and the first map version seen with that count. */
  private int drops;

  private long version;

  void follow(KeyspaceTable table, long mapVersion) {
    if (table.highest() - table.rows().size() != drops) {
      drops = table.highest() - table.rows().size();
      version = mapVersion;
    }
  }

  /**
   * Whether every server durably knows of all drops.
   *
   * @param reports by server: its recent report, or null
   */
  boolean areFree(ClusterMap map, IntFunction<@Nullable KeyspaceReport> reports) {
    for (ServerRow server : map.servers()) {
      KeyspaceReport report = reports.apply(server.id());
      if (server.state() != ServerRow.State.LOST
          && (report == null || report.keptMapVersion() < version)) {
        return false;
      }
    }
    return drops == map.keyspaces().highest() - map.keyspaces().rows().size();
  }
}
