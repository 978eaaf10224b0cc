package io.apexkv.junit.catalog;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.Lock;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A report under a lock. An exception skips the release, and the client renews the lock for ever.
 */
class UnreleasedLock {

  static void wrongVersion(ApexClient client) {
    Optional<Lock> lock = client.tryLock("{report}:lock", Duration.ofSeconds(30), Duration.ZERO);
    if (lock.isPresent()) {
      lock.get().fenced().put("{report}:text", "done");
      lock.get().close();
    }
  }

  static void rightVersion(ApexClient client) {
    Optional<Lock> lock = client.tryLock("{report}:lock", Duration.ofSeconds(30), Duration.ZERO);
    if (lock.isPresent()) {
      try (Lock held = lock.get()) {
        held.fenced().put("{report}:text", "done");
      }
    }
  }

  private static void test(SimulatedCluster cluster, Consumer<ApexClient> report) {
    ApexClient client = cluster.newClient();
    for (int i = 0; i < 5; i++) {
      Retries.run(() -> report.accept(client));
    }
    cluster.heal();
    Duration minute = Duration.ofMinutes(1);
    assertTrue(
        cluster.newClient().tryLock("{report}:lock", minute, minute).isPresent(),
        "BUG: the lock is still held");
  }

  @ApexTest(seeds = 20, faults = Faults.ALL)
  void wrong(SimulatedCluster cluster) {
    test(cluster, UnreleasedLock::wrongVersion);
  }

  @ApexTest(seeds = 200, faults = Faults.ALL)
  void right(SimulatedCluster cluster) {
    test(cluster, UnreleasedLock::rightVersion);
  }
}
