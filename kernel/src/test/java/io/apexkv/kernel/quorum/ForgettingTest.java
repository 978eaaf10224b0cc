package io.apexkv.kernel.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Horizons;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The last step of tombstone garbage collection, while one copy lacks writes. */
final class ForgettingTest {
  private static final long CLOSED = 100;
  private static final long OLDEST_TOMBSTONE = 40;
  private static final ClusterMap MAP = ClusterMap.ofFounders(Configs.members(3), 1);
  private static final KeyspaceSettings SETTINGS =
      new KeyspaceSettings("carts", 3, 2, 2, false, KeyspaceSettings.MIN_GRACE_MILLIS);

  @ParameterizedTest
  @CsvSource({"0, 10", "39, 10", "40, 40", "99, 99", "100, 100", "200, 100"})
  void advancesAsFarAsTheSlowestCopyIfThatFreesATombstone(long caughtUp, long forgotten) {
    Keyspace keyspace =
        new Keyspace(1, SETTINGS, 1, List.of(), List.of(), new Horizons(CLOSED, CLOSED, 10));
    assertEquals(
        new Horizons(CLOSED, CLOSED, forgotten),
        Forgetting.next(MAP, keyspace, server -> report(server == 2 ? caughtUp : CLOSED)));
  }

  private static KeyspaceReport report(long caughtUp) {
    var steps = new Holding.Steps(true, false, false, CLOSED, caughtUp);
    var holding = new Holding(1, 1, steps, 0, 1, OLDEST_TOMBSTONE, 0, 0, List.of());
    return new KeyspaceReport(0, 0, List.of(holding), KeyspaceReport.Counts.NONE, List.of());
  }
}
