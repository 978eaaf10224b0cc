package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DeferredApplyTest {

  @ParameterizedTest
  @CsvSource({"31, 31", "32, 0"})
  void aLogWriteStartsBeforeABacklogIsApplied(int backlog, int appliedFirst) {
    MiniCluster cluster = new MiniCluster(1, 1);
    MiniServer server = cluster.elect(1);
    cluster.run(100);
    MiniClient client = new MiniOperator(cluster).client(1);
    for (int i = 0; i < backlog; i++) {
      client.put("k" + i, "v");
    }
    server.kernel.flush(cluster.now);
    server.complete();

    client.put("next", "v");
    server.kernel.flush(cluster.now);
    assertTrue(server.kernel.wal().isWriting());
    assertEquals(appliedFirst, server.keys(1));
    assertEquals(appliedFirst == 0, server.kernel.nextDeadlineNanos() == cluster.now);

    server.kernel.flush(cluster.now);
    assertEquals(backlog, server.keys(1));
  }
}
