package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.DiskUsage;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys that have left memory behave as all others do. */
final class ColdKeysTest {
  private static final MemtableFlushPolicy EARLY =
      new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 16 << 10);

  private final Map<String, String> model = new TreeMap<>();
  private MiniCluster cluster = new MiniCluster(1, 1);
  private MiniClient client = MiniClient.ordered(cluster, cluster.server(1), 1);
  private int connections = 1;

  private void start(int servers, Limits limits, MemtableFlushPolicy spilling) {
    cluster = new MiniCluster(servers, 1, limits);
    cluster.setKnobs(Knobs.DEFAULT.with(Knob.TABLE_SECTION_KEYS, 256));
    cluster.spill(spilling);
    connect();
  }

  private void connect() {
    client = MiniClient.ordered(cluster, cluster.elect(1), ++connections);
  }

  private void write(String key, String value) {
    client.write(key, value);
    model.put(key, value);
  }

  /** Writes so much that all earlier keys leave memory. */
  private void cool() {
    MiniServer leader = cluster.elect(1);
    long spills = leader.traced("SPILLED");
    for (int i = 0; leader.traced("SPILLED") < spills + 2; i++) {
      assertTrue(i < 1000, "keys leave memory");
      write("z" + i % 50, "filler".repeat(200) + i);
    }
    cluster.run(50);
  }

  private void assertModel() {
    model.forEach((key, value) -> assertEquals(value, client.read(key), key));
    assertEquals(List.copyOf(model.keySet()), scan(0));
    assertEquals(List.copyOf(model.keySet()).reversed(), scan(ScanRange.BACKWARDS));
  }

  private List<String> scan(int options) {
    List<String> keys = new ArrayList<>();
    String rest = "";
    do {
      Payload scan = new Payload().u64(1).u8(options).u32(300).string("");
      client.send(
          ClientCommand.SCAN,
          scan.string(options == 0 ? rest : "").string(options == 0 ? "" : rest));
      ByteBuffer page = client.frame();
      assertEquals(ClientAnswer.PAGE, ClientFrame.command(page, 0), MiniClient.text(page));
      for (int left = page.position(ClientFrame.HEADER_BYTES + 9).getInt(); left > 0; left--) {
        keys.add(MiniClient.string(page));
      }
      rest = MiniClient.string(page);
    } while (!rest.isEmpty());
    return keys;
  }

  /** Tiny values fill sections, long ones span pages, and long keys fill indexes. */
  @ParameterizedTest
  @CsvSource({"600, 1, 3, 6", "150, 1, 8000, 64", "300, 900, 600, 64"})
  void anyMixOfWritesAndRestartsLeavesWhatAMapWouldHave(
      int keys, int keyBytes, int valueBytes, int memtableKib) {
    start(
        1,
        Configs.SMALL,
        new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, memtableKib * 1024L));
    Random random = new Random(keys);
    for (int step = 1; step <= 3 * keys; step++) {
      String key = "k".repeat(keyBytes) + random.nextInt(keys);
      if (random.nextInt(4) == 0) {
        client.delete(key);
        assertEquals(model.remove(key) == null ? "NOT_FOUND" : "OK", client.text());
      } else {
        write(key, step + "v".repeat(random.nextInt(valueBytes)));
      }
      if (step % keys == 0) {
        assertModel();
        cluster.restartAll();
        connect();
      }
    }
    assertModel();
    assertTrue(cluster.server(1).traced("MERGED") > 0);
    cluster.assertNobodyHalted();
  }

  @Test
  void aTransactionComparesReadsAndChangesColdKeysInOneStep() {
    start(3, Configs.SMALL, EARLY);
    write("a", "1");
    write("b", "2");
    write("c", "3");
    cool();
    assertEquals(
        "THEN 2 #8 done absent",
        MiniTransaction.run(client, "VALUE a 1; GET b; INCR c #5; DEL a; GET a"));
    model.remove("a");
    model.put("c", "8");
    cool();
    assertModel();
    cluster.assertEqualReplicas(1);
  }

  @Test
  void aPageWithoutValuesHasManyKeysButEndsAfterSomeBlocks() {
    cluster = new MiniCluster(1, 1, Configs.SMALL, EngineFactory.MEMORY, 1 << 20, 64);
    cluster.spill(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 4 << 20));
    connect();
    for (int i = 0; i < 1600; i++) {
      write("k" + (1000 + i), "v".repeat(3000));
    }
    cluster.await(() -> cluster.server(1).traced("SPILLED") > 0, "keys leave memory");
    cluster.run(50);
    long beganNanos = cluster.now;
    client.send(
        ClientCommand.SCAN, new Payload().u64(1).u8(0).u32(0).string("").string("").string(""));
    int keys = client.frame().getInt(ClientFrame.HEADER_BYTES + 9);
    assertTrue(keys > 200 && keys < ScanRange.MOST_KEYS, keys + " keys");
    long diskRounds = (cluster.now - beganNanos) / MiniCluster.MILLI;
    assertTrue(diskRounds < keys / 4, keys + " keys took " + diskRounds + " rounds");
    assertEquals(List.copyOf(model.keySet()), scan(0));
    assertEquals(List.copyOf(model.keySet()).reversed(), scan(ScanRange.BACKWARDS));
  }

  @Test
  void theDiskUsageHasGarbageOnlyAfterDeletions() {
    start(1, Configs.SMALL, new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 256 << 10));
    MiniServer server = cluster.server(1);
    server.diskBytes = 1 << 30;
    for (int i = 0; server.traced("SPILLED") < 3; i++) {
      write("k" + i, "v".repeat(3000));
    }
    cluster.run(50);
    DiskUsage written = server.kernel.diskUsage();
    assertTrue(server.kernel.sparseBytes() > 0, "some tables are shorter than their files");
    assertEquals(0, written.garbageBytes());
    // Headers, indexes and padding add up to a half to tables that are this small.
    assertEquals(1.25, written.liveBytes() / (3000.0 * model.size()), 0.25);

    for (int i = 0; i < 30; i++) {
      client.delete("k" + i);
      assertEquals("OK", client.text());
    }
    DiskUsage deleted = server.kernel.diskUsage();
    assertEquals(1.25, deleted.garbageBytes() / (3000.0 * 30), 0.25);
    assertEquals(written.liveBytes() - deleted.garbageBytes(), deleted.liveBytes());
  }

  @Test
  void scansThatReadFromSeveralRunsHaveThemMerged() {
    start(1, Configs.SMALL, new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 256 << 10));
    MiniServer server = cluster.server(1);
    for (int i = 0; server.traced("SPILLED") < 4; i++) {
      write("k" + (1000 + i * 7919 % 9000), "v".repeat(3000));
    }
    model.forEach((key, value) -> assertEquals(value, client.read(key), key));
    assertEquals(0, server.traced("MERGED"), "GETs have filters, and need no merge");

    Random random = new Random(1);
    for (int scans = 0; server.traced("MERGED") == 0; scans++) {
      assertTrue(scans < 5000, "the runs are merged");
      Payload scan = new Payload().u64(1).u8(0).u32(1).string("");
      client.send(ClientCommand.SCAN, scan.string("k" + (1000 + random.nextInt(9000))).string(""));
      assertEquals(ClientAnswer.PAGE, ClientFrame.command(client.frame(), 0));
    }
    assertModel();
    assertEquals(1, server.traced("MERGED"));
  }

  @Test
  void aReadThatWaitsForTheDiskDelaysNoOther() {
    start(1, Configs.SMALL, EARLY);
    write("cold", "1");
    cool();
    write("hot", "2");
    MiniServer server = cluster.server(1);
    MiniClient unordered = new MiniClient(cluster, server, ++connections);
    server.diskHeld = true;
    int cold = unordered.get("cold");
    int hot = unordered.get("hot");
    assertEquals(hot, unordered.answer().sequence());
    server.diskHeld = false;
    assertEquals(cold, unordered.answer().sequence());
  }

  @Test
  void aWriteReadsItsKeyBeforeItIsCommitted() {
    start(3, Configs.SMALL, EARLY);
    write("a", "1");
    cool();
    MiniServer leader = cluster.elect(1);
    cluster.isolate(leader);
    client.put("a", "2");
    cluster.run(20);
    assertCommitsWithoutTableReads(leader);
  }

  @Test
  void aWriteReadsItsKeyAgainIfAFlushEvictsItBeforeTheCommit() {
    start(3, Configs.SMALL, EARLY);
    cool();
    write("a", "1");
    MiniServer leader = cluster.elect(1);
    long spills = leader.traced("SPILLED");
    for (int i = 0; i < 2; i++) {
      write("y" + i, "v".repeat((int) EARLY.memtableBytes() / 2));
    }
    cluster.isolate(leader);
    client.put("a", "2");
    cluster.await(() -> leader.traced("SPILLED") > spills, "the key leaves memory");
    client.put("y0", "any input makes the applier run");
    cluster.run(20);
    assertCommitsWithoutTableReads(leader);
  }

  private void assertCommitsWithoutTableReads(MiniServer leader) {
    assertFalse(client.hasAnswer());
    leader.tableReadsHeld = true;
    cluster.healAll();
    assertEquals("OK", client.text());
  }

  @Test
  void uncommittedWritesReadABoundedNumberOfKeys() {
    start(3, Configs.SMALL, EARLY);
    for (int i = 1000; i < 1600; i++) {
      write("k" + i, "v".repeat(4000));
    }
    cool();
    MiniServer leader = cluster.elect(1);
    cluster.run(1000);
    long before = leader.tableReadBytes;
    cluster.isolate(leader);
    for (int i = 1000; i < 1600; i++) {
      client.put("k" + i, "2");
      if (i == 1299) {
        cluster.run(20);
        assertTrue(leader.tableReadBytes > before);
        before = leader.tableReadBytes;
      }
    }
    cluster.run(20);
    assertEquals(before, leader.tableReadBytes);
  }

  @Test
  void aFollowerRepairsADamagedTable() {
    start(3, Configs.SMALL, EARLY);
    write("a", "1");
    cool();
    MiniServer follower = cluster.follower(1);
    follower.files.forEach(
        (file, bytes) -> {
          if (file.kind() == FileId.Kind.TABLE) {
            bytes[Sectors.BLOCK_BYTES + 30] ^= 1;
          }
        });
    MiniClient operator = MiniClient.ordered(cluster, follower, ++connections);
    operator.send(ClientCommand.SCRUB);
    cluster.await(() -> follower.traced("DAMAGE_REPAIRED") > 0, "the table is replaced");
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
    assertModel();
  }

  @Test
  void theTablesOfDeletedKeysGo() {
    start(1, Configs.SMALL, EARLY);
    for (int i = 0; i < 500; i++) {
      write("k" + i, "v".repeat(4000));
    }
    MiniServer server = cluster.server(1);
    assertTrue(server.bytesOf(FileId.Kind.TABLE) > 1_900_000);
    model
        .keySet()
        .forEach(
            key -> assertEquals("OK", client.ask(ClientCommand.DEL, new Payload().string(key))));
    cluster.await(() -> server.bytesOf(FileId.Kind.TABLE) < 100_000, "the tables go");
  }
}
