package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FencedException;
import io.apexkv.client.FencedLock;
import io.apexkv.client.UnknownOutcomeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

@SuppressWarnings("LockNotBeforeTry")
class FencedLockTest {
  @ApexTest
  void onlyTheLastUnlockOfTheOwnerReleases(ApexClient client) throws InterruptedException {
    FencedLock lock = client.reentrantLock("l");
    FencedLock other = client.reentrantLock("l");
    lock.lock();
    long token = lock.token();
    assertTrue(lock.tryLock());
    assertEquals(token, lock.token());
    lock.unlock();
    assertFalse(other.tryLock());
    assertFalse(other.tryLock(1, TimeUnit.SECONDS));
    assertThrows(IllegalMonitorStateException.class, other::unlock);
    assertFalse(CompletableFuture.supplyAsync(lock::tryLock).join());
    CompletableFuture.runAsync(() -> assertThrows(IllegalMonitorStateException.class, lock::unlock))
        .join();
    lock.unlock();
    assertTrue(other.tryLock());
    assertTrue(other.token() > token);
    assertThrows(IllegalArgumentException.class, () -> client.reentrantLock(""));
  }

  @ApexTest
  void aWaiterWritesOnlyItsTicket(ApexClient client, SimulatedCluster cluster) {
    var holder = client.lock("l");
    var waiter = client.tryLockAsync("l", Duration.ofSeconds(10), ApexClient.FOREVER);
    cluster.advance(Duration.ofSeconds(1));
    long lastWrite = client.getItem("l").orElseThrow().version();
    holder.close();
    assertEquals(lastWrite, waiter.join().orElseThrow().token());
  }

  @ApexTest
  void aWaiterSeesAnUnlockBeforeItsWatchBegins(ApexClient client, SimulatedCluster cluster) {
    var holder = client.lock("l");
    var waiter = client.tryLockAsync("l", Duration.ofSeconds(10), ApexClient.FOREVER);
    holder.close();
    cluster.advance(Duration.ofSeconds(1));
    assertTrue(waiter.isDone());
  }

  @ApexTest
  void aLostLockIsReportedAndCanBeLockedAgain(ApexClient client, SimulatedCluster cluster) {
    FencedLock lock = client.reentrantLock("l", Duration.ofSeconds(1));
    lock.lock();
    client.delete("l");
    cluster.advance(Duration.ofSeconds(1));
    assertFalse(lock.isHeldByCurrentThread());
    assertThrows(FencedException.class, () -> lock.fenced().put("k", "v"));
    assertThrows(FencedException.class, lock::lock);
    assertThrows(FencedException.class, lock::unlock);
    assertTrue(lock.tryLock());
  }

  @ApexTest
  void anInterruptedThreadWaitsForItsRelease(ApexClient client, SimulatedCluster cluster) {
    FencedLock lock = client.reentrantLock("l");
    lock.lock();
    long before = cluster.world().nowNanos();
    Thread.currentThread().interrupt();
    lock.unlock();
    assertTrue(Thread.interrupted());
    assertTrue(cluster.world().nowNanos() > before, "simulated time passes only in a wait");
  }

  @ApexTest
  void anInterruptEndsOnlyAnInterruptibleWait(ApexClient client, SimulatedCluster cluster) {
    FencedLock lock = client.reentrantLock("l");
    Thread.currentThread().interrupt();
    assertThrows(UnknownOutcomeException.class, () -> client.lock("other"));
    lock.lock();
    assertTrue(Thread.interrupted());
    cluster.time().later(1_000_000_000, Thread.currentThread()::interrupt);
    assertThrows(InterruptedException.class, client.reentrantLock("l")::lockInterruptibly);
    assertFalse(Thread.interrupted());
    lock.unlock();
    assertEquals(Optional.empty(), client.get("l"), "the waiter has left the queue");
  }
}
