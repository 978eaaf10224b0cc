package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.LeaderElection;
import io.apexkv.client.Lock;
import io.apexkv.client.UnknownOutcomeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** The client frees its locks and leases after outages and unknown outcomes. */
@Tag("full")
class ReleasesTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @ApexTest
  void anUnconfirmedGrantIsUndone(ApexClient client, SimulatedCluster cluster) {
    ApexClient fenced = client.lock("outer", HOUR).fenced();
    for (Runnable grant :
        List.<Runnable>of(
            () -> client.lock("k", HOUR),
            () -> fenced.lock("k", HOUR),
            () -> client.lease("k", HOUR))) {
      cluster.loseAnswersToNextWrite();
      assertThrows(UnknownOutcomeException.class, grant::run);
      cluster.advance(TIMEOUT);
      assertEquals(Optional.empty(), client.get("k"));
    }
    fenced.put("k", "the outer lock is intact");
  }

  @ApexTest
  void aLostRequestLeavesTheHolderAlone(ApexClient client, SimulatedCluster cluster) {
    Lock held = client.lock("k", HOUR);
    cluster.partitionClients(1, 2, 3);
    assertThrows(UnknownOutcomeException.class, () -> client.lock("k", HOUR));
    cluster.heal();
    cluster.advance(TIMEOUT);
    held.fenced().put("other", "v");
    held.close();
    assertEquals(Optional.empty(), client.get("k"));
  }

  @ApexTest
  void aCandidateDoesNotWaitBehindItsOwnTicket(ApexClient client, SimulatedCluster cluster) {
    cluster.loseAnswersToNextWrite();
    LeaderElection election = client.leaderElection("k", HOUR, _ -> {});
    cluster.advance(TIMEOUT.multipliedBy(2));
    assertTrue(election.isLeader());
  }

  @ApexTest(seeds = 2)
  void closingWithoutAQuorumTakesOneTimeout(ApexClient client, SimulatedCluster cluster)
      throws Exception {
    List<AutoCloseable> all =
        new ArrayList<>(List.of(client.lock("a", HOUR), client.lease("b", HOUR)));
    for (String name : List.of("c", "c", "d")) {
      all.add(client.leaderElection(name, HOUR, _ -> {}));
    }
    cluster.advance(Duration.ofSeconds(1));
    cluster.kill(1);
    cluster.kill(2);
    for (String name : List.of("e", "f")) {
      all.addFirst(client.leaderElection(name, HOUR, _ -> {}));
      cluster.advance(Duration.ofSeconds(2));
    }
    long startNanos = cluster.nowNanos();
    for (AutoCloseable each : all) {
      each.close();
    }
    assertTrue(cluster.nowNanos() - startNanos <= TIMEOUT.toNanos());
    cluster.heal();
    cluster.advance(TIMEOUT.multipliedBy(2));
    for (String name : List.of("a", "b", "c", "d", "e", "f")) {
      assertEquals(Optional.empty(), client.get(name), name);
    }
  }
}
