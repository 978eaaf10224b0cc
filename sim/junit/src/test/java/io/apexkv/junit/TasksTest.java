package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.FencedLock;
import io.apexkv.client.Lock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.testkit.engine.EngineTestKit;

class TasksTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** Three tasks share a client's reentrant lock, a queue and a latch. */
  private static String run(long seed, Faults faults) {
    try (SimulatedCluster cluster = SimulatedCluster.start(seed, 3, 1, faults)) {
      ApexClient client = cluster.newClient();
      FencedLock lock = client.reentrantLock("lock", SECOND);
      BlockingQueue<String> queue = new LinkedBlockingQueue<>();
      CountDownLatch consumed = new CountDownLatch(1);
      Function<String, Task> producer =
          name ->
              () -> {
                try {
                  lock.lock();
                  try {
                    CompletableFuture.allOf(client.putAsync("a", name), client.putAsync("b", name))
                        .exceptionally(_ -> null)
                        .join();
                  } finally {
                    lock.unlock();
                  }
                } catch (ApexException unavailable) {
                  // the trace has it
                }
                queue.add(name);
                consumed.await();
                var _ = client.putAsync("done", name);
              };
      StringBuilder order = new StringBuilder();
      cluster.runConcurrently(
          producer.apply("x"),
          producer.apply("y"),
          () -> {
            order.append(queue.take()).append(queue.take());
            consumed.countDown();
          });
      cluster.advance(SECOND);
      return order + " " + cluster.traceHash();
    }
  }

  @Test
  @Tag("full")
  void aSeedRepeatsExactly() {
    for (long seed = 1; seed <= 10; seed++) {
      assertEquals(run(seed, Faults.ALL), run(seed, Faults.ALL), "seed " + seed);
    }
  }

  @Test
  void theSeedDecidesTheOrder() {
    assertEquals(
        2,
        LongStream.rangeClosed(1, 8)
            .mapToObj(seed -> run(seed, Faults.NONE).substring(0, 2))
            .distinct()
            .count());
  }

  @ApexTest
  void tasksWaitSideBySide(SimulatedCluster cluster) {
    long startNanos = cluster.nowNanos();
    cluster.runConcurrently(
        () -> cluster.advance(SECOND),
        () -> cluster.runConcurrently(() -> cluster.advance(SECOND)));
    assertEquals(SECOND.toNanos(), cluster.nowNanos() - startNanos);
  }

  @ApexTest
  void tasksMayContendForAMonitor(ApexClient client, SimulatedCluster cluster) {
    Task count =
        () -> {
          synchronized (this) {
            client.put("k", client.get("k").orElse("") + "x");
          }
        };
    cluster.runConcurrently(count, count, count);
    assertEquals(Optional.of("xxx"), client.get("k"));
  }

  @ApexTest
  void theTestMayWaitForTasksThroughAnyFuture(ApexClient client, SimulatedCluster cluster) {
    CompletableFuture.allOf(
            cluster.spawn(
                () -> {
                  cluster.advance(SECOND);
                  client.put("k", "v");
                }))
        .join();
    assertEquals(Optional.of("v"), client.get("k"));
  }

  @Test
  void aTaskThatNobodyJoinsStillFailsTheTest() {
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 1, Faults.NONE)) {
      var _ =
          cluster.spawn(
              () -> {
                throw new IllegalStateException("planted");
              });
      AssertionError failure = assertThrows(AssertionError.class, () -> cluster.advance(SECOND));
      assertEquals("In a task: java.lang.IllegalStateException: planted", failure.getMessage());
      assertThrows(AssertionError.class, cluster::verify);
    }
  }

  static class Assuming {
    @ApexTest
    void skipped(SimulatedCluster cluster) {
      cluster.runConcurrently(Assumptions::abort);
    }
  }

  @Test
  void aFailedAssumptionInATaskSkipsTheTest() {
    var results =
        EngineTestKit.engine("junit-jupiter").selectors(selectClass(Assuming.class)).execute();
    assertEquals(1, results.testEvents().aborted().count());
  }

  @ApexTest
  void aCancelledTaskWritesNothingMore(ApexClient client, SimulatedCluster cluster) {
    CompletableFuture<Void> task =
        cluster.spawn(
            () -> {
              try {
                cluster.advance(Duration.ofSeconds(2));
              } finally {
                client.put("k", "v");
              }
            });
    cluster.advance(SECOND);
    task.cancel(true);
    cluster.advance(Duration.ofSeconds(2));
    assertEquals(Optional.empty(), client.get("k"));
  }

  @ApexTest
  void anInterruptEndsATasksWait(ApexClient client, SimulatedCluster cluster) {
    List<Thread> waiter = new ArrayList<>();
    Lock held = client.lock("l");
    CompletableFuture<Void> task =
        cluster.spawn(
            () -> {
              waiter.add(Thread.currentThread());
              assertThrows(
                  InterruptedException.class, client.reentrantLock("l")::lockInterruptibly);
            });
    cluster.advance(SECOND);
    waiter.getFirst().interrupt();
    task.join();
    held.close();
  }

  @Test
  void closingUnwindsEndlessTasks() throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 1, Faults.NONE)) {
      ApexClient client = cluster.newClient();
      for (Task endless :
          List.<Task>of(() -> client.watch("k").forEach(_ -> {}), new CountDownLatch(1)::await)) {
        var _ =
            cluster.spawn(
                () -> {
                  threads.add(Thread.currentThread());
                  endless.run();
                });
      }
      cluster.advance(SECOND);
    }
    assertEquals(2, threads.size());
    for (Thread thread : threads) {
      assertTrue(thread.join(Duration.ofMinutes(5)));
    }
  }

  @Test
  void aDeadlockAndARetryOnAClosedClientAreStuck() {
    assertStuck(_ -> new CountDownLatch(1)::await);
    assertStuck(
        client ->
            () -> {
              client.close();
              while (true) {
                var _ = client.getAsync("k");
              }
            });
  }

  @Test
  @Tag("full")
  @Tag("long")
  void pollingWithSleepsIsStuck() {
    assertStuck(
        client ->
            () -> {
              for (int i = 0; i < 30 && client.get("k").isEmpty(); i++) {
                Thread.sleep(SECOND);
              }
            });
  }

  @ApexTest
  void aJUnitTimeoutEndsTheWaitForTasks(SimulatedCluster cluster) {
    Thread test = Thread.currentThread();
    assertThrows(
        AssertionError.class,
        () -> cluster.runConcurrently(test::interrupt, () -> cluster.advance(SECOND)));
    assertTrue(Thread.interrupted());
  }

  @ApexTest
  void aSharedLockTimesOutInSimulatedTime(ApexClient client, SimulatedCluster cluster) {
    FencedLock lock = client.reentrantLock("lock");
    assertTrue(lock.tryLock());
    CompletableFuture<Void> waiter =
        cluster.spawn(
            () -> {
              assertFalse(lock.tryLock(4, TimeUnit.SECONDS));
              assertTrue(lock.tryLock(4, TimeUnit.SECONDS));
            });
    cluster.advance(Duration.ofSeconds(5));
    lock.unlock();
    waiter.join();
  }

  private static void assertStuck(Function<ApexClient, Task> task) {
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 1, Faults.NONE)) {
      cluster.waitAtMost(SECOND);
      Task stuck = task.apply(cluster.newClient());
      String message =
          assertThrows(AssertionError.class, () -> cluster.runConcurrently(stuck)).toString();
      assertTrue(message.contains("The test is stuck"), message);
    }
  }
}
