package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.quorum.storage.Stamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Keeps quorum write timestamps increasing after clocks were set back; runs on the leader of group
 * 0. Stored timestamps and sealed times are final, so new ones get an offset from the wall clock:
 * see {@link KeyspaceTable#stampMillis}.
 *
 * <p>It uses the median clock of a majority. So one slow clock has no effect, and one fast clock
 * cannot keep raising the offset.
 */
final class TimestampOffset {

  private TimestampOffset() {}

  /**
   * The map's keyspace table, adjusted so that new timestamps exceed all stored ones.
   *
   * @param reports by server: its recent report, or null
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
