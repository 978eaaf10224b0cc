package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.FencedException;
import io.apexkv.client.LeaderElection;
import io.apexkv.client.Lock;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClientFaultsTest {
  private static final Duration TTL = Duration.ofSeconds(1);
  private static final Duration LONGER = Duration.ofSeconds(3);

  @ApexTest
  void aPausedHolderLosesItsLockAndLearnsItLater(
      ApexClient slow, ApexClient fast, SimulatedCluster cluster) {
    Lock lock = slow.lock("l", TTL);
    long startNanos = cluster.nowNanos();
    cluster.pauseClient(slow, LONGER);
    assertTrue(fast.lock("l").token() > lock.token());
    assertFalse(lock.lost().isDone());
    assertThrows(FencedException.class, () -> lock.fenced().put("k", "late"));
    assertTrue(cluster.nowNanos() - startNanos >= LONGER.toNanos());
    assertTrue(lock.lost().isDone());
    assertTrue(cluster.timeline().contains("client 1  its lock l EXPIRES"), cluster.timeline());
  }

  @ApexTest
  void anIsolatedHolderLearnsOfItsLossInTime(
      ApexClient alone, ApexClient other, SimulatedCluster cluster) {
    Lock lock = alone.lock("l", TTL);
    cluster.isolateClient(alone, ApexClient.FOREVER);
    other.lock("l").close();
    assertTrue(lock.lost().isDone());
    assertThrows(FailedException.class, () -> alone.get("k"));
    cluster.heal();
    assertEquals(Optional.empty(), alone.get("k"));
    assertFalse(cluster.timeline().contains("client 2  its lock"), cluster.timeline());
  }

  @ApexTest
  void aPausedListenerHoldsUpNoOtherClient(
      ApexClient slow, ApexClient fast, SimulatedCluster cluster) {
    cluster.pauseClientBeforeWrite(slow, "log", LONGER);
    LeaderElection first = slow.leaderElection("l", TTL, _ -> slow.append("log", "old "));
    cluster.advance(Duration.ofMillis(100));
    fast.leaderElection("l", TTL, _ -> fast.append("log", "new "));
    cluster.advance(Duration.ofSeconds(2));
    assertFalse(first.isLeader());
    cluster.advance(Duration.ofSeconds(2));
    assertEquals(Optional.of("new old "), fast.get("log"));
  }

  @ApexTest
  void healingSendsHeldWritesInOrderAndClosingDropsThem(
      ApexClient healed, ApexClient closed, SimulatedCluster cluster) {
    cluster.pauseClient(healed, ApexClient.FOREVER);
    cluster.pauseClient(closed, ApexClient.FOREVER);
    var _ = healed.appendAsync("k", "1");
    CompletableFuture<Long> dropped = closed.appendAsync("k", "x");
    closed.close();
    assertTrue(dropped.isCompletedExceptionally());
    cluster.heal();
    healed.append("k", "2");
    assertEquals(Optional.of("12"), healed.get("k"));
  }

  @ApexTest
  void badArgumentsAreRefused(ApexClient client, SimulatedCluster cluster) {
    assertThrows(IllegalArgumentException.class, () -> cluster.pauseClient(client, TTL.negated()));
    assertThrows(
        IllegalArgumentException.class, () -> cluster.isolateClient(client.fenced("l", 1), TTL));
  }

  @ApexTest
  void theTimelineIsShortAndHasNoControlCharacters(ApexClient client, SimulatedCluster cluster) {
    for (int i = 0; i < 100; i++) {
      cluster.pauseClient(client, Duration.ofMillis(1));
      client.put("a\n\033[2J", "v".repeat(1000));
    }
    List<String> lines = cluster.timeline().lines().toList();
    assertTrue(lines.size() < 35, cluster.timeline());
    assertTrue(lines.getLast().endsWith("put a??[2J = " + "v".repeat(24) + "..."), lines.getLast());
  }

  @Test
  void allFaultsFindAnUnfencedWrite() {
    assertTrue(LongStream.rangeClosed(1, 40).anyMatch(ClientFaultsTest::issuesANumberTwice));
  }

  private static boolean issuesANumberTwice(long seed) {
    try (SimulatedCluster cluster = SimulatedCluster.start(seed, 3, Faults.ALL)) {
      Set<Integer> issued = new HashSet<>();
      Task instance = () -> issued.add(new Invoices(cluster.newClient()).nextNumber());
      cluster.runConcurrently(instance, instance, instance);
      return issued.size() < 3;
    }
  }

  @Test
  @Tag("full")
  void allFaultsInjectEveryKind() {
    Set<SeededFault.Kind> missing = EnumSet.allOf(SeededFault.Kind.class);
    for (long seed = 1; seed <= 40 && !missing.isEmpty(); seed++) {
      try (SimulatedCluster cluster = SimulatedCluster.start(seed, 3, Faults.ALL)) {
        ApexClient client = cluster.newClient();
        for (int i = 0; i < 20; i++) {
          cluster.await(client.putAsync("k", "v").handle((_, _) -> true));
        }
        cluster.trouble().injected().forEach(fault -> missing.remove(fault.kind()));
      }
    }
    assertEquals(Set.of(), missing);
  }

  @ApexTest
  void aListenerMayWaitForTheTest(ApexClient client, SimulatedCluster cluster) {
    CompletableFuture<Void> mayWrite = new CompletableFuture<>();
    client.leaderElection(
        "leader",
        TTL,
        _ -> {
          mayWrite.join();
          client.put("k", "v");
        });
    cluster.advance(TTL);
    assertEquals(Optional.empty(), client.get("k"));
    mayWrite.complete(null);
    cluster.advance(TTL);
    assertEquals(Optional.of("v"), client.get("k"));
  }
}
