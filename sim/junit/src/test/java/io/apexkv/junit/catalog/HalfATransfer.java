package io.apexkv.junit.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.Transaction;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import java.util.function.Consumer;

/** A transfer between two partitions. The second write fails after the first has succeeded. */
class HalfATransfer {

  static void wrongVersion(ApexClient client) {
    client.increment("checking", -10);
    client.increment("savings", 10);
  }

  static void rightVersion(ApexClient client) {
    client.transact(new Transaction().increment("checking", -10).increment("savings", 10));
  }

  private static void test(SimulatedCluster cluster, Consumer<ApexClient> transfer) {
    ApexClient client = cluster.newClient();
    for (int i = 0; i < 5; i++) {
      try {
        transfer.accept(client);
      } catch (ApexException failed) {
        // the customer sees an error
      }
    }
    cluster.heal();
    int sum =
        client.transact(new Transaction().get("checking").get("savings")).results().stream()
            .mapToInt(balance -> Integer.parseInt(balance.text().orElse("0")))
            .sum();
    assertEquals(0, sum, "BUG: money has vanished");
  }

  @ApexTest(seeds = 20, faults = Faults.ALL, groups = 4)
  void wrong(SimulatedCluster cluster) {
    test(cluster, HalfATransfer::wrongVersion);
  }

  @ApexTest(seeds = 200, faults = Faults.ALL, groups = 4)
  void right(SimulatedCluster cluster) {
    test(cluster, HalfATransfer::rightVersion);
  }
}
