package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Transaction;
import io.apexkv.sim.oracle.StrictlySerializable;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The history has what the cluster was asked and what it answered. */
class ChronicleTest {

  @ApexTest
  void aCancelledWriteIsStillApplied(ApexClient client, SimulatedCluster cluster) {
    client.put("k", "a");
    client.putAsync("k", "b").cancel(false);
    cluster.advance(Duration.ofSeconds(1));
    assertEquals(Optional.of("b"), client.get("k"));
  }

  @ApexTest
  void anItemIsARead(ApexClient client, SimulatedCluster cluster) {
    client.put("k", "a");
    assertTrue(client.getItem("k").isPresent());
    assertEquals("a", cluster.history().valueName(cluster.history().value(1)));
  }

  @ApexTest
  void manyPipelinedPutsOnTheKeyOfATransactionAreDecided(
      ApexClient client, SimulatedCluster cluster) {
    assertTrue(client.transact(new Transaction().put("k", "v")).succeeded());
    for (int i = 0; i < 24; i++) {
      var _ = client.putAsync("k", "v" + i);
    }
    cluster.advance(Duration.ofSeconds(1));
    assertEquals(Optional.of("v23"), client.get("k"));
  }

  @Test
  void anUndecidedHistoryDoesNotPass() {
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE)) {
      ApexClient client = cluster.newClient();
      assertTrue(client.transact(new Transaction().put("k", "v")).succeeded());
      for (int i = 0; i < 6; i++) {
        var _ = client.putAsync("k", "v" + i);
      }
      cluster.advance(Duration.ofSeconds(1));
      assertEquals(Optional.of("v5"), client.get("k"));
      cluster.verify();
      AssertionError failure =
          assertThrows(AssertionError.class, () -> cluster.verify(new StrictlySerializable(1)));
      assertTrue(String.valueOf(failure.getMessage()).contains("undecided"));
    }
  }
}
