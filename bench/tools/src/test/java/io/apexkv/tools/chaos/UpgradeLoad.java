package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apexkv.checker.history.ByteString;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.QuorumKeyspace;
import io.apexkv.client.UnknownOutcomeException;
import io.apexkv.client.core.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The clients of an upgrade. Some share a few keys, some write each key once, and some use a quorum
 * keyspace. They are very patient, so that only the cluster can make a request fail, and a slow
 * machine can't.
 */
final class UpgradeLoad implements AutoCloseable {

  static final String KEYSPACE = "carts";
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final int CLIENTS_OF_A_KIND = 4;
  private static final int SHARED_KEYS = 16;
  private static final long INTERVAL_NANOS = 30_000_000;

  private final ApexClient client;
  private final HistoryRecorder recorder;
  private final RequestWatch watch = new RequestWatch();
  private final TaskGroup tasks = new TaskGroup();
  private final List<ByteString> sharedKeys =
      IntStream.range(0, SHARED_KEYS).mapToObj(i -> ByteString.of("shared-" + i)).toList();
  private final List<NewKeysScript> writers = new ArrayList<>();
  private final Map<String, String> quorumValues = new ConcurrentHashMap<>();
  private final AtomicLong quorumRequests = new AtomicLong();
  private final AtomicLong cutOffWrites = new AtomicLong();

  /** Odd while a node of the released program ends. */
  private final AtomicLong releasedEnds = new AtomicLong();

  private volatile boolean hasOutages;
  private volatile boolean isOver;

  UpgradeLoad(List<String> addresses, Path history) throws IOException {
    client =
        ApexClient.builder(String.join(",", addresses))
            .timeout(TIMEOUT)
            .attemptTimeout(Duration.ofSeconds(30))
            .build();
    recorder = new HistoryRecorder(Files.newBufferedWriter(history));
    MixedScript.Seen seen = new MixedScript.Seen(SHARED_KEYS);
    for (int i = 0; i < CLIENTS_OF_A_KIND; i++) {
      String name = "client" + i;
      start(new MixedScript(sharedKeys, seen, name, new SplittableRandom(i)));
      writers.add(new NewKeysScript(name));
      start(writers.getLast());
      tasks.start(() -> useQuorumKeyspace(name));
    }
  }

  private void start(ChaosClient.Script script) {
    tasks.start(
        new ChaosClient(invoker(), script, pace(), recorder, new FailoverMeter(), () -> isOver));
  }

  private Invoker invoker() {
    return watch.around(new SafeInvoker(client));
  }

  private static OperationPace pace() {
    return new OperationPace(INTERVAL_NANOS, false, System.nanoTime());
  }

  /** Each key has one writer and all nodes have one clock. So a read must find the last write. */
  private Void useQuorumKeyspace(String name) throws InterruptedException {
    QuorumKeyspace keyspace = client.keyspace(KEYSPACE);
    OperationPace pace = pace();
    for (int round = 0; !isOver; round++) {
      pace.await();
      String key = name + "-" + round / 2;
      String value = "round " + round;
      if (round % 10 == 9) {
        request(() -> write(() -> keyspace.delete(key)));
        quorumValues.remove(key);
      } else {
        request(() -> write(() -> keyspace.put(key, value)));
        quorumValues.put(key, value);
      }
      Optional<String> expected = Optional.ofNullable(quorumValues.get(key));
      request(() -> assertEquals(expected, keyspace.get(key), key));
      quorumRequests.addAndGet(2);
    }
    return null;
  }

  /**
   * A quorum request fails if its node reaches too few replicas. A wrong answer is never excused.
   */
  private void request(Runnable request) throws InterruptedException {
    while (true) {
      try {
        request.run();
        return;
      } catch (ApexException failed) {
        if (!hasOutages) {
          throw failed;
        }
        Thread.sleep(100);
      }
    }
  }

  /** From now on, a quorum request that fails is repeated. */
  void expectOutages() {
    hasOutages = true;
  }

  /**
   * A stopping node of the released program closes its connections without a warning. The client
   * does not repeat a quorum write that was under way then. Only that case is excused.
   */
  private void write(Runnable write) {
    while (true) {
      long before = releasedEnds.get();
      try {
        write.run();
        return;
      } catch (UnknownOutcomeException unknown) {
        boolean metAnEnd = before % 2 == 1 || releasedEnds.get() != before;
        if (!metAnEnd || !String.valueOf(unknown.getMessage()).startsWith("DISCONNECTED")) {
          throw unknown;
        }
        cutOffWrites.incrementAndGet();
      }
    }
  }

  /** To be called before and after a node of the released program ends. */
  void markReleasedEnd() {
    releasedEnds.incrementAndGet();
  }

  ApexClient client() {
    return client;
  }

  /** Notes a step in the history. */
  void note(String step) {
    recorder.nemesis("upgrade", step);
  }

  long linearizableRequests() {
    return recorder.acknowledged();
  }

  long quorumRequests() {
    return quorumRequests.get();
  }

  void assertNoRequestFailed() throws InterruptedException {
    assertEquals("", watch.firstFailure(), "a request has failed");
    if (tasks.hasFailed()) {
      isOver = true;
      tasks.join();
    }
  }

  /** Ends the clients. Then it reads every key, so that the history shows a write that is lost. */
  void endAndReadAll() throws InterruptedException {
    isOver = true;
    tasks.join();
    List<ByteString> keys = new ArrayList<>(sharedKeys);
    writers.forEach(writer -> keys.addAll(writer.tried()));
    assertEquals(keys.size(), FinalReads.read(keys, invoker(), recorder, (key, value) -> {}));
    assertNoRequestFailed();
    assertFalse(quorumValues.isEmpty());
    assertEquals(
        quorumValues,
        client
            .keyspace(KEYSPACE)
            .scan("")
            .collect(Collectors.toMap(KeyValue::keyText, KeyValue::text)));
  }

  @Override
  public String toString() {
    return "%d linearizable requests, the slowest %d ms; %d quorum requests, %d of them cut off"
        .formatted(
            linearizableRequests(),
            watch.slowestNanos() / 1_000_000,
            quorumRequests(),
            cutOffWrites.get());
  }

  @Override
  public void close() throws IOException {
    isOver = true;
    try (recorder;
        client) {
      tasks.close();
    }
  }
}
