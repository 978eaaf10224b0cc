package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.state.Salvage;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Corrupt table blocks in quorum keyspaces. */
@Tag("full")
@SuppressWarnings("NullAway.Init")
final class LeafRepairTest {

  private static final int KEYS = 60;

  private MiniCluster cluster;
  private MiniOperator operator;
  private MiniKeyspace carts;
  private final TreeMap<String, String> model = new TreeMap<>();
  private int fillers;

  private void start(int copies, int read, int write) {
    cluster = new MiniCluster(copies, 1);
    operator = new MiniOperator(cluster);
    cluster.spill(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 32 << 10));
    carts =
        new MiniKeyspace(
            operator,
            new KeyspaceSettings("carts", copies, read, write, false, MiniKeyspace.GRACE_MILLIS));
    for (int i = 0; i < KEYS; i++) {
      put("key" + i, "first");
    }
    flush();
  }

  private void put(String key, String version) {
    String value = "<" + key + " " + version + ">" + ".".repeat(900);
    assertEquals("-", carts.put(1, key, value));
    model.put(key, value);
  }

  /** Writes other keys until the earlier writes are in tables. */
  private void flush() {
    for (int i = 0; i < 40; i++) {
      put("filler" + fillers++, "first");
    }
    cluster.run(100);
  }

  /** Flips a bit in a version of a key, in the tables of some servers. */
  private void corrupt(String key, String version, int... nodes) {
    for (int node : nodes) {
      MiniServer server = cluster.server(node);
      int flips = 0;
      for (FileId file : server.kernel.neededTables()) {
        byte[] bytes = Objects.requireNonNull(server.files.get(file));
        int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("<" + key + " " + version);
        if (at >= 0) {
          bytes[at] ^= 1;
          flips++;
        }
      }
      assertTrue(flips > 0, key + " is in a table");
    }
  }

  private void scrub(int... nodes) {
    for (int node : nodes) {
      new MiniClient(cluster, cluster.server(node), 1000).send(ClientCommand.SCRUB);
    }
    for (int node : nodes) {
      cluster.await(() -> cluster.server(node).kernel.repairs().foundCount() > 0, "it is found");
    }
  }

  private List<CorruptRange> awaitStuckRanges(int node) {
    Kernel kernel = cluster.server(node).kernel;
    cluster.await(
        () -> kernel.repairs().open().stream().anyMatch(RepairTracker.Open::isStuck),
        "it is stuck");
    return kernel.damagedCopies();
  }

  private void assertHeals() {
    for (MiniServer server : cluster.servers) {
      RepairTracker repairs = server.kernel.repairs();
      cluster.await(
          () -> {
            assertFalse(repairs.isOpen(DamagedPart.LOCAL_GROUP, Config.LOCAL_GROUP), "a rebuild");
            return repairs.isHealthy();
          },
          "the repair ends");
    }
    carts.awaitEqualCopies();
    long copies = (long) cluster.servers.length * model.size();
    cluster.await(() -> carts.sum(Holding::keys) == copies, "the counts are right");
    assertEquals(
        model.size() + 1 + carts.holding(1).tombstones(),
        cluster.server(1).quorumItems(),
        "with the note");
    assertEquals(
        model.entrySet().stream().map(Object::toString).toList(),
        MiniScan.all(operator.client(1), ScanRange.VALUES, 0, "", "", ""));
    cluster.assertNobodyHalted();
  }

  @Test
  void allServersRepairAtOnceAlsoKeysOlderThanForgottenTombstones() {
    start(3, 2, 2);
    assertEquals("-", carts.delete(1, "key9"));
    model.remove("key9");
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstone is forgotten");
    corrupt("key1", "first", 1);
    corrupt("key2", "first", 2);
    corrupt("key3", "first", 3);
    scrub(1, 2, 3);
    assertHeals();
  }

  @Test
  void oneCopyIsEnoughIfItHasExactlyTheLostWrites() {
    start(3, 1, 3);
    corrupt("key1", "first", 1, 2);
    scrub(1, 2);
    assertHeals();
  }

  @Test
  void aStaleCopyIsNotEnoughAlsoAfterARestart() {
    start(3, 2, 2);
    cluster.isolate(cluster.server(3));
    put("key1", "second");
    flush();
    corrupt("key1", "second", 1);
    cluster.isolate(cluster.server(2));
    cluster.connect(1, 3);
    scrub(1);
    assertFalse(awaitStuckRanges(1).getFirst().isLost(), "server 2 may return");
    cluster.restart(cluster.server(1));
    cluster.isolate(cluster.server(2));
    awaitStuckRanges(1);
    MiniClient.assertBegins("NO_QUORUM", carts.get(3, "key1"));
    assertEquals(model.get("key2"), carts.get(3, "key2"));
    put("key3", "second");
    cluster.healAll();
    assertHeals();
  }

  @Test
  void writesContinueDuringTheRepairAndTheRecount() {
    start(3, 2, 2);
    for (MiniServer server : cluster.servers) {
      server.config = server.config.with(Knobs.DEFAULT.with(Knob.QUORUM_GC_ITEMS, 2));
    }
    cluster.restartAll();
    carts.awaitServed();
    corrupt("key1", "first", 1);
    for (int i = 0; i < 2 * KEYS; i++) {
      put("key" + i, "second");
      assertEquals("-", carts.delete(2, "filler" + i));
      model.remove("filler" + i);
    }
    assertTrue(cluster.server(1).kernel.repairs().foundCount() > 1, "a table, and its leaves");
    assertHeals();
  }

  @Test
  void aCrashBeforeTheSnapshotRepeatsTheRepair() {
    start(3, 1, 3);
    corrupt("key1", "first", 1);
    scrub(1);
    MiniServer server = cluster.server(1);
    cluster.await(() -> !server.kernel.damagedCopies().isEmpty(), "leaves are damaged");
    cluster.await(() -> server.kernel.damagedCopies().isEmpty(), "they are refilled");
    cluster.restart(server);
    cluster.await(() -> !server.kernel.damagedCopies().isEmpty(), "they are damaged again");
    assertHeals();
  }

  @Test
  void theReplayOfAllServersPassesTheirCorruptBlocks() {
    start(3, 2, 2);
    for (int node = 1; node <= 3; node++) {
      put("key" + node, "second");
    }
    cluster.run(20);
    for (int node = 1; node <= 3; node++) {
      corrupt("key" + node, "first", node);
    }
    cluster.restartAll();
    carts.awaitServed();
    for (MiniServer server : cluster.servers) {
      assertTrue(server.kernel.repairs().foundCount() > 0, "the replay needs the block");
    }
    assertHeals();
  }

  @Test
  void aKeyWithoutACopyFailsUntilItIsGivenUpAndItsOlderValueStaysHidden() {
    start(1, 1, 1);
    put("key1", "second");
    flush();
    corrupt("key1", "second", 1);
    scrub(1);
    List<CorruptRange> ranges = awaitStuckRanges(1);
    assertTrue(ranges.getFirst().isLost());
    assertTrue(carts.get(1, "key1").contains("corrupt table block"));
    List<String> lost =
        model.keySet().stream().filter(key -> !carts.get(1, key).equals(model.get(key))).toList();
    assertTrue(lost.size() <= 5, "at most a block: " + lost);

    giveUp(1, ranges);
    lost.forEach(model::remove);
    assertHeals();
    cluster.restartAll();
    carts.awaitServed();
    assertEquals("-", carts.get(1, "key1"));
  }

  private void giveUp(int node, List<CorruptRange> ranges) {
    List<KeySpan> spans =
        ranges.stream().map(range -> new KeySpan(range.from(), range.to(), false)).toList();
    operator
        .client(node)
        .ask(
            ClientCommand.SALVAGE,
            new MiniClient.Payload().u64(Config.LOCAL_GROUP).raw(new Salvage(0, spans).encode()));
  }

  /** Writes until both snapshots name all tables, and the log no longer has their keys. */
  private void truncateLogs(MiniServer... servers) {
    for (MiniServer server : servers) {
      long snapshots = server.traced("SNAPSHOT_WRITTEN");
      while (server.traced("SNAPSHOT_WRITTEN") < snapshots + 4
          || server.kernel.view(Config.LOCAL_GROUP).firstIndex() == 1) {
        put("hot", "v".repeat(3000));
      }
    }
    cluster.run(100);
  }

  /** Removes the tables that have a key, and returns the action that puts them back. */
  private Runnable removeTable(int node, String key) {
    MiniServer server = cluster.server(node);
    Map<FileId, byte[]> removed = new TreeMap<>(server.files);
    removed.keySet().retainAll(server.kernel.neededTables());
    removed
        .values()
        .removeIf(
            bytes -> !new String(bytes, StandardCharsets.ISO_8859_1).contains("<" + key + " "));
    assertTrue(server.files.keySet().removeAll(removed.keySet()));
    return () -> server.files.putAll(removed);
  }

  @Test
  void twoServersThatLoseATableWaitForTheThirdAndHeal() {
    start(3, 2, 2);
    truncateLogs(cluster.servers);
    removeTable(1, "key1");
    removeTable(2, "key2");
    cluster.restartAll();
    cluster.isolate(cluster.server(3));
    assertEquals(List.of(), awaitStuckRanges(1), "nothing is dropped");
    cluster.healAll();
    assertHeals();
  }

  @Test
  void withoutAnIntactServerNothingIsDroppedSoTheFilesCanReturn() {
    start(3, 2, 2);
    truncateLogs(cluster.servers);
    List<Runnable> undo =
        List.of(removeTable(1, "key1"), removeTable(2, "key1"), removeTable(3, "key1"));
    cluster.restartAll();
    assertEquals(List.of(), awaitStuckRanges(1));
    undo.forEach(Runnable::run);
    cluster.restartAll();
    carts.awaitServed();
    assertHeals();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSalvageHidesTheOlderValueOfAStaleCopyAlsoAfterARestart(boolean losesIndex) {
    start(3, 2, 2);
    cluster.isolate(cluster.server(3));
    put("key1", "second");
    flush();
    if (losesIndex) {
      truncateLogs(cluster.server(1), cluster.server(2));
      removeTable(1, "key1");
      removeTable(2, "key1");
      cluster.restartAll();
      cluster.healAll();
      cluster.await(() -> !cluster.server(1).kernel.damagedCopies().isEmpty(), "the drop");
      cluster.run(3000);
    } else {
      corrupt("key1", "second", 1, 2);
      scrub(1, 2);
    }
    awaitStuckRanges(1);
    cluster.healAll();
    cluster.restartAll();
    carts.awaitServed();
    List<CorruptRange> ranges = awaitStuckRanges(1);
    MiniClient.assertBegins("NO_QUORUM", carts.get(3, "key1"));
    giveUp(1, ranges);
    cluster.await(() -> cluster.server(1).kernel.repairs().isHealthy(), "the salvage");
    assertEquals("-", carts.get(3, "key1"));
    assertEquals(model.get("key2"), carts.get(3, "key2"));
  }
}
