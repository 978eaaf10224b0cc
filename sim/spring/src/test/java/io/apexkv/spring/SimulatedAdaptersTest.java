package io.apexkv.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** No fault leaves a lock behind that nobody holds. */
class SimulatedAdaptersTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @BeforeAll
  static void stopShedLocksClock() {
    ClockProvider.setClock(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));
  }

  @AfterAll
  static void restoreShedLocksClock() {
    ClockProvider.setClock(Clock.systemUTC());
  }

  private static Optional<SimpleLock> lockJob(ApexClient client, Duration atLeast) {
    return new ApexLockProvider(client, "")
        .lock(new LockConfiguration(Instant.EPOCH, "job", HOUR, atLeast));
  }

  private static Lock order(ApexClient client) {
    return new ApexLockRegistry(client, "", HOUR).obtain("order");
  }

  private static void assertFreeAfterHealing(SimulatedCluster cluster) {
    cluster.heal();
    cluster.advance(Duration.ofSeconds(15));
    ApexClient other = cluster.newClient();
    assertTrue(lockJob(other, Duration.ZERO).isPresent(), "ShedLock");
    assertTrue(order(other).tryLock(), "LockRegistry");
  }

  @ApexTest
  void anUnlockInAnOutageFinishesAndKeepsLockAtLeastFor(
      ApexClient client, SimulatedCluster cluster) {
    SimpleLock job = lockJob(client, Duration.ofSeconds(10)).orElseThrow();
    Lock order = order(client);
    order.lock();
    cluster.partitionClients(1, 2, 3);
    job.unlock();
    order.unlock();
    cluster.advance(Duration.ofSeconds(30));
    cluster.heal();
    cluster.advance(Duration.ofSeconds(5));
    assertTrue(client.get("job").isPresent());
    assertFreeAfterHealing(cluster);
  }

  @ApexTest
  void anUnconfirmedLockIsRemoved(ApexClient client, SimulatedCluster cluster) {
    cluster.loseAnswersToNextWrite();
    assertThrows(LockException.class, () -> lockJob(client, HOUR));
    cluster.advance(Duration.ofSeconds(5));
    cluster.loseAnswersToNextWrite();
    assertThrows(ApexException.class, order(client)::lock);
    assertFreeAfterHealing(cluster);
  }

  @ApexTest
  void theCleanUpKeepsAnotherHoldersLock(
      ApexClient holder, ApexClient client, SimulatedCluster cluster) {
    assertTrue(lockJob(holder, Duration.ZERO).isPresent());
    cluster.loseAnswersToNextWrite();
    assertThrows(LockException.class, () -> lockJob(client, Duration.ZERO));
    cluster.advance(Duration.ofSeconds(5));
    assertTrue(client.get("job").isPresent());
  }

  @ApexTest
  void anInterruptLeavesNoLock(ApexClient client, SimulatedCluster cluster) {
    Lock order = order(client);
    Thread.currentThread().interrupt();
    assertThrows(LockException.class, () -> lockJob(client, HOUR));
    order.lock();
    order.unlock();
    assertTrue(Thread.interrupted());
    assertFreeAfterHealing(cluster);
  }

  @ApexTest
  void anIsolatedNodeDoesNotSpeakForTheCluster(ApexClient client, SimulatedCluster cluster) {
    client.put("k", "v");
    String address = client.describe().addressOf(3);
    cluster.partition(3);
    cluster.advance(Duration.ofSeconds(10));
    var isolated = client.describe(address);
    assertFalse(NodeHealth.isHealthy(isolated));
    assertTrue(NodeHealth.isHealthy(NodeHealth.preferHealthy(isolated, client::describeAsync)));

    cluster.kill(1);
    cluster.advance(Duration.ofSeconds(10));
    assertEquals(isolated, NodeHealth.preferHealthy(isolated, client::describeAsync));
  }

  /** Otherwise a seed would not repeat, because the length of a pause depends on the TTL. */
  @ApexTest
  void theTtlDoesNotDependOnTheRealClock(ApexClient client, SimulatedCluster cluster) {
    var job = new LockConfiguration(Instant.EPOCH.minus(HOUR), "job", HOUR, Duration.ZERO);
    assertTrue(new ApexLockProvider(client, "").lock(job).isPresent());
    cluster.advance(Duration.ofSeconds(1));
    assertTrue(client.get("job").isPresent());
  }

  @Tag("full")
  @Tag("long")
  @ApexTest(seeds = 20, faults = Faults.ALL)
  void randomFaultsLeaveNoLock(ApexClient client, SimulatedCluster cluster) {
    cluster.waitAtMost(HOUR);
    Lock order = order(client);
    for (int run = 0; run < 15; run++) {
      try {
        lockJob(client, Duration.ZERO).ifPresent(SimpleLock::unlock);
        if (order.tryLock()) {
          order.unlock();
        }
      } catch (LockException | ApexException ignored) {
        // A scheduler skips this run.
      }
      cluster.advance(Duration.ofSeconds(1));
    }
    assertFreeAfterHealing(cluster);
  }
}
