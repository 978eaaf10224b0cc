package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.apexkv.kernel.FileId;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A device takes back its last writes to the log. The node must notice that without any peer. */
class LogEndCheckpointTest {

  private static final FileId LOG = new FileId(FileId.Kind.WAL, 1);

  private final MiniCluster cluster = new MiniCluster(1, 1);
  private final MiniOperator operator = new MiniOperator(cluster);
  private final MiniServer server = cluster.server(1);

  private byte[] oldLog = new byte[0];

  @BeforeEach
  void copyTheLog() {
    cluster.electAll();
    operator.client(1).write("k", "old");
    cluster.run(200);
    oldLog = Objects.requireNonNull(server.files.get(LOG)).clone();
  }

  @Test
  void aMomentAfterTheLastWrite() {
    operator.client(1).write("k", "new");
    cluster.run(110);

    assertLossIsNoticed();
  }

  @Test
  void afterASecondOfWritesWithoutAPause() {
    for (int i = 0; i < 14; i++) {
      operator.client(1).write("k", "new");
      cluster.run(80);
    }

    assertLossIsNoticed();
  }

  private void assertLossIsNoticed() {
    cluster.kill(server);
    server.files.put(LOG, oldLog);
    cluster.restart(server);
    assertNotNull(server.kernel.logLoss());
  }
}
