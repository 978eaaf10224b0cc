package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.map.ServerRow;
import java.util.function.IntFunction;

/**
 * Decides when the names of dropped keyspaces are free, on the leader of group 0. Clients know only
 * names. A server that has not heard of a drop would take their writes for the old keyspace.
 */
final class DroppedNames {

  /** How many keyspaces were ever dropped, and the version of the first map here that said so. */
  private int drops;

  private long version;

  void follow(KeyspaceTable table, long mapVersion) {
    if (table.highest() - table.rows().size() != drops) {
      drops = table.highest() - table.rows().size();
      version = mapVersion;
    }
  }

  /**
   * Whether every server knows of all drops, also after a crash.
   *
   * @param reports by server: what it has said lately, or null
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
