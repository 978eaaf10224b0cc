package io.apexkv.http;

import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.quorum.storage.Stamp;
import java.util.List;

/**
 * What one node says about quorum keyspaces.
 *
 * @param keyspaces those in its map
 */
record NodeKeyspaces(int node, List<Keyspace> keyspaces, KeyspaceReport report) {

  /** No tombstone of a holding is older than this; 0 if it has none. */
  long oldestTombstoneMillis(Holding holding) {
    return holding.oldestTombstone() == 0
        ? 0
        : Stamp.ageMillis(holding.oldestTombstone(), report.stampMillis());
  }
}
