package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.checker.history.Action;
import io.apexkv.checker.history.History;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.Item;
import io.apexkv.client.UnknownOutcomeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class SimulatedClusterTest {

  @ApexTest(seed = 42)
  void aClientReadsWhatItWrote(ApexClient client) {
    assertEquals(Optional.empty(), client.get("k"));
    client.put("k", "one");
    assertEquals(Optional.of("one"), client.get("k"));
    assertTrue(client.compareAndSet("k", "one", "two"));
    assertFalse(client.compareAndSet("k", "one", "three"));
    Item item = client.getItem("k").orElseThrow();
    assertEquals("two", item.text());
    assertTrue(item.version() > item.created());
    assertTrue(client.compareAndSet("k", item.version(), "2"));
    assertFalse(client.compareAndSet("k", item.version(), "three"), "somebody has set it since");
    assertEquals(Optional.of("2"), client.get("k"));
    assertTrue(client.getItem("absent").isEmpty());
    assertTrue(client.delete("k"));
    assertFalse(client.delete("k"));
    client.put(new byte[] {0, -1}, new byte[] {-1, 0});
    assertArrayEquals(new byte[] {-1, 0}, client.get(new byte[] {0, -1}).orElseThrow());
  }

  @ApexTest
  void aLostAnswerDoesNotApplyAWriteTwice(ApexClient client, SimulatedCluster cluster) {
    client.put("k", "0");
    cluster.loseNextAnswer();
    assertTrue(client.compareAndSet("k", "0", "1"), "the retry gets the first answer");
    assertEquals(Optional.of("1"), client.get("k"));
  }

  @ApexTest
  void aKilledLeaderIsReplaced(ApexClient client, SimulatedCluster cluster) {
    client.put("k", "v");
    int killed = cluster.leader();
    cluster.killLeader();
    assertEquals(Optional.of("v"), client.get("k"));
    assertNotEquals(killed, cluster.leader());
    cluster.restart(killed);
    cluster.advance(Duration.ofSeconds(2));
    assertNotEquals(0, cluster.leader());
  }

  @ApexTest
  void withoutAMajorityAWriteIsUnknownUntilTheClusterIsHealed(
      ApexClient client, SimulatedCluster cluster) {
    client.put("k", "before");
    cluster.pause(1, 2);
    cluster.partition(3);
    assertThrows(UnknownOutcomeException.class, () -> client.put("k", "after"));
    cluster.heal();
    assertTrue(List.of("before", "after").contains(client.get("k").orElseThrow()));
  }

  @ApexTest
  void whatWasAcknowledgedSurvivesALossOfPower(ApexClient client, SimulatedCluster cluster) {
    client.put("k", "v");
    cluster.losePower();
    assertEquals(Optional.of("v"), client.get("k"));
  }

  @ApexTest
  void requestsOfSeveralClientsAreUnderWayTogether(ApexClient one, ApexClient other) {
    List<CompletableFuture<Boolean>> puts = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      puts.add((i % 2 == 0 ? one : other).putAsync("k" + i, "v"));
    }
    puts.forEach(put -> assertTrue(put.join()));
    assertEquals(Optional.of("v"), other.getAsync("k98").thenApply(found -> found).join());
  }

  @ApexTest(seeds = 30, faults = Faults.ALL)
  void underAllFaultsWhatWasAcknowledgedStays(ApexClient client) {
    for (int i = 0; i < 20; i++) {
      String value = "v" + i;
      try {
        client.put("k", value);
        assertEquals(Optional.of(value), client.get("k"));
      } catch (ApexException noAnswer) {
        // the cluster was away for longer than a request may take
      }
    }
  }

  @ApexTest
  void timeMovesOnlyWhileTheTestWaits(ApexClient client, SimulatedCluster cluster) {
    long before = cluster.nowNanos();
    CompletableFuture<Boolean> put = client.putAsync("k", "v");
    assertFalse(put.isDone());
    assertEquals(before, cluster.nowNanos());
    assertTrue(put.join());
    long answered = cluster.nowNanos();
    assertTrue(answered > before);
    cluster.advance(Duration.ofSeconds(1));
    assertEquals(answered + 1_000_000_000L, cluster.nowNanos());
  }

  @ApexTest
  void theHistoryHasWhatClientsAskedAndWereTold(ApexClient client, SimulatedCluster cluster) {
    client.put("alice", "100");
    assertEquals(Optional.of("100"), client.get("alice"));
    History history = cluster.history();
    assertEquals(2, history.size());
    assertEquals(Action.READ, history.action(1));
    assertEquals("alice", history.keyName(history.key(1)));
    assertEquals("100", history.valueName(history.value(1)));
  }

  @ApexTest
  void severalThreadsCountTogether(ApexClient one, ApexClient other, SimulatedCluster cluster)
      throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      List<Future<?>> counters = new ArrayList<>();
      for (ApexClient client : List.of(one, one, other, other)) {
        counters.add(threads.submit(() -> count(client, 25)));
      }
      cluster.loseNextAnswer();
      for (Future<?> counter : counters) {
        counter.get();
      }
    }
    assertEquals(Optional.of("100"), one.get("alice"));
  }

  private static void count(ApexClient client, int times) {
    for (int counted = 0; counted < times; ) {
      String before = client.get("alice").orElse(null);
      int next = before == null ? 1 : Integer.parseInt(before) + 1;
      counted += client.compareAndSet("alice", before, Integer.toString(next)) ? 1 : 0;
    }
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    for (long seed = 1; seed <= 10; seed++) {
      assertEquals(run(seed), run(seed), "seed " + seed);
    }
    assertNotEquals(run(1), run(2));
  }

  private static long run(long seed) {
    try (SimulatedCluster cluster = SimulatedCluster.start(seed, 3, Faults.ALL);
        ApexClient client = cluster.newClient()) {
      for (int i = 0; i < 10; i++) {
        try {
          client.put("k" + i, "v");
        } catch (ApexException noAnswer) {
          // as luck would have it
        }
      }
      return cluster.traceHash();
    }
  }

  @Test
  void wrongNumbersOfServersAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> SimulatedCluster.start(1, 0, Faults.NONE));
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 1, Faults.NONE)) {
      assertThrows(IllegalArgumentException.class, () -> cluster.kill(2));
    }
  }

  @ApexTest(seeds = 3)
  void aQuorumKeyspaceSurvivesTheLossOfACopy(ApexClient client, SimulatedCluster cluster) {
    assertThrows(
        IllegalArgumentException.class, () -> cluster.createQuorumKeyspace("carts", 3, 1, 1));
    assertThrows(
        IllegalArgumentException.class, () -> cluster.createQuorumKeyspace("carts", 5, 3, 3));
    cluster.createQuorumKeyspace("carts", 3, 2, 2);
    client.keyspace("carts").put("k", "quorum");
    client.put("k", "default");
    cluster.losePower();
    cluster.killLeader();
    assertEquals(Optional.of("quorum"), client.keyspace("carts").get("k"));
    assertEquals(List.of("k"), client.keyspace("carts").keys("").toList());
    assertEquals(Optional.of("default"), client.get("k"));
  }
}
