package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FencedException;
import io.apexkv.client.LeaderElection;
import io.apexkv.client.Lock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

class LeaderElectionTest {
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration MOMENT = Duration.ofMillis(200);

  private final List<String> calls = new ArrayList<>();

  private LeaderElection join(String candidate, ApexClient client, SimulatedCluster cluster) {
    LeaderElection election =
        client.leaderElection(
            "leader",
            TTL,
            new LeaderElection.Listener() {
              @Override
              public void onElected(Lock leadership) {
                leadership.fenced().put("name", candidate);
                calls.add("+" + candidate);
              }

              @Override
              public void onRevoked() {
                calls.add("-" + candidate);
              }
            });
    cluster.advance(MOMENT);
    return election;
  }

  @ApexTest
  void resigningAndClosingPassLeadershipOnInOrder(ApexClient client, SimulatedCluster cluster) {
    LeaderElection a = join("a", client, cluster);
    join("gone", client, cluster).close();
    LeaderElection b = join("b", client, cluster);
    a.leadership().orElseThrow().close();
    assertFalse(a.isLeader());
    cluster.advance(MOMENT);
    b.close();
    cluster.advance(MOMENT);
    a.close();
    assertEquals(List.of("+a", "-a", "+b", "-b", "+a", "-a"), calls);
    assertEquals(Optional.empty(), client.get("leader"));
  }

  @ApexTest
  void aCrashedLeaderIsReplaced(ApexClient first, ApexClient second, SimulatedCluster cluster) {
    LeaderElection a = join("a", first, cluster);
    join("b", second, cluster);
    first.close();
    cluster.advance(TTL.plusSeconds(1));
    a.close();
    assertEquals(List.of("+a", "-a", "+b"), calls);
  }

  @ApexTest
  void aDeposedLeaderIsFencedAndCampaignsAgain(ApexClient client, SimulatedCluster cluster) {
    LeaderElection a = join("a", client, cluster);
    Lock deposed = a.leadership().orElseThrow();
    cluster.partitionClients(1, 2, 3);
    cluster.advance(Duration.ofSeconds(15));
    assertFalse(a.isLeader());
    cluster.heal();
    cluster.advance(Duration.ofSeconds(6));
    assertTrue(a.leadership().orElseThrow().token() > deposed.token());
    assertThrows(FencedException.class, () -> deposed.fenced().put("name", "late"));
    assertEquals(List.of("+a", "-a", "+a"), calls);
  }

  @ApexTest
  void aListenerMayThrowOrCloseItsElection(ApexClient client, SimulatedCluster cluster) {
    List<LeaderElection> own = new ArrayList<>();
    own.add(client.leaderElection("leader", TTL, _ -> own.getFirst().close()));
    client.leaderElection(
        "leader",
        TTL,
        _ -> {
          throw new IllegalStateException("planted");
        });
    assertTrue(join("a", client, cluster).isLeader());
  }

  @Tag("full")
  @ApexTest(seeds = 5, faults = Faults.ALL)
  void atMostOneCandidateLeadsUnderFaults(SimulatedCluster cluster) {
    List<LeaderElection> all =
        Stream.of("a", "b", "c").map(name -> join(name, cluster.newClient(), cluster)).toList();
    for (int i = 0; i < 100; i++) {
      cluster.advance(MOMENT);
      assertTrue(all.stream().filter(LeaderElection::isLeader).count() <= 1);
    }
    cluster.heal();
    cluster.advance(Duration.ofSeconds(20));
    assertEquals(1, all.stream().filter(LeaderElection::isLeader).count());
  }
}
