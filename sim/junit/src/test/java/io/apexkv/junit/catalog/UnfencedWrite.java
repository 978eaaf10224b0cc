package io.apexkv.junit.catalog;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.Lock;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import io.apexkv.junit.Task;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/** Invoice numbers under a lock. A paused holder writes after its lock has expired. */
class UnfencedWrite {

  static int wrongVersion(ApexClient client) {
    try (Lock _ = client.lock("{invoice}:lock")) {
      int next = Integer.parseInt(client.get("{invoice}:last").orElse("0")) + 1;
      client.put("{invoice}:last", "" + next);
      return next;
    }
  }

  static int rightVersion(ApexClient client) {
    try (Lock lock = client.lock("{invoice}:lock")) {
      int next = Integer.parseInt(client.get("{invoice}:last").orElse("0")) + 1;
      lock.fenced().put("{invoice}:last", "" + next);
      return next;
    }
  }

  private static void test(SimulatedCluster cluster, Function<ApexClient, Integer> nextNumber) {
    Set<Integer> issued = new HashSet<>();
    Task instance =
        () -> {
          ApexClient client = cluster.newClient();
          for (int i = 0; i < 3; i++) {
            assertTrue(issued.add(Retries.get(() -> nextNumber.apply(client))), "BUG: a duplicate");
          }
        };
    cluster.runConcurrently(instance, instance);
  }

  @ApexTest(seeds = 20, faults = Faults.ALL)
  void wrong(SimulatedCluster cluster) {
    test(cluster, UnfencedWrite::wrongVersion);
  }

  @ApexTest(seeds = 200, faults = Faults.ALL)
  void right(SimulatedCluster cluster) {
    test(cluster, UnfencedWrite::rightVersion);
  }
}
