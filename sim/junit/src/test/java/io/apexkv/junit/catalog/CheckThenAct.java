package io.apexkv.junit.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Seat reservations. Another instance takes the seat between the check and the write. */
class CheckThenAct {

  static boolean wrongVersion(ApexClient client, String guest) {
    Optional<String> owner = client.get("seat");
    if (owner.isEmpty()) {
      client.put("seat", guest);
    }
    return owner.orElse(guest).equals(guest);
  }

  static boolean rightVersion(ApexClient client, String guest) {
    return client.compareAndSet("seat", null, guest)
        || client.get("seat").orElseThrow().equals(guest);
  }

  private static void test(SimulatedCluster cluster, BiPredicate<ApexClient, String> reserve) {
    List<String> seated = new ArrayList<>();
    Consumer<String> arrive =
        guest -> {
          ApexClient client = cluster.newClient();
          if (Retries.get(() -> reserve.test(client, guest))) {
            seated.add(guest);
          }
        };
    cluster.runConcurrently(
        () -> arrive.accept("early"),
        () -> {
          cluster.advance(Duration.ofMillis(50));
          arrive.accept("late");
        });
    assertEquals(1, seated.size(), "BUG: guests on one seat");
  }

  @ApexTest(seeds = 20, faults = Faults.ALL)
  void wrong(SimulatedCluster cluster) {
    test(cluster, CheckThenAct::wrongVersion);
  }

  @ApexTest(seeds = 200, faults = Faults.ALL)
  void right(SimulatedCluster cluster) {
    test(cluster, CheckThenAct::rightVersion);
  }
}
