package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;

/**
 * The tests of the guide docs/guides/testing.md. {@link GuideTest} runs them and knows which one
 * fails.
 */
class PurseTest {

  static class Ordinary {
    // begin: test
    @ApexTest(seeds = 100, faults = Faults.ALL)
    @LatestLevel
    void everyPaymentCountsOnce(ApexClient client, SimulatedCluster cluster) {
      Purse purse = new Purse(client, "alice");
      for (int payment = 1; payment <= 10; payment++) {
        purse.receive(10);
      }
      cluster.heal();
      assertEquals("100", client.get("alice").orElseThrow());
    }
    // end
  }

  static class Careful {
    @ApexTest(seeds = 100, faults = Faults.ALL)
    @LatestLevel
    void everyPaymentCountsOnce(ApexClient client, SimulatedCluster cluster) {
      Purse purse = new Purse(client, "alice");
      for (int payment = 1; payment <= 10; payment++) {
        purse.receive(10, "payment-" + payment);
      }
      cluster.heal();
      assertEquals("100 payment-10", client.get("alice").orElseThrow());
    }
  }
}
