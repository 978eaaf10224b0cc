package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FencedException;
import io.apexkv.client.Lease;
import io.apexkv.client.Lock;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.server.protocol.redis.RedisSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A seeded program makes every call of the Java client, Redis and HTTP, in a random order. It gets
 * the same results on one partition and on sixteen, apart from versions. {@code
 * -Dpartitions.seed=2} draws another program, and {@code -Dpartitions.rounds=20} a longer one.
 */
@Tag("full")
@Timeout(600)
class PartitionsDifferentialTest {

  /** The program's calls of one interface. Each returns its results as text. */
  interface Calls {
    List<Callable<String>> all();

    /** What the interface offers for keys, but no call has used so far. */
    List<String> unused() throws IOException;
  }

  private static final long SEED = Long.getLong("partitions.seed", 1);
  private static final int ROUNDS = Integer.getInteger("partitions.rounds", 3);

  @TempDir Path folder;

  @Test
  void sixteenPartitionsGiveTheResultsOfOne() throws Exception {
    List<String> one = run(1);
    List<String> sixteen = run(16);
    for (int i = 0; i < one.size(); i++) {
      assertEquals(one.get(i), sixteen.get(i), "call " + i + " of seed " + SEED);
      assertFalse(one.get(i).matches("(?s).*(BUSY|TIMEOUT|UNKNOWN|NO_LEADER).*"), one.get(i));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 16})
  void aFencedClientHasLeasesAndValuesOfTheFullSize(int partitions) throws Exception {
    Duration hour = Duration.ofHours(1);
    String full = "v".repeat(ClientRequest.MAX_VALUE_BYTES);
    try (NodeWithHttp node = NodeWithHttp.start(folder, 1, partitions);
        ApexClient client =
            ApexClient.builder("127.0.0.1:" + node.served().settings().port())
                .timeout(Duration.ofMinutes(1))
                .build()) {
      for (int i = 0; i < 4; i++) {
        String name = "lease" + i;
        String key = "{" + name + "}key";
        Lock lock = client.lock("lock" + i, hour);
        ApexClient fenced = lock.fenced();
        try (Lease lease = fenced.lease(name, hour)) {
          lease.put(key, full);
          Transaction renewal = lease.transaction().renew(name, hour.multipliedBy(3));
          assertTrue(fenced.transact(renewal).get(0).found());
          long millis = client.transact(new Transaction().timeToLive(key)).get(0).number();
          assertTrue(millis > 2 * hour.toMillis(), millis + " ms");

          fenced.put("plain" + i, full);
          assertTrue(fenced.getAndSet("plain" + i, "short").orElseThrow().equals(full));
          lock.close();
          assertThrows(FencedException.class, () -> fenced.transact(renewal));
          assertThrows(FencedException.class, () -> fenced.lease(name, hour));
          assertTrue(client.get(key).orElseThrow().equals(full));
        }
        assertTrue(client.get(key).isEmpty());
      }
    }
  }

  private List<String> run(int partitions) throws Exception {
    Draws draws = new Draws(new Random(SEED));
    List<String> results = new ArrayList<>();
    try (NodeWithHttp node = NodeWithHttp.start(folder.resolve("on" + partitions), 1, partitions);
        ApexClient client = ApexClient.connect("127.0.0.1:" + node.served().settings().port());
        RedisSocket redis = new RedisSocket(node.served().settings().port())) {
      results.add("keys: " + client.keys("").toList()); // waits for all leaders
      List<Calls> interfaces =
          List.of(
              JavaCalls.of(client, draws),
              new RedisCalls(redis, draws, new TreeSet<>()),
              new HttpCalls(node, draws, new TreeSet<>()));
      List<Callable<String>> calls = new ArrayList<>();
      interfaces.forEach(each -> calls.addAll(each.all()));
      for (int round = 0; round < ROUNDS; round++) {
        Collections.shuffle(calls, draws.random());
        for (Callable<String> call : calls) {
          results.add(call.call());
        }
      }
      List<String> unused = new ArrayList<>();
      for (Calls each : interfaces) {
        unused.addAll(each.unused());
      }
      assertEquals(List.of(), unused, "the program must use these too");
    }
    return results;
  }
}
