package io.apexkv.junit.catalog;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.Lease;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A service registers under a lease. After a pause the lease is gone, and nobody registers again.
 */
class LostRegistration {

  static void wrongVersion(ApexClient client) {
    Retries.run(() -> register(client));
  }

  static void rightVersion(ApexClient client) {
    while (true) {
      try (Lease lease = Retries.get(() -> register(client))) {
        lease.lost().join();
      }
    }
  }

  private static Lease register(ApexClient client) {
    Lease lease = client.lease("{web}:lease", Duration.ofSeconds(5));
    try {
      lease.put("{web}:address", "web1:80");
      return lease;
    } catch (ApexException failed) {
      lease.close();
      throw failed;
    }
  }

  private static void test(SimulatedCluster cluster, Consumer<ApexClient> service) {
    var _ = cluster.spawn(() -> service.accept(cluster.newClient()));
    cluster.advance(Duration.ofSeconds(20));
    cluster.heal();
    cluster.advance(Duration.ofSeconds(15));
    assertTrue(cluster.newClient().get("{web}:address").isPresent(), "BUG: not registered");
  }

  @ApexTest(seeds = 20, faults = Faults.ALL)
  void wrong(SimulatedCluster cluster) {
    test(cluster, LostRegistration::wrongVersion);
  }

  @ApexTest(seeds = 200, faults = Faults.ALL)
  void right(SimulatedCluster cluster) {
    test(cluster, LostRegistration::rightVersion);
  }
}
