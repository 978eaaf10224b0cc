package io.apexkv.kernel.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.store.io.Sectors;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Whole nodes on files of levels 0 and 2. The digests and results are those of 0.3.0. */
final class OldFilesTest {

  private static final long HOUR = DowntimeCluster.HOUR;
  private static final List<String> KEYS = List.of("a", "b", "c", "d");

  private static MiniCluster on(String archive, int size) {
    MiniCluster cluster = new MiniCluster(size, 1, LostStateTest.LIMITS);
    cluster.bootOn(archive);
    return cluster;
  }

  private static MiniClient client(MiniCluster cluster) {
    return new MiniClient(cluster, cluster.elect(1), cluster.now);
  }

  private static void assertHasTheKeys(MiniCluster cluster) {
    MiniClient client = client(cluster);
    KEYS.forEach(key -> assertEquals("value of " + key, client.read(key)));
    cluster.assertEqualReplicas(1);
    cluster.assertNobodyHalted();
    assertEquals(0x3fc959525f291645L, cluster.server(1).keyDigest(1));
  }

  private static void damageBatchWith(String text, MiniServer server) {
    byte[] log = Objects.requireNonNull(server.files.get(new FileId(FileId.Kind.WAL, 1)));
    int at = new String(log, ISO_8859_1).indexOf(text);
    assertTrue(at >= 0, text);
    log[at] ^= 1;
  }

  @Test
  void batchesWithoutFollowsPlainAreRead() {
    MiniCluster cluster = on("level-0-cluster", 3);
    assertHasTheKeys(cluster);
    cluster.restartAll();
    assertHasTheKeys(cluster);
  }

  /** The lost batch may have had a vote or a truncation, so it cannot become a hole. */
  @Test
  void damageBeforeABatchWithoutFollowsPlainCutsTheLog() {
    MiniCluster cluster = on("level-0-cluster", 3);
    cluster.run(500);
    MiniServer damaged = cluster.follower(1);
    damageBatchWith("value of b", damaged);
    cluster.restart(damaged);
    cluster.await(() -> damaged.traced("DAMAGE_REPAIRED") > 0, "the repair");
    assertTrue(damaged.traced("IN_DOUBT") > 0);
    assertHasTheKeys(cluster);
  }

  @Test
  void aSnapshotWithoutParityIsLoaded() {
    MiniCluster cluster = on("snapshot-without-parity", 1);
    MiniServer server = cluster.elect(1);
    assertTrue(server.kernel.view(1).firstIndex() > 1, "the log lacks the first keys");
    MiniClient client = client(cluster);
    for (int i = 0; i < 200; i++) {
      MiniClient.assertBegins("key" + i + "@" + i + "\0\6", client.read("key" + i));
    }
    assertEquals(200, server.keys(1));
    assertEquals(0x647e6fcfba82ad95L, server.keyDigest(1));
    assertEquals(0, server.traced("DAMAGE_FOUND"));
  }

  @Test
  void aSnapshotWithoutParityIsNotRebuiltFromOtherBytes() {
    MiniCluster cluster = on("snapshot-without-parity", 1);
    MiniServer server = cluster.elect(1);
    FileId snapshot = server.kernel.snapshots().files().newestFile(1);
    server.files.remove(server.kernel.snapshots().files().next(1));
    Objects.requireNonNull(server.files.get(snapshot))[Sectors.BLOCK_BYTES] ^= 1;
    cluster.restart(server);
    cluster.await(() -> server.kernel.view(1).isStateLost(), "the loss");
    cluster.assertNobodyHalted();
  }

  @Test
  void tablesWithDirectIndexesExpireTheirKeysBesideIndirectOnes() {
    MiniCluster cluster = new MiniCluster(1, 1, LostStateTest.LIMITS);
    MiniServer server = cluster.server(1);
    server.config =
        server.config.with(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 64 << 10));
    cluster.bootOn("direct-indexes");
    assertValues(cluster, 200, 1);
    assertEquals(0xdcbadc85e358d2a0L, server.keyDigest(1));
    Set<FileId> old = tables(server);

    for (int i = 200; i < 280; i++) {
      MiniTransaction.run(client(cluster), "PUT " + key(i) + " " + i + " #" + (1 + i % 2) * HOUR);
    }
    cluster.run(100);
    assertFalse(Collections.disjoint(old, tables(server)) || old.containsAll(tables(server)));

    cluster.now += (HOUR + DowntimeCluster.MINUTE) * MiniCluster.MILLI;
    cluster.await(() -> server.keys(1) == 140, "the even keys expire");
    assertValues(cluster, 280, 2);
    cluster.now += HOUR * MiniCluster.MILLI;
    cluster.await(() -> server.keys(1) == 0, "the odd keys expire");
    assertEquals(0, server.keyDigest(1));
  }

  private static Set<FileId> tables(MiniServer server) {
    return server.files.keySet().stream()
        .filter(file -> file.kind() == FileId.Kind.TABLE)
        .collect(Collectors.toSet());
  }

  private static String key(int number) {
    return number + "k".repeat(1_000);
  }

  private static void assertValues(MiniCluster cluster, int keys, int stride) {
    MiniClient client = client(cluster);
    for (int i = stride - 1; i < keys; i += stride) {
      assertEquals("" + i, client.read(key(i)));
    }
  }
}
