package io.apexkv.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.FailedException;
import io.apexkv.client.Lock;
import io.apexkv.client.UnknownOutcomeException;
import io.apexkv.client.Watch;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.WatchRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client in an application that fails, blocks, or fills its heap. */
@Tag("full")
@Tag("long")
@Timeout(300)
class ClientRecoveryTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final ApexNode node;

  ClientRecoveryTest(@TempDir Path directory) {
    node = ApexNode.start(directory);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void locksAndWatchesSurviveAnErrorOnTheClientsThread() {
    try (ApexClient client =
        ApexClient.builder(node.address())
            .timeout(HOUR)
            .addressTranslator(
                at -> {
                  if (at.equals("127.0.0.1:1")) {
                    throw new OutOfMemoryError("planted");
                  }
                  return Optional.of(at);
                })
            .build()) {
      Lock lock = client.lock("lock", HOUR);
      Watch watch = client.watch(WatchRequest.key("k"));
      for (int i = 0; i < 3; i++) {
        lock.fenced().increment("k", 1);
        assertThrows(FailedException.class, () -> client.ping("127.0.0.1:1"));
        node.client().increment("k", 1);
      }
      for (int i = 1; i <= 6; i++) {
        assertEquals("" + i, watch.next(HOUR).orElseThrow().text());
      }
      assertFalse(lock.lost().isDone());
    }
  }

  @Test
  void callsTimeOutWhileACallbackBlocksTheClient() throws Exception {
    var blocked = new CompletableFuture<Void>();
    var unblock = new CompletableFuture<Void>();
    try (ApexClient client =
        ApexClient.builder(node.address()).timeout(Duration.ofMillis(100)).build()) {
      client.submit(
          ClientRequest.ping(null),
          _ -> {
            blocked.complete(null);
            unblock.join();
          });
      blocked.get();
      assertThrows(FailedException.class, () -> client.get("k"));
      assertThrows(UnknownOutcomeException.class, () -> client.fenced("lock", 1).put("k", "v"));
      assertThrows(FailedException.class, () -> client.watch(WatchRequest.key("k")));
      assertThrows(ApexException.class, () -> client.history("h").create());
    } finally {
      unblock.complete(null);
    }
  }

  @Test
  void closingAfterAnInterruptLeavesNoLock() {
    try (ApexClient client = ApexClient.builder(node.address()).timeout(HOUR).build()) {
      client.put("open", "a session");
      Thread.currentThread().interrupt();
      client.lock("lock", HOUR).close();
    } catch (ApexException expected) {
      // Unless the answer was faster.
    }
    assertTrue(Thread.interrupted());
    node.client().put("after", "the lock request");
    assertEquals(Optional.empty(), node.client().get("lock"));
  }

  @Test
  void listenersHaveTheApplicationsClassLoader() throws Exception {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    ClassLoader application = new ClassLoader(before) {};
    Thread.currentThread().setContextClassLoader(application);
    try (ApexClient client = ApexClient.connect(node.address())) {
      var seen = new CompletableFuture<ClassLoader>();
      client.leaderElection(
          "leader", HOUR, _ -> seen.complete(Thread.currentThread().getContextClassLoader()));
      assertSame(application, seen.get());
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  @Test
  void electionsAndListenersSurviveAFullHeap(@TempDir Path logs) throws Exception {
    node.client().watch(WatchRequest.key("n")); // keeps the history, however slow the machine is
    assertSucceeds(Greedy.class, node.address(), logs.resolve("log"));
  }

  @Test
  void anEmbeddedNodeSurvivesAFullHeap(@TempDir Path place) throws Exception {
    assertSucceeds(GreedyHost.class, place.resolve("data").toString(), place.resolve("log"));
  }

  private static void assertSucceeds(Class<?> main, String argument, Path log) throws Exception {
    Process application =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx48m",
                "-XX:+UseG1GC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName(),
                argument)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertEquals(0, application.waitFor(), Files.readString(log));
    } finally {
      application.destroyForcibly();
    }
  }

  static final class GreedyHost {
    void main(String[] directory) {
      try (ApexNode node =
          ApexNode.builder(Path.of(directory[0])).client(c -> c.timeout(HOUR)).start()) {
        for (int round = 1; round <= 3; round++) {
          node.client().increment("n", 1);
          Greedy.fillHeap();
          // A request may still be in flight when the client reconnects.
          var read =
              node.client().getAsync("n").exceptionallyCompose(_ -> node.client().getAsync("n"));
          assertEquals(Optional.of("" + round), read.join());
        }
      }
      ApexNode.start(Path.of(directory[0])).close();
    }
  }

  /** Fills its heap again and again, while two candidates count and resign in turn. */
  static final class Greedy {
    private final AtomicLong seen = new AtomicLong();
    private volatile boolean hasGap;

    void main(String[] address) {
      ApexClient client = ApexClient.connect(address[0]);
      var listening =
          client
              .watch(WatchRequest.key("n"))
              .listen(
                  event -> {
                    byte[] digits =
                        Objects.requireNonNull(event.value()); // this listener needs no heap
                    if (digits[digits.length - 1] != '0' + seen.incrementAndGet() % 10) {
                      hasGap = true;
                    }
                  });
      List<AtomicLong> terms = List.of(new AtomicLong(), new AtomicLong());
      for (AtomicLong own : terms) {
        client.leaderElection(
            "leader",
            Duration.ofSeconds(1),
            lock -> {
              lock.fenced().increment("n", 1);
              own.incrementAndGet();
              lock.close();
            });
      }
      for (int round = 0; round < 10; round++) {
        for (AtomicLong counter : List.of(terms.getFirst(), terms.getLast(), seen)) {
          for (long before = counter.get();
              counter.get() < before + 3;
              LockSupport.parkNanos(10_000_000L)) {
            assertFalse(hasGap || listening.isDone(), listening::toString);
          }
        }
        fillHeap();
      }
    }

    @SuppressWarnings("ModifiedButNotUsed")
    private static void fillHeap() {
      List<byte[]> rows = new ArrayList<>(100_000);
      rows.clear(); // links the method while there is heap
      try {
        while (true) {
          rows.add(new byte[1000]);
        }
      } catch (OutOfMemoryError full) {
        LockSupport.parkNanos(300_000_000L);
        rows.clear();
      }
    }
  }
}
