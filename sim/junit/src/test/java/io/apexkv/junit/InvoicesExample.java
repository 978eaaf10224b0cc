package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** The failing test of the guide docs/guides/testing.md. {@link GuideTest} runs it. */
class InvoicesExample {

  // begin: test
  @ApexTest(seeds = 20, faults = Faults.ALL)
  void noNumberIsIssuedTwice(SimulatedCluster cluster) {
    Set<Integer> issued = new HashSet<>();
    Task instance =
        () -> {
          int number = new Invoices(cluster.newClient()).nextNumber();
          assertTrue(issued.add(number), number + " was issued twice");
        };
    cluster.runConcurrently(instance, instance, instance);
  }

  // end

  // begin: manual
  @ApexTest
  void aPausedHolderIssuesNoDuplicate(ApexClient slow, ApexClient fast, SimulatedCluster cluster) {
    Set<Integer> issued = new HashSet<>();
    cluster.pauseClientBeforeWrite(slow, "{invoice}:last", Duration.ofSeconds(15));
    var paused = cluster.spawn(() -> issued.add(new Invoices(slow).nextNumber()));
    cluster.advance(Duration.ofSeconds(1));
    issued.add(new Invoices(fast).nextNumber());
    paused.join();
    assertEquals(2, issued.size());
  }
  // end
}
