package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.FencedException;
import io.apexkv.client.Lease;
import io.apexkv.client.Lock;
import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** The Java client's locks and leases, in simulated time. */
@Tag("full")
class LocksAndLeasesTest {

  private static final Duration LIVES = Duration.ofSeconds(6);

  private static double millisSince(long startNanos, SimulatedCluster cluster) {
    return (cluster.nowNanos() - startNanos) / 1e6;
  }

  @ApexTest(seeds = 3)
  void aLockOutlivesItsTimeAndALeader(ApexClient client, SimulatedCluster cluster) {
    ApexClient other = cluster.newClient();
    try (Lock lock = client.lock("l", LIVES)) {
      cluster.killLeader();
      assertEquals(Optional.empty(), other.tryLock("l", LIVES, Duration.ZERO));
      assertEquals(Optional.empty(), other.tryLock("l", LIVES, LIVES.multipliedBy(3)));
      assertFalse(lock.lost().isDone());
      lock.fenced().put("k", "1");
    }
    assertTrue(other.tryLock("l", LIVES, Duration.ZERO).isPresent(), "no ticket was left behind");
  }

  @ApexTest(seeds = 1)
  void aWaiterChecksABusyLeaderOnlyOnceASecond(ApexClient client, SimulatedCluster cluster) {
    Lock held = client.lock("l", LIVES);
    var waiter = cluster.newClient().tryLockAsync("l", LIVES, ApexClient.FOREVER);
    cluster.advance(Duration.ofSeconds(1));
    CheckCounter checks = new CheckCounter();
    cluster.world().observe(checks);

    for (long start = cluster.nowNanos(); millisSince(start, cluster) < 10_000; ) {
      client.put("k", "v");
      cluster.advance(Duration.ofMillis(100));
    }

    assertTrue(checks.count >= 9 && checks.count <= 11, checks.count + " checks");
    held.close();
    assertTrue(cluster.await(waiter).isPresent());
  }

  private static final class CheckCounter implements WorldObserver {
    int count;

    @Override
    public void replied(SimNode node, ByteBuffer frame, int offset) {
      count += ClientFrame.command(frame, offset) == ClientAnswer.INDEX ? 1 : 0;
    }
  }

  @ApexTest(seeds = 3)
  void theNextInLineHearsAtOnceOfAnUnlock(ApexClient client, SimulatedCluster cluster) {
    long token = client.transact(new Transaction().takeTicket("l", LIVES)).get(0).version();
    cluster
        .time()
        .later(
            Duration.ofMillis(500).toNanos(),
            () -> {
              var _ = client.transactAsync(new Transaction().dropTicket("l", token));
            });
    long startNanos = cluster.nowNanos();
    assertTrue(cluster.newClient().lock("l", LIVES).token() > token);
    assertEquals(550, millisSince(startNanos, cluster), 50);
  }

  @ApexTest(seeds = 3)
  void theNextInLineTakesOverWhenTheHolderIsGone(ApexClient client, SimulatedCluster cluster) {
    ApexClient dying = cluster.newClient();
    Lock old = dying.lock("l", LIVES);
    long startNanos = cluster.nowNanos();
    dying.close();
    Lock lock = client.lock("l", Duration.ofSeconds(15));
    assertEquals(6000, millisSince(startNanos, cluster), 600);
    assertTrue(old.lost().isDone(), "it knew before");
    ApexClient late = client.fenced("l", old.token());
    assertThrows(FencedException.class, () -> late.put("k", "old"));
    assertThrows(FencedException.class, () -> late.delete("k"));
    assertThrows(FencedException.class, () -> late.compareAndSet("k", null, "old"));
    assertThrows(FencedException.class, () -> late.increment("k", 1));
    assertEquals(Optional.empty(), late.get("k"), "reads need no token");
    assertFalse(lock.lost().isDone());
  }

  @ApexTest(seed = 1)
  void aWaiterWakesSoonerIfALongLivedOneBeforeItLeaves(
      ApexClient client, SimulatedCluster cluster) {
    Duration hour = Duration.ofHours(1);
    client.transact(new Transaction().takeTicket("l", LIVES));
    long startNanos = cluster.nowNanos();
    long token = client.transact(new Transaction().takeTicket("l", hour)).get(0).version();
    cluster
        .time()
        .later(
            Duration.ofSeconds(2).toNanos(),
            () -> {
              var _ = client.transactAsync(new Transaction().dropTicket("l", token));
            });
    assertTrue(cluster.newClient().tryLock("l", hour, LIVES.multipliedBy(2)).isPresent());
    assertEquals(6000, millisSince(startNanos, cluster), 600);
  }

