package io.apexkv.junit.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.client.Lock;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import io.apexkv.junit.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * A lock protects another system. The holder pauses just after the grant, and overwrites its
 * successor.
 */
class ExternalWrite {

  /** The other system: it keeps the tokens of the writes that it has accepted. */
  static void wrongVersion(List<Long> storage, long token) {
    storage.add(token);
  }

  static void rightVersion(List<Long> storage, long token) {
    if (storage.isEmpty() || storage.getLast() <= token) {
      storage.add(token);
    }
  }

  private static void test(SimulatedCluster cluster, BiConsumer<List<Long>, Long> write) {
    List<Long> storage = new ArrayList<>();
    Task instance =
        () -> {
          ApexClient client = cluster.newClient();
          for (int i = 0; i < 2; i++) {
            try (Lock lock = Retries.get(() -> client.lock("storage"))) {
              write.accept(storage, lock.token());
            }
          }
        };
    cluster.runConcurrently(instance, instance);
    assertEquals(storage.stream().sorted().toList(), storage, "BUG: a write after the successor's");
  }

  @ApexTest(seeds = 20, faults = Faults.ALL)
  void wrong(SimulatedCluster cluster) {
    test(cluster, ExternalWrite::wrongVersion);
  }

  @ApexTest(seeds = 200, faults = Faults.ALL)
  void right(SimulatedCluster cluster) {
    test(cluster, ExternalWrite::rightVersion);
  }
}
