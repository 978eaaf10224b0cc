package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.junit.catalog.Retries;
import io.apexkv.sim.world.Violation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each way to wait lets time pass, and a test that can't go on fails. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SimulatedTimeTest {

  private final SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE);
  private final ApexClient client = cluster.newClient();

  @Test
  void foreignFuturesAndLatchesLetTimePassAlikeInEachRun() throws InterruptedException {
    assertEquals(pipeline(), pipeline());
  }

  private static long pipeline() throws InterruptedException {
    try (SimulatedCluster own = SimulatedCluster.start(1, 3, Faults.NONE)) {
      ApexClient one = own.newClient();
      for (int round = 0; round < 10; round++) {
        CompletableFuture.allOf(one.putAsync("a", "1"), one.putAsync("b", "2")).join();
        CompletableFuture.anyOf(one.getAsync("a"), one.putAsync("b", "3")).join();
        CountDownLatch latch = new CountDownLatch(1);
        var _ = one.deleteAsync("a").thenCompose(_ -> one.getAsync("a")).thenRun(latch::countDown);
        latch.await();
      }
      own.verify();
      return own.traceHash();
    }
  }

  @Test
  void aMonitorLetsTimePassAlikeInEachRun() throws InterruptedException {
    assertEquals(window(), window());
  }

  /** It sends while it holds the monitor, and each answer runs two callbacks that need it. */
  private static long window() throws InterruptedException {
    try (SimulatedCluster own = SimulatedCluster.start(1, 3, Faults.NONE)) {
      ApexClient one = own.newClient();
      int[] callbacksToCome = {0};
      Runnable callback =
          () -> {
            synchronized (callbacksToCome) {
              callbacksToCome[0]--;
              callbacksToCome.notifyAll();
            }
            LockSupport.parkNanos(200_000); // the thread gets ahead of the next callback
          };
      synchronized (callbacksToCome) {
        for (int i = 0; i < 30; i++) {
          while (callbacksToCome[0] >= 8) {
            callbacksToCome.wait();
          }
          callbacksToCome[0] += 2;
          var _ = one.putAsync("k", "v" + i).thenRun(callback).thenRun(callback);
        }
        while (callbacksToCome[0] > 0) {
          callbacksToCome.wait(60_000);
        }
        assertTrue(one.get("k").isPresent());
      }
      own.verify();
      return own.traceHash();
    }
  }

  @Test
  void aThreadThatPollsGetsItsAnswerButAShortSleepMovesNoTime() throws InterruptedException {
    CompletableFuture<Boolean> put = client.putAsync("k", "v");
    Thread.sleep(5);
    assertFalse(put.isDone());
    while (!put.isDone()) {
      Thread.sleep(5);
    }
  }

  @Test
  void awaitLetsTimePassWithoutARequest() {
    CompletableFuture<String> later = new CompletableFuture<>();
    cluster.time().later(1_000_000_000L, () -> later.complete("now"));
    assertEquals("now", cluster.await(later));
  }

  @Test
  void timeoutsAreInSimulatedTime() throws Exception {
    assertTrue(client.putAsync("k", "v").get(Long.MAX_VALUE, TimeUnit.DAYS));
    cluster.pause(1, 2, 3);
    long before = cluster.nowNanos();
    CompletableFuture<Boolean> put = client.putAsync("k", "w").orTimeout(2, TimeUnit.SECONDS);
    assertInstanceOf(
        TimeoutException.class, assertThrows(CompletionException.class, put::join).getCause());
    assertFalse(client.putAsync("k", "x").completeOnTimeout(false, 1, TimeUnit.SECONDS).join());
    assertEquals(3_000_000_000L, cluster.nowNanos() - before);
  }

  @Test
  void aCallbackMayNotWait() {
    assertRefused(() -> client.get("k"));
    assertRefused(() -> client.getAsync("k").join());
    assertRefused(() -> cluster.advance(Duration.ofSeconds(1)));
  }

  private void assertRefused(Runnable callback) {
    CompletableFuture<Void> called = client.putAsync("k", "v").thenRun(callback);
    assertInstanceOf(
        IllegalStateException.class,
        assertThrows(CompletionException.class, called::join).getCause());
  }

  @Test
  void anInterruptEndsAWaitAndThenARetryLoop() {
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> client.getAsync("k").get());
    Thread.currentThread().interrupt();
    assertFails("interrupted", () -> Retries.run(() -> client.get("alice")));
  }

  @Test
  void anEndlessRetryIsStuck() {
    cluster.waitAtMost(Duration.ofSeconds(20));
    cluster.advance(Duration.ofSeconds(21));
    client.put("advance", "does not count");
    cluster.kill(1);
    cluster.kill(2);
    assertFails("waited for 20 ", () -> Retries.run(() -> client.get("alice")));
  }

  @Test
  void aViolationIsNotForgotten() {
    breakSoon();
    assertFails("two leaders", () -> client.put("k", "v"));
    assertFails("two leaders", () -> client.put("k", "v"));
    assertFails("two leaders", cluster::verify);
  }

  @Test
  void aViolationEndsTheWaitForAForeignFuture() {
    breakSoon();
    Throwable closed =
        assertThrows(
            CompletionException.class, CompletableFuture.allOf(client.getAsync("k"))::join);
    assertFails("two leaders", cluster::verify);
    assertTrue(cluster.time().reasonFor(closed).toString().contains("two leaders"));
  }

  @Test
  void timePassesForTheRequestsOfAThreadThatHasEnded() throws Exception {
    CountDownLatch written = new CountDownLatch(1);
    Runnable write =
        () -> {
          var _ = client.putAsync("k", "v").thenRun(written::countDown);
        };
    Thread.ofPlatform().start(write).join();
    assertTrue(written.await(30, TimeUnit.SECONDS));
  }

  private void breakSoon() {
    cluster
        .time()
        .later(
            1,
            () -> {
              throw new Violation("test", "two leaders");
            });
  }

  private static void assertFails(String words, Runnable code) {
    String message = String.valueOf(assertThrows(AssertionError.class, code::run).getMessage());
    assertTrue(message.contains(words), message);
  }
}