  @ApexTest(seed = 1)
  void whatACallerDoesWithTheFutureEndsNoRenewal(ApexClient client, SimulatedCluster cluster) {
    Lock lock = client.lock("l", LIVES);
    lock.lost().cancel(false);
    cluster.advance(LIVES.multipliedBy(2));
    lock.fenced().put("k", "1");
  }

  @ApexTest(seed = 1)
  void aTryWithoutPatienceTakesNoTicketThatCouldBeInTheWay(ApexClient client) {
    client.lock("l");
    long version = client.getItem("l").orElseThrow().version();
    assertEquals(Optional.empty(), client.tryLock("l", LIVES, Duration.ZERO));
    assertEquals(version, client.getItem("l").orElseThrow().version());
    client.put("k", "text");
    assertThrows(FailedException.class, () -> client.tryLock("k", LIVES, Duration.ZERO));
  }

  @ApexTest(seed = 1)
  void aLockThatIsClosedDuringAnOutageIsFreeAfterIt(ApexClient client, SimulatedCluster cluster) {
    Lock lock = client.lock("l", Duration.ofMinutes(10));
    cluster.partitionClients(1, 2, 3);
    lock.close();
    cluster.heal();
    assertTrue(cluster.newClient().tryLock("l", LIVES, LIVES).isPresent());
  }

  @ApexTest(seed = 1)
  void restartsResetTheTimeToLiveOfALock(ApexClient client, SimulatedCluster cluster) {
    client.transact(new Transaction().takeTicket("l", Duration.ofSeconds(30)));
    for (int i = 0; i < 2; i++) {
      cluster.advance(Duration.ofSeconds(20));
      cluster.restartAll();
    }
    assertFalse(client.tryLock("l", LIVES, Duration.ZERO).isPresent());
    cluster.advance(Duration.ofSeconds(31));
    assertTrue(client.tryLock("l", LIVES, Duration.ZERO).isPresent());
  }

  @ApexTest(seed = 1)
  void fencedWritesAnswerLikePlainOnes(ApexClient client) {
    ApexClient fenced = client.lock("l").fenced();
    assertFalse(fenced.delete("k"));
    assertTrue(fenced.compareAndSet("k", null, "1"));
    assertFalse(fenced.compareAndSet("k", "2", "3"));
    Transaction either = new Transaction().ifAbsent("k").put("k", "4").otherwise().get("k");
    assertEquals(Optional.of("1"), fenced.transact(either).get(0).text());
    assertTrue(fenced.delete("k"));
  }

  @ApexTest(seeds = 3)
  void aLeaseLivesUntilItsClientIsCutOff(ApexClient client, SimulatedCluster cluster) {
    Lease lease = client.lease("w", LIVES);
    lease.put("k", "1");
    cluster.advance(LIVES.multipliedBy(3));
    assertEquals(Optional.of("1"), client.get("k"));
    cluster.partitionClients(1, 2, 3);
    cluster.advance(LIVES.multipliedBy(9).dividedBy(10));
    assertTrue(lease.lost().isDone());
    cluster.advance(LIVES);
    cluster.heal();
    assertEquals(Optional.empty(), client.get("k"));
    assertThrows(FencedException.class, () -> lease.put("k", "2"));
    lease.close();
  }

  @ApexTest(seed = 1)
  void aLeaseThatIsReplacedIsLostAtItsNextRenewal(ApexClient client, SimulatedCluster cluster) {
    Lease first = client.lease("w", LIVES);
    Lease second = client.lease("w", LIVES);
    cluster.advance(LIVES.dividedBy(2));
    assertTrue(first.lost().isDone());
    first.close();
    second.put("k", "1");
    second.close();
    assertEquals(Optional.empty(), client.get("k"));
    cluster.advance(LIVES);
    assertFalse(second.lost().isDone(), "it was closed");
  }
}
