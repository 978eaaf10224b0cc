package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.wire.ClusterLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole kernels boot on what releases have stored below level 4. */
@Tag("full")
final class LiftTest {

  @TempDir private Path directory;

  /**
   * All nodes lose power in each step that changes a file, from their boot until each has saved the
   * new map. Once none of the step's writes has landed, and once some of their sectors have.
   */
  @Tag("long")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "255c56e3/format-2",
        "7ab97695/format-5",
        "346aca25/format-6",
        "6ca7d161/held-at-0",
        "6ca7d161/held-at-2",
        "6ca7d161/held-at-3"
      })
  void aCrashAtAnyWriteOfTheLiftLosesNothing(String archive) throws IOException {
    StoredCluster stored = StoredCluster.unpack(archive, directory);
    assertTrue(stored.superblock(1).level() < ClusterLevel.OLDEST);
    SplittableRandom random = new SplittableRandom(1);
    MiniCluster cluster = stored.boot(stored.disks());
    List<Map<FileId, byte[]>> before = stored.disks();
    int crashes = 0;
    for (int step = 0; !Stream.of(cluster.servers).allMatch(LiftTest::hasSavedMap); step++) {
      assertTrue(step < 10_000, "the lift ends");
      cluster.step();
      Stream.of(cluster.servers).forEach(LiftTest::assertServesOnlyWhenLifted);
      if (Stream.of(cluster.servers).allMatch(server -> server.kernel.bootId() != 0)) {
        cluster.connectAll();
      }
      if (hasChanged(before, cluster)) {
        List<Map<FileId, byte[]>> after =
            Stream.of(cluster.servers).map(MiniServer::copyOfFiles).toList();
        assertOpens(stored, stored.boot(before));
        assertOpens(stored, stored.boot(torn(before, after, random)));
        before = after;
        crashes++;
      }
    }
    assertTrue(crashes >= 4, "two superblocks, an election and a map were written: " + crashes);
    assertOpens(stored, stored.boot(before));
  }

  /** Below level 2 a directory has one superblock file. The second one waits for space. */
  @Test
  void aFullDiskIsLiftedToo() throws IOException {
    StoredCluster stored = StoredCluster.unpack("255c56e3/format-2", directory);
    MiniCluster cluster = stored.boot(stored.disks());
    for (MiniServer server : cluster.servers) {
      server.diskBytes = server.usedBytes();
    }
    assertOpens(stored, cluster);
    for (MiniServer server : cluster.servers) {
      assertFalse(server.files.containsKey(Superblock.SECOND_FILE));
      server.diskBytes += 64 << 20;
      cluster.await(() -> server.files.containsKey(Superblock.SECOND_FILE), "the second file");
    }
  }

  @Test
  void aMajorityIsLiftedWithoutTheThirdServer() throws IOException {
    StoredCluster stored = StoredCluster.unpack("6ca7d161/held-at-0", directory);
    MiniCluster cluster = stored.boot(stored.disks());
    cluster.isolate(cluster.server(1));
    cluster.connectAll();
    cluster.await(() -> hasSavedMap(cluster.server(2)), "a map without the first founder");
    cluster.run(1_000);
    stored.assertWhole(cluster, cluster.server(2));
    cluster.healAll();
    cluster.run(1_000);
    assertOpens(stored, cluster);
  }

  private static void assertOpens(StoredCluster stored, MiniCluster cluster) {
    cluster.connectAll();
    cluster.electAll();
    for (MiniServer server : cluster.servers) {
      cluster.await(() -> hasSavedMap(server), "the lifted map");
      cluster.await(() -> server.kernel.users().isSure(), "the users");
      assertNotEquals(0, server.kernel.map().identity().lineage());
      assertServesOnlyWhenLifted(server);
      assertEquals(List.of(), server.kernel.repairs().open());
    }
    stored.assertWhole(cluster, cluster.server(1));
    cluster.assertNobodyHalted();
  }

  /** An older program would fall back to a slot that it can read. */
  private static void assertServesOnlyWhenLifted(MiniServer server) {
    for (int slot = 0; slot < 2 && server.kernel.bootId() != 0; slot++) {
      Superblock copy = StoredCluster.superblock(server.files, slot);
      assertTrue(copy != null && copy.level() >= ClusterLevel.OLDEST, "slot " + slot);
    }
  }

  private static boolean hasSavedMap(MiniServer server) {
    Kernel kernel = server.kernel;
    return kernel.map().level() >= ClusterLevel.OLDEST
        && kernel.map().incarnation() != 0
        && StrangerTest.superblock(server).mapCommitIndex() >= kernel.mapVersion();
  }

  private static boolean hasChanged(List<Map<FileId, byte[]>> before, MiniCluster cluster) {
    for (MiniServer server : cluster.servers) {
      Map<FileId, byte[]> old = before.get(server.node - 1);
      if (!old.keySet().equals(server.files.keySet())
          || !old.keySet().stream()
              .allMatch(file -> Arrays.equals(old.get(file), server.files.get(file)))) {
        return true;
      }
    }
    return false;
  }

  /** The disks if each sector, creation and deletion of a step has landed or not. */
  private static List<Map<FileId, byte[]>> torn(
      List<Map<FileId, byte[]>> before, List<Map<FileId, byte[]>> after, SplittableRandom random) {
    List<Map<FileId, byte[]>> disks = new ArrayList<>();
    for (int node = 0; node < before.size(); node++) {
      Map<FileId, byte[]> old = before.get(node);
      Map<FileId, byte[]> written = after.get(node);
      Map<FileId, byte[]> disk = new TreeMap<>(random.nextBoolean() ? old : written);
      disk.replaceAll(
          (file, bytes) ->
              torn(old.getOrDefault(file, bytes), written.getOrDefault(file, bytes), random));
      disks.add(disk);
    }
    return disks;
  }

  private static byte[] torn(byte[] before, byte[] after, SplittableRandom random) {
    byte[] torn = after.clone();
    for (int at = 0;
        before.length == after.length && at < torn.length;
        at += Sectors.SECTOR_BYTES) {
      if (random.nextBoolean()) {
        System.arraycopy(before, at, torn, at, Sectors.SECTOR_BYTES);
      }
    }
    return torn;
  }
}
