package io.apexkv.junit.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.LeaderElection;
import io.apexkv.client.Lock;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import io.apexkv.junit.Task;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The leader appends to a log. It is deposed after its check, and continues. */
class DeposedLeader {

  static void wrongVersion(ApexClient client, Lock leadership) {
    client.append("{job}:log", leadership.token() + " ");
  }

  static void rightVersion(ApexClient client, Lock leadership) {
    leadership.fenced().append("{job}:log", leadership.token() + " ");
  }

  private static void test(SimulatedCluster cluster, BiConsumer<ApexClient, Lock> work) {
    Task instance =
        () -> {
          ApexClient client = cluster.newClient();
          try (LeaderElection election = client.leaderElection("{job}:leader")) {
            for (int round = 0; round < 10; round++) {
              cluster.advance(Duration.ofSeconds(2));
              try {
                election.leadership().ifPresent(leadership -> work.accept(client, leadership));
              } catch (ApexException failed) {
                // the next round tries again
              }
            }
          }
        };
    cluster.runConcurrently(instance, instance);
    cluster.heal();
    String log = cluster.newClient().get("{job}:log").orElse("0");
    List<Long> tokens = Stream.of(log.split(" ")).map(Long::valueOf).toList();
    assertEquals(tokens.stream().sorted().toList(), tokens, "BUG: a write after the successor's");
  }

  @ApexTest(seeds = 20, faults = Faults.ALL)
  void wrong(SimulatedCluster cluster) {
    test(cluster, DeposedLeader::wrongVersion);
  }

  @ApexTest(seeds = 200, faults = Faults.ALL)
  void right(SimulatedCluster cluster) {
    test(cluster, DeposedLeader::rightVersion);
  }
}
