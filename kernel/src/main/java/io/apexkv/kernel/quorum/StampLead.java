package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Lets stamps go on after clocks were set back, on the leader of group 0. Stored stamps and sealed
 * times can't be taken back. So new stamps get a lead on the clocks: see {@link
 * KeyspaceTable#stampMillis}.
 *
 * <p>It goes by the middle clock of a majority. So one clock that is behind moves nothing, and one
 * that stays ahead can't drive the lead up again and again.
 */
final class StampLead {

  private StampLead() {}

  /**
   * The map's table, with new stamps above all stored ones.
   *
   * @param reports by server: what it has said lately, or null
   */
  static KeyspaceTable next(ClusterMap map, IntFunction<@Nullable KeyspaceReport> reports) {
    KeyspaceTable table = map.keyspaces();
    List<Long> clocks = new ArrayList<>();
    long newest = 0;
    for (ServerRow server : map.servers()) {
      KeyspaceReport report = reports.apply(server.id());
      if (report != null) {
        clocks.add(report.wallMillis());
        newest = Math.max(newest, report.lead().stampAhead());
      }
    }
    if (newest == 0 || 2 * clocks.size() <= map.servers().size()) {
      return table;
    }
    Collections.sort(clocks);
    long wallMillis = clocks.get(clocks.size() / 2);
    return Stamp.isAhead(newest, table.stampMillis(wallMillis))
        ? table.withStampMillis(Stamp.millis(newest) + 1, wallMillis)
        : table;
  }
}
