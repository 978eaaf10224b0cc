package io.apexkv.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.admin.MapClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
@Timeout(120)
class LeaderBalancingTest {
  @ParameterizedTest
  @CsvSource({"2,true", "1,false"})
  void anUnchangedClusterBalancesSeveralPartitionsOnceItStoresAMap(
      int groups, boolean balances, @TempDir Path directory) throws Exception {
    NodeSettings settings = RunningNode.formatted(directory, 1, RunningNode.members(1), groups);
    try (RunningNode _ = RunningNode.start(settings)) {
      List<String> servers = List.of(settings.localAddress());
      new MapClient(servers, Duration.ofMinutes(1))
          .await("store a map", map -> map.incarnation() != 0);
      assertEquals(balances, ClusterViews.require(servers).balancesLeaders());
    }
  }
}
