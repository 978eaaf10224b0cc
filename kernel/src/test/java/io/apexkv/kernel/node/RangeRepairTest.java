package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A corrupt table block costs its key range, and not the replica. */
final class RangeRepairTest {
  private static final int KEYS = 120;

  private final Map<String, String> model = new TreeMap<>();
  private MiniCluster cluster = new MiniCluster(1, 1);
  private int connections;

  private void start(int servers) {
    cluster = new MiniCluster(servers, 1);
    cluster.spill(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 64 << 10));
    MiniClient client = connect(cluster.elect(1));
    for (int i = 0; i < KEYS; i++) {
      model.put(key(i), value(i));
      client.write(key(i), value(i));
    }
    cluster.run(100);
  }

  private static String key(int number) {
    return "k" + (1000 + number);
  }

  private static String value(int number) {
    return "-".repeat(1000) + ("<" + number + ">").repeat(2) + "-".repeat(2900);
  }

  private MiniClient connect(MiniServer server) {
    return MiniClient.ordered(cluster, server, ++connections);
  }

  private static void corrupt(MiniServer server, int number) {
    server.files.forEach(
        (file, bytes) -> {
          int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("<" + number + ">");
          if (file.kind() == FileId.Kind.TABLE && at >= 0) {
            bytes[at] ^= 1;
          }
        });
  }

  private void scrubAll() {
    List.of(cluster.servers).forEach(server -> connect(server).send(ClientCommand.SCRUB));
  }

  private long traced(String event) {
    return Arrays.stream(cluster.servers).mapToLong(server -> server.traced(event)).sum();
  }

  private void assertAllRepair() {
    assertAllRepairEventually();
    assertEquals(0, traced("REPAIR_STUCK"));
  }

  private void assertAllRepairEventually() {
    for (MiniServer server : cluster.servers) {
      cluster.await(
          () -> server.traced("DAMAGE_REPAIRED") > 0 && server.kernel.repairs().isHealthy(),
          "the repair of node " + server.node);
    }
    MiniClient client = connect(cluster.elect(1));
    model.forEach((key, value) -> assertEquals(value, client.read(key), key));
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
  }

  @Test
  void allNodesRepairAtOnceWithoutASnapshotOrAnElection() {
    start(3);
    long term = cluster.elect(1).kernel.view(1).term();
    long[] pageBytes = {0};
    cluster.fate =
        (from, to, frame) -> {
          pageBytes[0] +=
              PeerFrame.kind(frame, 0) == PeerFrame.RANGE_PAGE
                  ? PeerFrame.lengthOf(frame, 0, 4)
                  : 0;
          return 1;
        };
    List.of(cluster.servers).forEach(server -> corrupt(server, 20 + server.node));
    scrubAll();
    assertAllRepair();
    assertEquals(0, traced("SNAPSHOT_FETCHED"));
    assertEquals(term, cluster.elect(1).kernel.view(1).term());
    assertTrue(pageBytes[0] < 20 * 4000, pageBytes[0] + " bytes");
  }

  /** The last replica gets its key from those behind it, and they get its snapshot. */
  @Test
  void replicasThatAreBlockedAtDifferentEntriesRepairEachOther() {
    start(3);
    cluster.lose(PeerFrame.RANGE_PAGE);
    MiniClient client = connect(cluster.elect(1));
    for (MiniServer server : cluster.servers) {
      corrupt(server, 20 * server.node + 1);
      model.put(key(20 * server.node + 1), "new");
      client.put(key(20 * server.node + 1), "new");
    }
    cluster.run(50);
    assertEquals(
        3,
        Arrays.stream(cluster.servers)
            .mapToLong(server -> server.kernel.view(1).appliedIndex())
            .distinct()
            .count());
    cluster.healAll();
    assertAllRepair();
  }

  @Test
  void aSingleNodeRebuildsACorruptIndex() {
    start(1);
    MiniServer server = cluster.server(1);
    MiniClient client = connect(server);
    long flushes = server.traced("SPILLED");
    for (int i = 0; server.traced("SPILLED") == flushes; i++) {
      String key = "z" + (1000 + i) + "-".repeat(2000); // the top index repeats a table's first key
      model.put(key, "v");
      client.write(key, "v");
    }
    server.files.forEach(
        (file, bytes) -> {
          if (file.kind() == FileId.Kind.TABLE
              && bytes[Sectors.BLOCK_BYTES + Items.HEADER_BYTES] == 'z') {
            bytes[new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("----")] ^= 1;
          }
        });
    scrubAll();
    assertAllRepair();
  }

  @Test
  void aKeyWithoutAnIntactCopyCostsNoOtherKey() {
    start(3);
    List.of(cluster.servers).forEach(server -> corrupt(server, 21));
    scrubAll();
    cluster.await(() -> traced("REPAIR_STUCK") == 3, "all report the loss");
    MiniClient client = connect(cluster.elect(1));
    assertTrue(client.read(key(21)).matches("(BUSY|REFUSED): .*"));
    assertEquals(value(22), client.read(key(22)));
    client.write(key(20), "new");
  }

  /** The only live peer gets more requests at once than it serves, and most can never succeed. */
  @Test
  void retriesOfLostGapsDoNotStarveALaterGap() {
    start(3);
    cluster.setKnobs(Knobs.DEFAULT.with(Knob.REPAIR_CONCURRENT_PAGES, 2));
    cluster.restartAll();
    cluster.elect(1);
    for (int number = 0; number < 12; number += 2) {
      corrupt(cluster.server(1), number);
      corrupt(cluster.server(2), number);
    }
    corrupt(cluster.server(1), 14);
    cluster.lose(PeerFrame.RANGE_WANTED);
    scrubAll();
    cluster.kill(cluster.server(3));
    cluster.run(3000); // all gaps back off
    cluster.now += TimeUnit.SECONDS.toNanos(5); // after a pause, all retries are due together

    StringBuilder pages = new StringBuilder();
    cluster.fate =
        (_, to, frame) -> {
          if (to == 1 && PeerFrame.kind(frame, 0) == PeerFrame.RANGE_PAGE) {
            pages.append(StandardCharsets.ISO_8859_1.decode(frame.duplicate().clear()));
          }
          return 1;
        };
    cluster.await(() -> pages.indexOf(value(14)) >= 0, "the page of the last gap");
  }

  /** There are more gaps than are fetched at once, and only the stopped node has their keys. */
  @Test
  void manyGapsAreRepairedWhenTheirOnlySourceReturns() {
    start(3);
    for (int number = 0; number < 100; number += 2) {
      corrupt(cluster.server(1), number);
      corrupt(cluster.server(2), number);
    }
    corrupt(cluster.server(1), 101);
    corrupt(cluster.server(3), 1);
    cluster.lose(PeerFrame.RANGE_WANTED);
    scrubAll();
    cluster.kill(cluster.server(3));
    cluster.healAll();
    cluster.run(5000);
    assertTrue(traced("REPAIR_STUCK") > 0);
    cluster.restart(cluster.server(3));
    cluster.elect(1);
    scrubAll();
    assertAllRepairEventually();
  }

  /** The gap of a new, sparse run covers the key that is corrupt on both other nodes. */
  @Test
  void overlappingGapsOfDifferentAgeRepairEachOther() {
    start(3);
    MiniClient client = connect(cluster.elect(1));
    cool(client, "w");
    cool(client, "x");
    cool(client, "y");
    client.write(key(10), value(500));
    model.put(key(10), value(500));
    client.delete(key(30));
    client.text();
    model.put(key(30), "NOT_FOUND");
    cool(client, "z");
    corrupt(cluster.server(1), 500);
    corrupt(cluster.server(2), 21);
    corrupt(cluster.server(3), 21);
    scrubAll();
    assertAllRepair();
    assertEquals(0, traced("SNAPSHOT_FETCHED"));
  }

  /** The lost table had the only live index entry of a key whose TTL was removed and restored. */
  @Test
  void aKeyThatALargePatchOmitsStillExpires() {
    start(3);
    cluster.setKnobs(
        Knobs.DEFAULT.with(Knob.REPAIR_UNFILTERED_BYTES, 1).with(Knob.REPAIR_PAGE_BYTES, 1));
    cluster.restartAll();
    MiniClient client = connect(cluster.elect(1));
    MiniServer server = cluster.server(1);
    long dueNanos = cluster.now + TimeUnit.SECONDS.toNanos(20);
    MiniTransaction.run(client, "PUT t <500> #20000");
    cool(client, "w");
    MiniTransaction.run(client, "PERSIST t");
    cluster.run(1500); // its index entry is skipped
    List<FileId> older = server.kernel.neededTables();
    MiniTransaction.run(
        client, "EXPIRE t #" + TimeUnit.NANOSECONDS.toMillis(dueNanos - cluster.now));
    cool(client, "a");
    server.files.forEach(
        (file, bytes) -> {
          if (file.kind() == FileId.Kind.TABLE && !older.contains(file)) {
            Arrays.fill(bytes, (byte) 1);
          }
        });
    scrubAll();
    cluster.await(
        () -> server.traced("DAMAGE_REPAIRED") > 0 && server.kernel.repairs().isHealthy(),
        "the repair");
    cluster.run(20_000);
    assertEquals(0, traced("SNAPSHOT_FETCHED"));
    cluster.assertEqualReplicas(1);
  }

  private void cool(MiniClient client, String prefix) {
    for (int i = 0; i < 20; i++) {
      client.write(prefix + i, "-".repeat(4000));
    }
    cluster.run(100);
  }

  @Test
  void aBlockedLeaderTransfersLeadershipBeforeItHasASnapshot() {
    start(3);
    MiniServer blocked = cluster.elect(1);
    cluster.fate =
        (_, _, frame) ->
            List.of(PeerFrame.RANGE_PAGE, PeerFrame.STATE_OFFER).contains(PeerFrame.kind(frame, 0))
                ? 0
                : 1;
    corrupt(blocked, 21);
    connect(blocked).put(key(21), "new");

    assertEquals("new", connect(cluster.electAnother(1, blocked)).read(key(21)));
    assertEquals(0, traced("SNAPSHOT_FETCHED"));
  }

  @Test
  void aRestartDoesNotRepeatTheReadsOfAScrub() {
    start(1);
    long usualBytes = bytesReadByARestart();
    scrubAll();
    cluster.await(() -> traced("SCRUBBED") > 0, "the scrub");

    long extraBytes = bytesReadByARestart() - usualBytes;
    assertTrue(extraBytes < KEYS * 4000 / 2, extraBytes + " bytes");
  }

  private long bytesReadByARestart() {
    MiniServer server = cluster.server(1);
    long before = server.tableReadBytes;
    cluster.restart(server);
    assertEquals(value(1), connect(cluster.elect(1)).read(key(1)));
    cluster.run(100);
    return server.tableReadBytes - before;
  }
}
