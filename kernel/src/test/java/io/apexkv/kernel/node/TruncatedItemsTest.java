package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.ClientCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Entries that read only the metadata of large items have the same effects as in memory. */
final class TruncatedItemsTest {
  private static final int ROUNDS = 120;
  private static final int[] VALUE_BYTES = {1, 132, 133, 17_000, 17_000};
  private static final List<String> CONDITIONS =
      List.of("", "", "", "PRESENT %s; ", "ABSENT %s; ", "VALUE %s %s; ");
  private static final List<String> OPERATIONS =
      List.of(
          "PUT %s %s",
          "PUT %s %s #50000",
          "PUT_KEEP_TTL %s %s",
          "GET %s",
          "DEL %s",
          "APPEND %s 1",
          "INCR %s #1",
          "EXPIRE %s #50000",
          "PERSIST %s");
  private static final List<String> LEASE_REQUESTS =
      List.of(
          "ABSENT name; GRANT name %2$s #600000",
          "LEASE name; PUT_LEASED %s %s",
          "LEASE name; PUT_LEASED %s %s",
          "RENEW name #600000",
          "REVOKE name");

  @Test
  void tablesChangeNoResult() {
    Run inMemory = new Run(MemtableFlushPolicy.NEVER);
    Run onDisk = new Run(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 32 << 10));
    for (int round = 1; round <= ROUNDS; round++) {
      assertEquals(inMemory.round(round), onDisk.round(round), "round " + round);
    }
    assertEquals(inMemory.watchAfterPrefetch(), onDisk.watchAfterPrefetch());
    assertTrue(onDisk.server.tableReadBytes > 0);
  }

  private static final class Run {
    private final MiniCluster cluster =
        new MiniCluster(1, 1, BystanderTest.LIMITS, EngineFactory.MEMORY, 1 << 20, 64);
    private final MiniServer server = cluster.server(1);
    private final MiniClient client;
    private final Random random = new Random(1);

    Run(MemtableFlushPolicy policy) {

      server.config = server.config.with(policy);
      cluster.restartEach();
      client = MiniClient.ordered(cluster, cluster.elect(1), 1);
    }

    /** Returns the responses, and the size of the store. */
    List<String> round(int number) {
      List<String> results = new ArrayList<>();
      Payload staged = stageAndPrefetch(transaction());
      results.add(run(transaction()));
      results.add(run(draw(LEASE_REQUESTS)));
      client.write(key(), value());
      client.send(ClientCommand.LONG_TXN, staged);
      results.add(MiniTransaction.answer(client));
      if (number % 25 == 0) {
        cluster.now += 50_000 * MiniCluster.MILLI; // all TTLs expire, except the lease's
        cluster.run(500);
      }
      Engine engine = server.kernel.services().get(1).state().engine();
      results.add(engine.size() + " keys, " + engine.bytes() + " bytes");
      assertFalse(engine.needsOldValues(), "a server without watches reads no old value");
      return results;
    }

    /** A watch needs the previous values that the prefetch has left out. */
    String watchAfterPrefetch() {
      Payload staged = stageAndPrefetch("DEL k0; DEL k1; DEL k2; DEL k3; DEL k4; DEL k5");
      MiniWatch watch = new MiniWatch(cluster, server, 2, "k*", MiniWatch.NOW, MiniWatch.PLENTY);
      watch.news();
      client.send(ClientCommand.LONG_TXN, staged);
      return watch.news();
    }

    private Payload stageAndPrefetch(String text) {
      Payload staged = MiniTransaction.stage(client, text);
      MiniTransaction.prefetch(cluster, client, staged);
      return staged;
    }

    /** A leader may underestimate a value on disk, and then answers BUSY. */
    private String run(String text) {
      String answer = MiniTransaction.run(client, text);
      return answer.startsWith("BUSY") ? run(text) : answer;
    }

    private String transaction() {
      return draw(CONDITIONS) + draw(OPERATIONS) + "; " + draw(OPERATIONS);
    }

    private String draw(List<String> formats) {
      return formats.get(random.nextInt(formats.size())).formatted(key(), value());
    }

    private String key() {
      return "k" + random.nextInt(16);
    }

    private String value() {
      return "7".repeat(VALUE_BYTES[random.nextInt(VALUE_BYTES.length)]);
    }
  }
}
