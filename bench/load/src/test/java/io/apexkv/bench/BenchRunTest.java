package io.apexkv.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.tools.trial.TrialCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Tag("long")
class BenchRunTest {

  /** The first replica of partition 1 in a new cluster's map. */
  private static final int PLANNED_LEADER = 2;

  @Test
  void theLeaderMovesBeforeTheLoadsOfANewKeyspace(@TempDir Path directory) throws Exception {
    try (BenchRun run =
        BenchRun.onNewCluster(
            directory, 3, Map.of("memory", "128m"), LoadProtocol.BINARY, _ -> {})) {
      TrialCluster cluster = run.ownCluster().cluster();
      cluster.kill(PLANNED_LEADER);
      run.target(); // waits for another leader
      assertTrue(cluster.heal(Duration.ofMinutes(1)));

      BenchRun.onServers(run.servers(), LoadProtocol.QUORUM, _ -> {}).prepareKeyspace();

      assertEquals(PLANNED_LEADER, leader(run));
    }
  }

  @Test
  void theLeadersOfSeveralGroupsMoveBeforeAnyLoad(@TempDir Path directory) throws Exception {
    try (var cluster = new BenchmarkCluster(directory, 3, 3, 128L << 20, _ -> {});
        BenchRun run =
            BenchRun.onServers(cluster.nodes().addresses(), LoadProtocol.BINARY, _ -> {})) {
      assertEquals(PLANNED_LEADER, leader(run));
      cluster.nodes().kill(PLANNED_LEADER);
      run.target(); // waits for another leader
      cluster.heal();

      run.prepareKeyspace();

      assertEquals(PLANNED_LEADER, leader(run));
    }
  }

  private static int leader(BenchRun run) {
    return ApexTarget.view(run.servers()).leaderOf(1);
  }
}
