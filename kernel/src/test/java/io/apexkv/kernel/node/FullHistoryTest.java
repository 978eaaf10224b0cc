package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.wire.RevisionClause;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A history that has filled its disk gets out, though its deletions take room. */
@Tag("full")
final class FullHistoryTest {

  private final MiniCluster cluster =
      new MiniCluster(1, 1, Configs.SMALL.but().logBudgetBytes(1L << 30).build());

  @ParameterizedTest
  @CsvSource({
    "delete, 1, 0, 128",
    "delete, 1, 0, 99999",
    "delete, 700, 0, 128",
    "delete, 1, 700, 128",
    "overwrite, 1, 0, 128",
    "overwrite, 1, 1, 128",
    "drop, 1, 1, 128",
    "drop, 700, 0, 128",
    "revoke, 700, 0, 128",
    "revoke, 1, 1, 128"
  })
  void valuesAreTakenAgain(String way, int keyBytes, int valueBytes, long memtableKibibytes) {
    cluster.server(1).diskBytes = 6 << 20;
    cluster.spill(
        new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, memtableKibibytes << 10));
    MiniHistory history = new MiniHistory(cluster, 100);
    long lease =
        way.equals("revoke")
            ? history.ok(MiniHistory.clause(RevisionClause.GRANT, 0, 600_000)).number()
            : 0;
    int keys = way.equals("overwrite") ? 20 : Integer.MAX_VALUE;
    int first = fill(history, keys, keyBytes, valueBytes, lease);
    switch (way) {
      case "delete" -> history.write(MiniHistory.delete("", MiniHistory.ENDLESS));
      case "revoke" -> history.ok(MiniHistory.clause(RevisionClause.REVOKE, lease, 0));
      default -> {}
    }
    boolean drops = way.equals("drop");
    history.ok(
        MiniHistory.clause(
            drops ? RevisionClause.DROP : RevisionClause.COMPACT, history.write(), 0));
    cluster.run(8000);
    int second =
        fill(drops ? new MiniHistory(cluster, 100) : history, keys, keyBytes, valueBytes, 0);
    assertTrue(first > 100 && second > first / 4, first + " values fitted, and then " + second);
    cluster.assertNobodyHalted();
  }

  /** Returns how many values were taken. */
  private static int fill(MiniHistory history, int keys, int keyBytes, int valueBytes, long lease) {
    String[] puts = new String[10];
    for (int taken = 0; ; taken += puts.length) {
      for (int i = 0; i < puts.length; i++) {
        puts[i] =
            MiniHistory.put(
                "k".repeat(keyBytes) + (taken + i) % keys, "v".repeat(valueBytes), lease);
      }
      history.send(MiniHistory.transact(puts));
      String answer = history.client.text();
      if (!answer.startsWith("0x")) {
        MiniClient.assertBegins("LOG_FULL", answer);
        return taken;
      }
    }
  }
}
