package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ScanRange;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Quorum keyspaces whose copies are in tables. */
@Tag("full")
final class ColdCopiesTest {
  private static final int KEYS = 3_000;

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniOperator operator = new MiniOperator(cluster);
  private final TreeMap<String, String> model = new TreeMap<>();
  private final MiniKeyspace carts;

  ColdCopiesTest() {
    cluster.spill(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 64 << 10));
    carts = MiniKeyspace.carts(operator, false);
    write(1, 0, KEYS, "first");
  }

  /** A null value deletes. */
  private void write(int node, int from, int to, @Nullable String value) {
    MiniClient client = operator.client(node);
    for (int first = from; first < to; first += 20) {
      for (int i = first; i < first + 20; i++) {
        if (value == null) {
          model.remove("key" + i);
          carts.send(client, ClientCommand.DEL, "key" + i);
        } else {
          model.put("key" + i, value.repeat(1 + i % 30));
          carts.send(client, ClientCommand.PUT, "key" + i, value.repeat(1 + i % 30));
        }
      }
      for (int answer = 0; answer < 20; answer++) {
        assertEquals("-", MiniKeyspace.text(client));
      }
    }
  }

  private void assertAllHave() {
    carts.awaitEqualCopies();
    cluster.await(() -> carts.sum(Holding::keys) == 3L * model.size(), "all count their keys");
    List<String> all = model.entrySet().stream().map(Object::toString).toList();
    assertEquals(all, MiniScan.all(operator.client(1), ScanRange.VALUES, 0, "", "", ""));
    cluster.assertNobodyHalted();
  }

  @Test
  void readsAndScansFindThemAlsoAfterARestart() {
    write(2, 100, 400, "second");
    write(3, 300, 600, null);
    cluster.await(
        () -> cluster.server(1).traced("MERGED " + Config.LOCAL_GROUP) > 0, "a compaction");
    carts.awaitEqualCopies();
    List<Long> digests = carts.holding(1).digests();
    cluster.restartAll();
    carts.awaitServed();
    assertEquals(digests, carts.holding(1).digests());
    for (int i = 0; i < KEYS; i += 7) {
      assertEquals(model.getOrDefault("key" + i, "-"), carts.get(1 + i % 3, "key" + i));
    }
    assertAllHave();
    assertEquals(
        List.copyOf(model.subMap("key15", "key27").keySet()).reversed(),
        MiniScan.all(operator.client(2), ScanRange.BACKWARDS, 50, "", "key15", "key27"));
  }

  @Test
  void aPresenceTestGetsNoValue() {
    carts.awaitEqualCopies();
    MiniClient client = operator.client(2);
    for (String key : List.of("key7", "none")) {
      client.send(
          ClientCommand.IN_KEYSPACE,
          ClientFrame.FLAG_LENGTH,
          new MiniClient.Payload().string("carts").u8(ClientCommand.GET).string(key));
      assertEquals(model.containsKey(key) ? "" : "-", MiniKeyspace.text(client));
    }
  }

  @Test
  void aServerThatWasAwayTakesWhatItLacksAndTombstonesGo() {
    cluster.isolate(cluster.server(3));
    write(1, 0, 1_000, "second");
    write(2, 1_000, 2_000, null);
    cluster.healAll();
    assertAllHave();
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstones are forgotten");
    assertAllHave();
  }

  @Test
  void theyMoveToAServerThatJoins() {
    operator.join(1);
    cluster.await(
        () -> Objects.requireNonNull(operator.map(1).server(4)).isMember(), "it is a member");
    operator.settle(1);
    assertAllHave();
    assertTrue(carts.holding(4).keys() > KEYS / 2);
  }

  @Test
  void aServerWithADamagedTableIsRefilled() {
    MiniServer damaged = cluster.server(2);
    damaged.files.forEach(
        (file, bytes) -> {
          if (file.kind() == FileId.Kind.TABLE) {
            bytes[Sectors.BLOCK_BYTES + 30] ^= 1;
          }
        });
    operator.client(2).send(ClientCommand.SCRUB);
    cluster.await(() -> !damaged.kernel.repairs().isHealthy(), "the damage is found");
    cluster.await(() -> damaged.kernel.repairs().isHealthy(), "the end of the refill");
    assertAllHave();
  }

  @Test
  void theTablesOfADroppedKeyspaceGo() {
    assertEquals("OK", operator.ask(1, new MapChange.DropKeyspace(1)));
    cluster.await(() -> cluster.server(1).bytesOf(FileId.Kind.TABLE) < 100_000, "the tables go");
  }
}
