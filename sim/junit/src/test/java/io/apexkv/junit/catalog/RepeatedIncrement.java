package io.apexkv.junit.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Transaction;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import java.util.List;
import java.util.function.BiConsumer;

/** A counter of orders. A retry after an unknown outcome counts an order twice. */
class RepeatedIncrement {

  static void wrongVersion(ApexClient client, String order) {
    Retries.run(() -> client.increment("{orders}:count", 1));
  }

  static void rightVersion(ApexClient client, String order) {
    String marker = "{orders}:" + order;
    Transaction once =
        new Transaction().ifAbsent(marker).put(marker, "counted").increment("{orders}:count", 1);
    Retries.run(() -> client.transact(once));
  }

  private static void test(SimulatedCluster cluster, BiConsumer<ApexClient, String> count) {
    ApexClient client = cluster.newClient();
    List.of("a", "b", "c", "d", "e").forEach(order -> count.accept(client, order));
    cluster.heal();
    assertEquals("5", client.get("{orders}:count").orElseThrow(), "BUG: a wrong count");
  }

  @ApexTest(seeds = 20, faults = Faults.ALL)
  void wrong(SimulatedCluster cluster) {
    test(cluster, RepeatedIncrement::wrongVersion);
  }

  @ApexTest(seeds = 200, faults = Faults.ALL)
  void right(SimulatedCluster cluster) {
    test(cluster, RepeatedIncrement::rightVersion);
  }
}
