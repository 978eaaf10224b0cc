package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.checker.transactions.Submission;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Transaction;
import io.apexkv.sim.oracle.StrictlySerializable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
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

  @ApexTest
  void theWholeHistoryHasTransactionsAndPlainRequests(ApexClient client, SimulatedCluster cluster) {
    client.put("k", "1");
    assertTrue(client.transact(new Transaction().ifValue("k", "1").increment("k", 2)).succeeded());
    List<Submission> all = cluster.transactions();
    assertEquals("[[PUT k 1], [INCR k 2]]", all.stream().map(Submission::then).toList().toString());
    assertEquals(3, all.getLast().results().getFirst().number());
    assertEquals(1, cluster.history().size());
  }

  /** The search gets no budget, so the servers' own order must explain everything. */
  @Test
  void hundredsOfRequestsOnOneKeyAreDecidedAlsoThroughFaults() {
    for (int seed = 1; seed <= Integer.getInteger("apex.seeds", 2); seed++) {
      try (SimulatedCluster cluster = SimulatedCluster.start(seed, 3, Faults.NONE)) {
        List<ApexClient> clients = Stream.generate(cluster::newClient).limit(4).toList();
        Random random = new Random(seed);
        for (int round = 0; round < 3; round++) {
          for (int i = 0; i < 100; i++) {
            var _ = anyRequest(clients.get(i % 4), random);
          }
          cluster.advance(Duration.ofNanos(random.nextInt(20_000_000)));
          if (round == 1) {
            cluster.killLeader();
          }
        }
        cluster.loseAnswersToNextWrite();
        clients.forEach(client -> client.putAsync("k", "9").exceptionally(_ -> false).join());
        cluster.advance(Duration.ofSeconds(6));
        cluster.verify(new StrictlySerializable(1), true);
      }
    }
  }

  private static CompletableFuture<?> anyRequest(ApexClient client, Random random) {
    String value = "" + random.nextInt(4);
    return switch (random.nextInt(8)) {
      case 0 -> client.putAsync("k", value);
      case 1 -> client.deleteAsync("k");
      case 2 -> client.transactAsync(new Transaction().increment("k", 1));
      case 3 -> client.transactAsync(new Transaction().put("k", value, Duration.ofHours(1)));
      case 4 -> client.transactAsync(new Transaction().ifValue("k", value).put("k", "2").get("k"));
      case 5 -> client.compareAndSetAsync("k", value, "3");
      default -> client.getAsync("k");
    };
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
          assertThrows(
              AssertionError.class, () -> cluster.verify(new StrictlySerializable(1), false));
      assertTrue(String.valueOf(failure.getMessage()).contains("undecided"));
    }
  }
}
