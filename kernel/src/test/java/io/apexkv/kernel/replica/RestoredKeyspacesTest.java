package io.apexkv.kernel.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.wire.FeatureGate;
import org.junit.jupiter.api.Test;

final class RestoredKeyspacesTest {

  @Test
  void theFirstMapAllowsScansAndBackups() {
    ClusterMap founded = ClusterMap.ofFounders(Configs.members(3), 1);
    ClusterMap first = new RestoredKeyspaces(KeyspaceTable.NONE, 1).placeIn(founded);
    assertEquals(FeatureGate.QUORUM_SCANS.level(), first.level());
  }
}
