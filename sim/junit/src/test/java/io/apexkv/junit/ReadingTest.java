package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.ReadFrom;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The client's views, against whole kernels. */
class ReadingTest {

  @Test
  void withoutAMajorityOnlyStaleReadsAreAnswered() {
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE)) {
      ApexClient client = cluster.newClient();
      client.put("k", "v");
      for (int i = 0; i < 3; i++) {
        assertEquals("v", client.reading(ReadFrom.ANY_REPLICA).get("k").orElseThrow());
      }
      cluster.kill(1);
      cluster.kill(2);
      cluster.advance(Duration.ofSeconds(1));

      assertEquals("v", client.reading(ReadFrom.STALE).get("k").orElseThrow());
      assertThrows(FailedException.class, () -> client.reading(ReadFrom.ANY_REPLICA).get("k"));
      assertThrows(FailedException.class, () -> client.get("k"));
    }
  }
}
