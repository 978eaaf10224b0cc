package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.Transaction;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The client's transactions, against whole kernels. */
class TransactingTest {

  @Test
  void shortFormsAreAppliedOnceThoughTheirAnswersAreLost() {
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE)) {
      ApexClient client = cluster.newClient();
      client.put("k", "1");
      cluster.loseNextAnswer();
      assertEquals(3, client.increment("k", 2));
      cluster.loseNextAnswer();
      assertEquals(2, client.append("k", "x"));
      assertEquals(Optional.of("3x"), client.get("k"));
      cluster.loseNextAnswer();
      assertEquals(Optional.of("3x"), client.getAndSet("k", "y"));
      FailedException failed = assertThrows(FailedException.class, () -> client.increment("k", 1));
      assertTrue(String.valueOf(failed.getMessage()).startsWith("NOT_A_NUMBER: "));
      assertFalse(client.compareAndDelete("k", "x"));
      assertTrue(client.compareAndSet("k", client.getItem("k").orElseThrow().version(), "z"));
      cluster.loseNextAnswer();
      assertTrue(client.compareAndDelete("k", client.getItem("k").orElseThrow().version()));
      assertEquals(Optional.empty(), client.getAndSet("k", "new"));
      cluster.verify();
    }
  }

  @Test
  void keysExpireInSimulatedTime() {
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE)) {
      ApexClient client = cluster.newClient();
      client.put("a", "1", Duration.ofSeconds(2));
      client.put("b", "1", Duration.ofSeconds(2));
      assertTrue(client.persist("b"));
      assertEquals(1, client.timeToLive("a").orElseThrow().toSeconds());
      cluster.killLeader();
      assertEquals(Optional.of("1"), client.get("a"));
      cluster.advance(Duration.ofSeconds(3));
      assertEquals(Optional.empty(), client.get("a"));
      assertFalse(client.expire("a", Duration.ofSeconds(1)));
      assertEquals(Optional.of(ApexClient.FOREVER), client.timeToLive("b"));
      assertThrows(IllegalArgumentException.class, () -> client.put("a", "1", Duration.ZERO));
      cluster.verify();
    }
  }

  @Test
  void oneThatOnlyReadsIsNeverUnknown() {
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE)) {
      ApexClient client = cluster.newClient();
      client.put("k", "1");
      cluster.partition(1);
      cluster.partition(2);
      assertThrows(FailedException.class, () -> client.transact(new Transaction().get("k")));
    }
  }

  @Test
  void whatCannotBeSentIsRefusedAtOnce() {
    assertThrows(IllegalArgumentException.class, () -> new Transaction().get("a").ifAbsent("a"));
    assertThrows(IllegalArgumentException.class, () -> new Transaction().otherwise().otherwise());
    assertThrows(IllegalArgumentException.class, () -> new Transaction().ifVersion("a", 0));
    assertThrows(IllegalArgumentException.class, () -> new Transaction().get(""));
  }
}
